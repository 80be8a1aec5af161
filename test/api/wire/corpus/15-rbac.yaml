# Roles and bindings.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: pod-reader}
rules:
  - {apiGroups: [''], resources: [pods, pods/log], verbs: [get, watch, list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: one-config-map}
rules:
  - {apiGroups: [''], resources: [configmaps], resourceNames: [my-configmap], verbs: [update, get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: read-pods}
subjects:
  - {kind: User, name: jane, apiGroup: rbac.authorization.k8s.io}
  - {kind: ServiceAccount, name: default, namespace: kube-system}
roleRef: {kind: Role, name: pod-reader, apiGroup: rbac.authorization.k8s.io}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: read-secrets}
subjects:
  - {kind: Group, name: 'system:serviceaccounts:qa', apiGroup: rbac.authorization.k8s.io}
roleRef: {kind: ClusterRole, name: corpus-secret-reader, apiGroup: rbac.authorization.k8s.io}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: corpus-secret-reader}
rules:
  - {apiGroups: [''], resources: [secrets], verbs: [get, watch, list]}
  - {nonResourceURLs: [/healthz, /healthz/*], verbs: [get, post]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: corpus-monitoring}
aggregationRule:
  clusterRoleSelectors: [{matchLabels: {example.com/aggregate-to-monitoring: 'true'}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: corpus-monitoring-endpoints, labels: {example.com/aggregate-to-monitoring: 'true'}}
rules:
  - {apiGroups: [''], resources: [services, endpointslices, pods], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: corpus-read-secrets-global}
subjects:
  - {kind: Group, name: manager, apiGroup: rbac.authorization.k8s.io}
roleRef: {kind: ClusterRole, name: corpus-secret-reader, apiGroup: rbac.authorization.k8s.io}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: build-robot, annotations: {kubernetes.io/enforce-mountable-secrets: 'true'}}
automountServiceAccountToken: false
imagePullSecrets: [{name: myregistrykey}]
secrets: [{name: build-robot-secret}]
---
apiVersion: v1
kind: Secret
metadata: {name: build-robot-secret, annotations: {kubernetes.io/service-account.name: build-robot}}
type: kubernetes.io/service-account-token
