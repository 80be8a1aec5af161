# DNS server of the cluster (apps/cluster-dns). Its Service has the name and labels of CoreDNS, which other tools expect.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cluster-dns
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: system:cluster-dns
  labels: { kubernetes.io/bootstrapping: rbac-defaults }
rules:
  # Pods are read only with --pods=verified.
  - apiGroups: ['']
    resources: [services, pods, namespaces, nodes]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: system:cluster-dns
  labels: { kubernetes.io/bootstrapping: rbac-defaults }
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:cluster-dns
subjects:
  - kind: ServiceAccount
    name: cluster-dns
    namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: wherry:cluster-dns
  namespace: kube-system
rules:
  # The settings (docs/dns.md), and Events about mistakes in them. The ConfigMap belongs to the user.
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [cluster-dns]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: wherry:cluster-dns
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: wherry:cluster-dns
subjects:
  - kind: ServiceAccount
    name: cluster-dns
    namespace: kube-system
---
apiVersion: v1
kind: Service
metadata:
  name: kube-dns
  namespace: kube-system
  labels:
    k8s-app: kube-dns
    kubernetes.io/cluster-service: 'true'
    kubernetes.io/name: cluster-dns
  annotations:
    prometheus.io/port: '9153'
    prometheus.io/scrape: 'true'
spec:
  selector: { k8s-app: kube-dns }
  clusterIP: 10.96.0.10
  ports:
    - { name: dns, port: 53, protocol: UDP }
    - { name: dns-tcp, port: 53, protocol: TCP }
    - { name: metrics, port: 9153, protocol: TCP }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cluster-dns
  namespace: kube-system
  labels:
    k8s-app: kube-dns
    kubernetes.io/name: cluster-dns
  # A second node brings a second pod, unless you have set the number (docs/add-ons.md).
  annotations: { wherry.io/redundant: 'true' }
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    # The old pod runs until the new one is ready, so that DNS is always available.
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { k8s-app: kube-dns }
  template:
    metadata:
      labels: { k8s-app: kube-dns }
    spec:
      priorityClassName: system-cluster-critical
      serviceAccountName: cluster-dns
      # Queries for names outside of the cluster are forwarded to the node's DNS servers.
      dnsPolicy: Default
      nodeSelector: { kubernetes.io/os: linux }
      tolerations:
        - { key: CriticalAddonsOnly, operator: Exists }
        - { key: node-role.kubernetes.io/control-plane, effect: NoSchedule }
        # Other nodes take over soon after the node is lost.
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                labelSelector:
                  matchLabels: { k8s-app: kube-dns }
                matchLabelKeys: [pod-template-hash]
                topologyKey: kubernetes.io/hostname
      terminationGracePeriodSeconds: 15
      containers:
        - name: cluster-dns
          image: wherry/cluster-dns:1
          imagePullPolicy: Never
          args: [--lameduck=5s]
          env:
            # This address replaces DNS servers on the node's loopback address.
            - { name: NODE_IP, valueFrom: { fieldRef: { apiVersion: v1, fieldPath: status.hostIP } } }
          ports:
            - { name: dns, containerPort: 53, protocol: UDP }
            - { name: dns-tcp, containerPort: 53, protocol: TCP }
            - { name: metrics, containerPort: 9153, protocol: TCP }
            - { name: liveness-probe, containerPort: 8080, protocol: TCP }
            - { name: readiness-probe, containerPort: 8181, protocol: TCP }
          # The other probes begin after this one has passed. It allows ten minutes, for hosts with little CPU.
          # It waits for readiness, so that the period of the readiness probe does not delay the start. A container that
          # never becomes ready is therefore restarted.
          startupProbe:
            httpGet: { path: /ready, port: readiness-probe }
            periodSeconds: 1
            timeoutSeconds: 10
            failureThreshold: 600
          livenessProbe:
            httpGet: { path: /health, port: liveness-probe }
            initialDelaySeconds: 60
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet: { path: /ready, port: readiness-probe }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          resources:
            requests: { cpu: 100m, memory: 70Mi }
            limits: { memory: 170Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              add: [NET_BIND_SERVICE]
              drop: [ALL]
