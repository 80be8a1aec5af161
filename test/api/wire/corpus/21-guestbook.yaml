# A whole small application.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Service
    metadata: {name: redis-leader, labels: {app: redis, role: leader, tier: backend}}
    spec:
      ports: [{port: 6379, targetPort: 6379}]
      selector: {app: redis, role: leader, tier: backend}
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: redis-leader, labels: {app: redis, role: leader, tier: backend}}
    spec:
      replicas: 1
      selector: {matchLabels: {app: redis, role: leader}}
      template:
        metadata: {labels: {app: redis, role: leader, tier: backend}}
        spec:
          containers:
            - name: leader
              image: docker.io/redis:6.0.5
              resources: {requests: {cpu: 100m, memory: 100Mi}}
              ports: [{containerPort: 6379}]
---
apiVersion: v1
kind: Service
metadata: {name: frontend, labels: {app: guestbook, tier: frontend}}
spec:
  type: NodePort
  ports: [{port: 80}]
  selector: {app: guestbook, tier: frontend}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: frontend}
spec:
  replicas: 3
  selector: {matchLabels: {app: guestbook, tier: frontend}}
  template:
    metadata: {labels: {app: guestbook, tier: frontend}}
    spec:
      containers:
        - name: php-redis
          image: us-docker.pkg.dev/google-samples/containers/gke/gb-frontend:v5
          env: [{name: GET_HOSTS_FROM, value: dns}]
          resources: {requests: {cpu: 100m, memory: 100Mi}}
          ports: [{containerPort: 80}]
---
apiVersion: v1
kind: Secret
metadata: {name: mysql-pass}
stringData: {password: not-a-password}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: mysql-pv-claim, labels: {app: wordpress}}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 20Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: wordpress-mysql, labels: {app: wordpress}}
spec:
  selector: {matchLabels: {app: wordpress, tier: mysql}}
  strategy: {type: Recreate}
  template:
    metadata: {labels: {app: wordpress, tier: mysql}}
    spec:
      containers:
        - image: mysql:8.0
          name: mysql
          env:
            - name: MYSQL_ROOT_PASSWORD
              valueFrom: {secretKeyRef: {name: mysql-pass, key: password}}
            - {name: MYSQL_DATABASE, value: wordpress}
          ports: [{containerPort: 3306, name: mysql}]
          volumeMounts: [{name: mysql-persistent-storage, mountPath: /var/lib/mysql}]
      volumes:
        - {name: mysql-persistent-storage, persistentVolumeClaim: {claimName: mysql-pv-claim}}
