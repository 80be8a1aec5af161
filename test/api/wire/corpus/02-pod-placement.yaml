# Where pods may run.
apiVersion: v1
kind: Pod
metadata:
  name: by-selector
spec:
  nodeSelector:
    disktype: ssd
  containers:
    - {name: c, image: nginx}
---
apiVersion: v1
kind: Pod
metadata:
  name: by-name
spec:
  nodeName: somewhere
  containers:
    - {name: c, image: nginx}
---
apiVersion: v1
kind: Pod
metadata:
  name: by-node-affinity
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchExpressions:
              - key: topology.kubernetes.io/zone
                operator: In
                values: [east-1, west-1]
              - key: cores
                operator: Gt
                values: ['7']
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 1
          preference:
            matchExpressions:
              - {key: label-1, operator: Exists}
        - weight: 50
          preference:
            matchFields:
              - {key: metadata.name, operator: NotIn, values: [slow]}
  containers:
    - {name: c, image: registry.k8s.io/pause:3.8}
---
apiVersion: v1
kind: Pod
metadata:
  name: by-pod-affinity
spec:
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchExpressions:
              - {key: security, operator: In, values: [S1]}
          topologyKey: topology.kubernetes.io/zone
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            labelSelector:
              matchLabels: {security: S2}
            topologyKey: kubernetes.io/hostname
            namespaceSelector:
              matchLabels: {team: blue}
  containers:
    - {name: c, image: registry.k8s.io/pause:3.8}
---
apiVersion: v1
kind: Pod
metadata:
  name: spread
  labels: {foo: bar}
spec:
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: zone
      whenUnsatisfiable: DoNotSchedule
      minDomains: 2
      nodeAffinityPolicy: Honor
      nodeTaintsPolicy: Ignore
      labelSelector:
        matchLabels: {foo: bar}
      matchLabelKeys: [pod-template-hash]
    - maxSkew: 2
      topologyKey: node
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {foo: bar}
  containers:
    - {name: c, image: registry.k8s.io/pause:3.8}
---
apiVersion: v1
kind: Pod
metadata:
  name: tolerant
spec:
  tolerations:
    - {key: example-key, operator: Exists, effect: NoSchedule}
    - {key: dedicated, operator: Equal, value: gpu, effect: NoExecute, tolerationSeconds: 3600}
    - {operator: Exists, key: maintenance}
    - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
    - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
  schedulingGates:
    - name: example.com/first
    - name: example.com/second
  containers:
    - {name: c, image: nginx}
