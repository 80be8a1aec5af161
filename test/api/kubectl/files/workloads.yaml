# One object of each kind that has pods. Each has the name w.
apiVersion: apps/v1
kind: Deployment
metadata: {name: w, labels: {set: all}}
spec:
  selector: {matchLabels: {app: deployment}}
  template:
    metadata: {labels: {app: deployment}}
    spec: {containers: [{name: c, image: "web:1", ports: [{containerPort: 80}]}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: w, labels: {set: all}}
spec:
  selector: {matchLabels: {app: daemon-set}}
  template:
    metadata: {labels: {app: daemon-set}}
    spec: {containers: [{name: c, image: "web:1"}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: w, labels: {set: all}}
spec:
  serviceName: w
  selector: {matchLabels: {app: stateful-set}}
  template:
    metadata: {labels: {app: stateful-set}}
    spec: {containers: [{name: c, image: "web:1"}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: w, labels: {set: all}}
spec:
  selector: {matchLabels: {app: replica-set}}
  template:
    metadata: {labels: {app: replica-set}}
    spec: {containers: [{name: c, image: "web:1", ports: [{containerPort: 80}, {containerPort: 53, protocol: UDP}]}]}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: w, labels: {set: all}}
spec:
  template:
    metadata: {labels: {app: controller}}
    spec: {containers: [{name: c, image: "web:1", ports: [{containerPort: 80}]}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: w, labels: {set: all}}
spec:
  template:
    spec: {restartPolicy: Never, containers: [{name: c, image: "web:1", command: [sleep, "9999"]}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: w, labels: {set: all}}
spec:
  schedule: 0 0 1 1 *
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: "web:1"}]}}}}
---
apiVersion: v1
kind: Pod
metadata: {name: w, labels: {set: all, app: pod}}
spec:
  containers:
    - {name: c, image: "web:1", command: [sh, -c, "echo one; echo two; sleep 9999"], ports: [{containerPort: 80}]}
    - {name: d, image: "side:1", command: [sh, -c, "echo three; sleep 9999"], resources: {requests: {cpu: 100m}}}
---
apiVersion: v1
kind: Service
metadata: {name: w, labels: {set: all}}
spec: {selector: {app: pod}, ports: [{port: 80}]}
