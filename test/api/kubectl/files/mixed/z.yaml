apiVersion: apps/v1
kind: Deployment
metadata: {name: z, labels: {part: z}}
spec:
  selector: {matchLabels: {app: z}}
  template:
    metadata: {labels: {app: z}}
    spec: {containers: [{name: c, image: "web:1", ports: [{containerPort: 80}]}]}
