# Pods: commands, environment, probes, hooks, restart policies.
apiVersion: v1
kind: Pod
metadata:
  name: plain
  labels: {app: plain, tier: front}
spec:
  containers:
    - name: web
      image: nginx:1.27
      ports:
        - containerPort: 80
---
apiVersion: v1
kind: Pod
metadata:
  name: with-command
spec:
  restartPolicy: OnFailure
  containers:
    - name: greeter
      image: debian:12
      command: [printenv]
      args: [HOSTNAME, KUBERNETES_PORT]
---
apiVersion: v1
kind: Pod
metadata:
  name: with-environment
spec:
  containers:
    - name: main
      image: busybox
      command: [sh, -c, 'echo $(GREETING) $(NODE)']
      env:
        - name: GREETING
          value: Good morning
        - name: NODE
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: CPU
          valueFrom:
            resourceFieldRef:
              containerName: main
              resource: limits.cpu
              divisor: 1m
        - name: LEVEL
          valueFrom:
            configMapKeyRef:
              name: settings
              key: level
              optional: true
        - name: PASSWORD
          valueFrom:
            secretKeyRef:
              name: credentials
              key: password
              optional: true
      envFrom:
        - configMapRef:
            name: settings
            optional: true
        - prefix: SEC_
          secretRef:
            name: credentials
            optional: true
---
apiVersion: v1
kind: Pod
metadata:
  name: with-probes
spec:
  containers:
    - name: exec
      image: busybox
      args: ['/bin/sh', '-c', 'touch /tmp/healthy; sleep 600']
      livenessProbe:
        exec:
          command: [cat, /tmp/healthy]
        initialDelaySeconds: 5
        periodSeconds: 5
    - name: http
      image: example.test/health:1
      ports:
        - name: liveness-port
          containerPort: 8080
          hostPort: 8081
      livenessProbe:
        httpGet:
          path: /healthz
          port: liveness-port
          httpHeaders:
            - name: X-Asked-By
              value: kubelet
        failureThreshold: 1
        terminationGracePeriodSeconds: 60
      startupProbe:
        httpGet:
          path: /healthz
          port: liveness-port
        failureThreshold: 30
        periodSeconds: 10
    - name: tcp
      image: example.test/proxy:2
      readinessProbe:
        tcpSocket:
          port: 8090
        initialDelaySeconds: 15
        successThreshold: 2
    - name: grpc
      image: example.test/store:3
      livenessProbe:
        grpc:
          port: 2379
          service: liveness
---
apiVersion: v1
kind: Pod
metadata:
  name: with-hooks
spec:
  terminationGracePeriodSeconds: 45
  containers:
    - name: main
      image: nginx
      lifecycle:
        postStart:
          exec:
            command: ['/bin/sh', '-c', 'echo started > /tmp/note']
        preStop:
          sleep:
            seconds: 5
---
apiVersion: v1
kind: Pod
metadata:
  name: with-init-containers
spec:
  automountServiceAccountToken: false
  initContainers:
    - name: wait
      image: busybox
      command: [sh, -c, 'until nslookup db; do sleep 2; done']
    - name: logger
      image: busybox
      restartPolicy: Always
      command: [sh, -c, 'tail -F /logs/app.log']
      volumeMounts:
        - {name: logs, mountPath: /logs}
  containers:
    - name: app
      image: busybox
      command: [sh, -c, 'while true; do date >> /logs/app.log; sleep 5; done']
      volumeMounts:
        - {name: logs, mountPath: /logs}
  volumes:
    - name: logs
      emptyDir: {}
---
apiVersion: v1
kind: Pod
metadata:
  name: with-resources
spec:
  containers:
    - name: app
      image: example.test/app:4
      resources:
        requests: {memory: 64Mi, cpu: 250m, ephemeral-storage: 2Gi}
        limits: {memory: 128Mi, cpu: 500m, ephemeral-storage: 4Gi}
      resizePolicy:
        - {resourceName: cpu, restartPolicy: NotRequired}
        - {resourceName: memory, restartPolicy: RestartContainer}
    - name: extended
      image: example.test/app:4
      resources:
        requests: {example.com/dongle: '1'}
        limits: {example.com/dongle: '1'}
