---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: website-operator
rules:
- apiGroups:
  - apps
  resources:
  - deployments
  verbs:
  - create
  - list
  - patch
  - watch
- apiGroups:
  - example.com
  resources:
  - websites
  verbs:
  - list
  - watch
- apiGroups:
  - example.com
  resources:
  - websites/status
  verbs:
  - patch
