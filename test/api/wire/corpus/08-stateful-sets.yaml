# StatefulSets, their Services and their claims.
apiVersion: v1
kind: Service
metadata: {name: nginx, labels: {app: nginx}}
spec:
  clusterIP: None
  selector: {app: nginx}
  ports: [{port: 80, name: web}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web}
spec:
  serviceName: nginx
  replicas: 3
  minReadySeconds: 10
  selector: {matchLabels: {app: nginx}}
  template:
    metadata: {labels: {app: nginx}}
    spec:
      terminationGracePeriodSeconds: 10
      containers:
        - name: nginx
          image: registry.k8s.io/nginx-slim:0.24
          ports: [{containerPort: 80, name: web}]
          volumeMounts: [{name: www, mountPath: /usr/share/nginx/html}]
  volumeClaimTemplates:
    - metadata: {name: www}
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: my-storage-class
        resources: {requests: {storage: 1Gi}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: partitioned}
spec:
  serviceName: nginx
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  ordinals: {start: 5}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 2}}
  selector: {matchLabels: {app: parts}}
  template:
    metadata: {labels: {app: parts}}
    spec: {containers: [{name: c, image: parts}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: by-hand}
spec:
  replicas: 1
  serviceName: ''
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: hand}}
  template:
    metadata: {labels: {app: hand}}
    spec: {containers: [{name: c, image: hand}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: zk}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: zk}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: share}
spec:
  minAvailable: 50%
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: {matchExpressions: [{key: app, operator: Exists}]}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: web-1}
revision: 1
data: {spec: {template: {metadata: {labels: {app: web}}}}}
