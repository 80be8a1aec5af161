# A volume is a folder on an NFS export (docs/shared-volumes.md). "wherry addon enable shared" adds the server and the path.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: shared
provisioner: wherry.io/shared
volumeBindingMode: Immediate
---
# Kubelets read the export from the annotations of this Service (apps/kubelet/src/shared-export). It has no address.
apiVersion: v1
kind: Service
metadata:
  name: shared-export
  namespace: kube-system
spec:
  clusterIP: None
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wherry:shared-export
rules:
  - apiGroups: ['']
    resources: [nodes]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: wherry:shared-export
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: 'wherry:shared-export' }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: Group, name: 'system:nodes' }
