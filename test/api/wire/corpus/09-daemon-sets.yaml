# DaemonSets.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: log-collector
  labels: {k8s-app: log-collector}
spec:
  selector: {matchLabels: {name: log-collector}}
  template:
    metadata: {labels: {name: log-collector}}
    spec:
      tolerations:
        - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
      containers:
        - name: collector
          image: quay.io/example/collector:v5.0.1
          resources: {limits: {memory: 200Mi}, requests: {cpu: 100m, memory: 200Mi}}
          volumeMounts: [{name: varlog, mountPath: /var/log}]
      terminationGracePeriodSeconds: 30
      volumes: [{name: varlog, hostPath: {path: /var/log}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: surging}
spec:
  minReadySeconds: 5
  revisionHistoryLimit: 4
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {name: surging}}
  template:
    metadata: {labels: {name: surging}}
    spec: {containers: [{name: c, image: surging}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: by-hand}
spec:
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {name: hand}}
  template:
    metadata: {labels: {name: hand}}
    spec:
      nodeSelector: {ssd: 'true'}
      hostNetwork: true
      containers: [{name: c, image: hand, ports: [{containerPort: 9100, hostPort: 9100}]}]
