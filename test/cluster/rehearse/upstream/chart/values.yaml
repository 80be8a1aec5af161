# The first version. All nodes have the taint `dedicated`, so a pod without the toleration finds no node.
workloads:
  untouched: { kind: Deployment, replicas: 1, strategy: Recreate }
  untouched-stateful: { kind: StatefulSet, replicas: 1 }
  untouched-daemon: { kind: DaemonSet }
  rolling: { kind: Deployment, replicas: 2 }
  recreated: { kind: Deployment, replicas: 2, strategy: Recreate }
  stateful: { kind: StatefulSet, replicas: 2 }
  daemon: { kind: DaemonSet }
  too-large: { kind: Deployment, replicas: 2 }
  too-large-stateful: { kind: StatefulSet, replicas: 2 }
  loses-variable: { kind: Deployment, replicas: 1, strategy: Recreate }
  loses-toleration: { kind: Deployment, replicas: 1, strategy: Recreate }
  wrong-selector: { kind: Deployment, replicas: 1 }
