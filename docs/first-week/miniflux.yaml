# Miniflux, a feed reader. All its data is in the database of database.yaml.
apiVersion: v1
kind: Service
metadata:
  name: miniflux
spec:
  selector: { app: miniflux }
  ports:
    - port: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: miniflux
spec:
  selector:
    matchLabels: { app: miniflux }
  template:
    metadata:
      labels: { app: miniflux }
    spec:
      containers:
        - name: miniflux
          image: docker.io/miniflux/miniflux:2.2.6
          env:
            - { name: LISTEN_ADDR, value: ':8080' }
            - { name: DATABASE_URL, value: 'postgres://postgres@db/postgres?sslmode=disable' }
            - name: PGPASSWORD
              valueFrom:
                secretKeyRef: { name: passwords, key: database }
            - { name: RUN_MIGRATIONS, value: '1' }
            - { name: CREATE_ADMIN, value: '1' }
            - { name: ADMIN_USERNAME, value: admin }
            - name: ADMIN_PASSWORD
              valueFrom:
                secretKeyRef: { name: passwords, key: admin }
          readinessProbe:
            httpGet: { path: /healthcheck, port: 8080 }
            periodSeconds: 5
            timeoutSeconds: 5
