# PostgreSQL with a volume on one node. The password comes from the Secret "passwords".
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  selector: { app: db }
  ports:
    - port: 5432
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  selector:
    matchLabels: { app: db }
  template:
    metadata:
      labels: { app: db }
      # The files of a running database cannot be copied safely, so each backup gets a dump.
      annotations:
        pre.hook.backup.wherry.io/command: '["sh", "-c", "pg_dumpall -U postgres -f $PGDATA/dump.sql"]'
        pre.hook.backup.wherry.io/timeout: 5m
        post.hook.backup.wherry.io/command: '["sh", "-c", "rm -f $PGDATA/dump.sql"]'
    spec:
      # The user "postgres" of the image.
      securityContext: { runAsUser: 999, runAsGroup: 999 }
      containers:
        - name: postgres
          image: docker.io/library/postgres:16
          env:
            - name: PGDATA
              value: /var/lib/postgresql/data/pgdata
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef: { name: passwords, key: database }
          readinessProbe:
            exec:
              command: [pg_isready, --host=127.0.0.1]
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - { name: data, mountPath: /var/lib/postgresql/data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
