# Addresses for Services of type LoadBalancer, and data of the nodes' machines (apps/cloud-controller-manager).
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cloud-controller-manager
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wherry:cloud-controller-manager
rules:
  - apiGroups: ['']
    resources: [services, nodes]
    verbs: [get, list, watch, patch]
  - apiGroups: ['']
    resources: [services/status, nodes/status]
    verbs: [patch]
  # Nodes are deleted only if the provider reports that the machine is gone.
  - apiGroups: ['']
    resources: [nodes]
    verbs: [delete]
  - apiGroups: ['']
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list]
  - apiGroups: ['']
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: wherry:cloud-controller-manager
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: wherry:cloud-controller-manager
subjects:
  - kind: ServiceAccount
    name: cloud-controller-manager
    namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: wherry:cloud-controller-manager
  namespace: kube-system
rules:
  # The pool of addresses
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [load-balancer]
    verbs: [list, watch]
  # Only needed with --leader-elect
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [cloud-controller-manager]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: wherry:cloud-controller-manager
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: wherry:cloud-controller-manager
subjects:
  - kind: ServiceAccount
    name: cloud-controller-manager
    namespace: kube-system
---
# One Lease for each address of the pool. Its holder is the node whose kube-proxy announces the address. The Leases have a
# namespace of their own, so that kube-proxy cannot change those of controllers and nodes.
apiVersion: v1
kind: Namespace
metadata:
  name: load-balancer-leases
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: wherry:address-announcer
  namespace: load-balancer-leases
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, watch, create, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: wherry:address-announcer
  namespace: load-balancer-leases
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: wherry:address-announcer
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: User
    name: system:kube-proxy
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cloud-controller-manager
  namespace: kube-system
  labels:
    component: cloud-controller-manager
spec:
  # Wherry installs the add-on with 0 replicas while it has no work (docs/add-ons.md).
  # Several replicas need the flag --leader-elect.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { component: cloud-controller-manager }
  template:
    metadata:
      labels: { component: cloud-controller-manager }
    spec:
      priorityClassName: system-cluster-critical
      serviceAccountName: cloud-controller-manager
      nodeSelector: { kubernetes.io/os: linux }
      tolerations:
        - { key: CriticalAddonsOnly, operator: Exists }
        - { key: node-role.kubernetes.io/control-plane, effect: NoSchedule }
        # The program removes this taint.
        - { key: node.cloudprovider.kubernetes.io/uninitialized, effect: NoSchedule }
        # Other nodes take over soon after the node is lost.
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      containers:
        - name: cloud-controller-manager
          image: wherry/cloud-controller-manager:1
          imagePullPolicy: Never
          ports:
            - { name: health, containerPort: 10258, protocol: TCP }
          # The other probes begin after this one has passed. It allows ten minutes, for hosts with little CPU.
          startupProbe:
            httpGet: { path: /healthz, port: health }
            periodSeconds: 1
            timeoutSeconds: 10
            failureThreshold: 600
          livenessProbe:
            httpGet: { path: /healthz, port: health }
            initialDelaySeconds: 30
            periodSeconds: 30
            timeoutSeconds: 5
          resources:
            requests: { cpu: 10m, memory: 45Mi }
            limits: { memory: 150Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            runAsUser: 65534
            capabilities: { drop: [ALL] }
