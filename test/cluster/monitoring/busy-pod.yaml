# Uses as much CPU as it may, and a known amount of memory. Its volume, its probe and its DNS query have metrics too.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: busy
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 10Mi
---
apiVersion: v1
kind: Pod
metadata:
  name: busy
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - name: worker
      image: wherry/demo:1
      imagePullPolicy: Never
      command: [node, -e]
      args:
        - |
          const held = Buffer.alloc(64 << 20, 1);
          require('node:dns').lookup('kubernetes.default.svc.cluster.local', () => {
            for (;;) held[0]++;
          });
      resources:
        limits:
          cpu: 200m
          memory: 200Mi
      readinessProbe:
        exec:
          command: [sh, -c, ':']
      volumeMounts:
        - name: data
          mountPath: /data
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: busy
