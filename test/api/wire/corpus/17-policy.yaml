# Quotas, limits, namespaces, priorities, runtime classes.
apiVersion: v1
kind: ResourceQuota
metadata: {name: compute}
spec:
  hard: {requests.cpu: '10', requests.memory: 10Gi, limits.cpu: '20', limits.memory: 20Gi, requests.example.com/gpu: '4'}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: object-counts}
spec:
  hard:
    configmaps: '100'
    persistentvolumeclaims: '40'
    pods: '40'
    replicationcontrollers: '200'
    secrets: '100'
    services: '100'
    services.loadbalancers: '20'
    count/deployments.apps: '20'
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: high-priority}
spec:
  hard: {pods: '10'}
  scopeSelector:
    matchExpressions: [{operator: In, scopeName: PriorityClass, values: [high]}]
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: best-effort}
spec:
  hard: {pods: '10'}
  scopes: [BestEffort, NotTerminating]
---
apiVersion: v1
kind: LimitRange
metadata: {name: cpu}
spec:
  limits:
    - type: Container
      default: {cpu: 500m}
      defaultRequest: {cpu: 500m}
      max: {cpu: '4'}
      min: {cpu: 100m}
---
apiVersion: v1
kind: LimitRange
metadata: {name: storage}
spec:
  limits:
    - {type: PersistentVolumeClaim, max: {storage: 20Gi}, min: {storage: 1Gi}}
    - {type: Pod, maxLimitRequestRatio: {memory: '4'}}
---
apiVersion: v1
kind: Namespace
metadata:
  name: corpus-restricted
  labels:
    pod-security.kubernetes.io/enforce: baseline
    pod-security.kubernetes.io/enforce-version: latest
    pod-security.kubernetes.io/warn: restricted
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: corpus-high}
value: 1000000
globalDefault: false
preemptionPolicy: Never
description: For what cannot wait.
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: corpus-sandboxed}
handler: runsc
overhead: {podFixed: {memory: 120Mi, cpu: 250m}}
scheduling:
  nodeSelector: {sandbox: 'yes'}
  tolerations: [{key: sandbox, operator: Exists}]
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: leader}
spec:
  holderIdentity: somebody
  leaseDurationSeconds: 15
  acquireTime: '2026-01-01T00:00:00.000000Z'
  renewTime: '2026-01-01T00:00:10.123456Z'
  leaseTransitions: 2
---
apiVersion: v1
kind: Node
metadata: {name: corpus-node, labels: {kubernetes.io/os: linux}}
spec:
  unschedulable: true
