# Ingress controller: Traefik. It serves the Ingresses that name the class "traefik" or no class.
# With the add-on "gateway", it gets further arguments and serves Gateway API too.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: traefik
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: system:traefik
rules:
  # Certificates are in Secrets, in the namespaces of their Ingresses.
  - apiGroups: ['']
    resources: [services, secrets, nodes]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses, ingressclasses]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses/status]
    verbs: [update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: system:traefik
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:traefik
subjects:
  - kind: ServiceAccount
    name: traefik
    namespace: kube-system
---
apiVersion: v1
kind: Service
metadata:
  name: traefik
  namespace: kube-system
  labels: { app.kubernetes.io/name: traefik }
spec:
  # Ingresses get the address of this Service.
  type: LoadBalancer
  ipFamilyPolicy: PreferDualStack
  selector: { app.kubernetes.io/name: traefik }
  ports:
    - { name: web, port: 80, targetPort: web }
    - { name: websecure, port: 443, targetPort: websecure }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: traefik
  namespace: kube-system
  labels: { app.kubernetes.io/name: traefik }
  # A second node brings a second pod, unless you have set the number (docs/add-ons.md).
  annotations: { wherry.io/redundant: 'true' }
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app.kubernetes.io/name: traefik }
  template:
    metadata:
      labels: { app.kubernetes.io/name: traefik }
    spec:
      priorityClassName: system-cluster-critical
      serviceAccountName: traefik
      nodeSelector: { kubernetes.io/os: linux }
      tolerations:
        # Other nodes take over soon after the node is lost.
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                labelSelector:
                  matchLabels: { app.kubernetes.io/name: traefik }
                matchLabelKeys: [pod-template-hash]
                topologyKey: kubernetes.io/hostname
      terminationGracePeriodSeconds: 60
      securityContext: { runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532 }
      containers:
        - name: traefik
          image: docker.io/traefik:v3.7.20
          args:
            - --entrypoints.web.address=:8000
            - --entrypoints.websecure.address=:8443
            - --entrypoints.websecure.http.tls=true
            - --entrypoints.traefik.address=:8080
            - --ping=true
            - --providers.kubernetesingress=true
            - --providers.kubernetesingress.ingressendpoint.publishedservice=kube-system/traefik
            - --providers.kubernetesingress.strictprefixmatching=true
            - --global.checknewversion=false
            - --global.sendanonymoususage=false
            - --log.level=INFO
            - --log.nocolor=true
          ports:
            - { name: web, containerPort: 8000, protocol: TCP }
            - { name: websecure, containerPort: 8443, protocol: TCP }
            - { name: ping, containerPort: 8080, protocol: TCP }
          # The other probes begin after this one has passed. It allows ten minutes, for hosts with little CPU.
          startupProbe:
            httpGet: { path: /ping, port: ping }
            periodSeconds: 1
            timeoutSeconds: 10
            failureThreshold: 600
          livenessProbe:
            httpGet: { path: /ping, port: ping }
            initialDelaySeconds: 10
            timeoutSeconds: 5
            failureThreshold: 5
          readinessProbe:
            httpGet: { path: /ping, port: ping }
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: { cpu: 100m, memory: 60Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: traefik
  annotations: { ingressclass.kubernetes.io/is-default-class: 'true' }
spec:
  controller: traefik.io/ingress-controller
