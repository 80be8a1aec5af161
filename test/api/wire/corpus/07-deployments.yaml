# Deployments and ReplicaSets.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  labels: {app: nginx}
spec:
  replicas: 3
  selector:
    matchLabels: {app: nginx}
  template:
    metadata:
      labels: {app: nginx}
    spec:
      containers:
        - name: nginx
          image: nginx:1.14.2
          ports: [{containerPort: 80}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: careful
  annotations: {kubernetes.io/change-cause: first try}
spec:
  replicas: 0
  minReadySeconds: 10
  progressDeadlineSeconds: 120
  revisionHistoryLimit: 2
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 25%}
  selector:
    matchExpressions:
      - {key: tier, operator: In, values: [cache]}
      - {key: environment, operator: NotIn, values: [dev]}
  template:
    metadata:
      labels: {tier: cache, environment: prod}
    spec:
      containers: [{name: redis, image: 'redis:7'}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: all-at-once}
spec:
  paused: true
  strategy: {type: Recreate}
  selector: {matchLabels: {app: one}}
  template:
    metadata: {labels: {app: one}}
    spec:
      containers: [{name: c, image: one}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: with-everything-shared}
spec:
  replicas: 0
  selector: {matchLabels: {run: php-apache}}
  template:
    metadata: {labels: {run: php-apache}}
    spec:
      serviceAccountName: default
      priorityClassName: system-cluster-critical
      containers:
        - name: php-apache
          image: registry.k8s.io/hpa-example
          ports: [{containerPort: 80, name: web}]
          resources:
            limits: {cpu: 500m}
            requests: {cpu: 200m}
          readinessProbe: {httpGet: {path: /, port: web, scheme: HTTP}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: frontend
  labels: {app: guestbook, tier: frontend}
spec:
  replicas: 2
  selector: {matchLabels: {tier: frontend}}
  template:
    metadata: {labels: {tier: frontend}}
    spec:
      containers: [{name: php-redis, image: 'us-docker.pkg.dev/samples/gb-frontend:v5'}]
---
apiVersion: v1
kind: ReplicationController
metadata: {name: old-style}
spec:
  replicas: 3
  selector: {app: old}
  template:
    metadata: {name: old, labels: {app: old}}
    spec:
      containers: [{name: nginx, image: nginx, ports: [{containerPort: 80}]}]
---
apiVersion: v1
kind: PodTemplate
metadata: {name: stencil}
template:
  metadata: {labels: {from: stencil}}
  spec:
    containers: [{name: c, image: busybox}]
