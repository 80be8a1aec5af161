apiVersion: apps/v1
kind: Deployment
metadata: {name: a, labels: {part: a}}
spec:
  selector: {matchLabels: {app: a}}
  template:
    metadata: {labels: {app: a}}
    spec: {containers: [{name: c, image: "web:1", ports: [{containerPort: 80}]}]}
