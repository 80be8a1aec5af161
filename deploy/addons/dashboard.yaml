# Web page that shows the cluster (apps/dashboard). Each user logs in with a token, and acts with the permissions of that token.
# The page itself has no permissions.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: dashboard
  namespace: kube-system
---
apiVersion: v1
kind: Service
metadata:
  name: dashboard
  namespace: kube-system
  labels: { app.kubernetes.io/name: dashboard }
spec:
  ipFamilyPolicy: PreferDualStack
  selector: { app.kubernetes.io/name: dashboard }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dashboard
  namespace: kube-system
  labels: { app.kubernetes.io/name: dashboard }
spec:
  # Sessions are in the memory of the pod, so there is only one.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: dashboard }
  template:
    metadata:
      labels: { app.kubernetes.io/name: dashboard }
    spec:
      serviceAccountName: dashboard
      nodeSelector: { kubernetes.io/os: linux }
      tolerations:
        - { key: CriticalAddonsOnly, operator: Exists }
        - { key: node-role.kubernetes.io/control-plane, effect: NoSchedule }
        # Other nodes take over soon after the node is lost.
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      containers:
        - name: dashboard
          image: wherry/dashboard:1
          imagePullPolicy: Never
          args:
            - --login
            # This includes IPv6 if the pod has an IPv6 address.
            - --bind-address=0.0.0.0
            - --port=8080
          ports:
            - { name: http, containerPort: 8080 }
          # The other probes begin after this one has passed. It allows ten minutes, for hosts with little CPU.
          startupProbe:
            httpGet: { path: /page/style.css, port: http }
            periodSeconds: 1
            timeoutSeconds: 10
            failureThreshold: 600
          readinessProbe:
            httpGet: { path: /page/style.css, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /page/style.css, port: http }
            periodSeconds: 30
            timeoutSeconds: 10
          resources:
            requests: { cpu: 10m, memory: 60Mi }
            limits: { memory: 200Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile: { type: RuntimeDefault }
            capabilities: { drop: [ALL] }
