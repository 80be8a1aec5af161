apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  # Only a cluster with the range of k3s accepts this address.
  clusterIP: 10.43.0.50
  selector: { app: db }
  ports:
    - port: 5432
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  serviceName: db
  selector:
    matchLabels: { app: db }
  template:
    metadata:
      labels:
        app: db
        edition: {{ .Values.edition }}
    spec:
      securityContext: { runAsUser: 65534, runAsGroup: 65534 }
      containers:
        - name: postgres
          image: wherry-test/postgres:1
          command:
            - sh
            - -ec
            - |
              if [ ! -d "$PGDATA" ]; then
                echo "$PGPASSWORD" | initdb --no-sync --data-checksums --auth=scram-sha-256 --pwfile=/dev/stdin
                echo 'host all all all scram-sha-256' >> "$PGDATA/pg_hba.conf"
              fi
              exec postgres -k '' -h '*'
          env:
            - name: PGPASSWORD
              valueFrom:
                secretKeyRef: { name: db, key: password }
          readinessProbe:
            exec:
              command: [pg_isready]
            periodSeconds: 2
            timeoutSeconds: 10
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
