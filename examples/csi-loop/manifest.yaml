apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: loop.csi.example.com
spec:
  attachRequired: true
  # The driver recognizes inline volumes by the information about the pod.
  podInfoOnMount: true
  fsGroupPolicy: File
  volumeLifecycleModes: [Persistent, Ephemeral]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: loop
provisioner: loop.csi.example.com
parameters:
  csi.storage.k8s.io/fstype: xfs
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: csi-loop
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: csi-loop
rules:
  - apiGroups: ['']
    resources: [persistentvolumes]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch]
  - apiGroups: ['']
    resources: [persistentvolumeclaims/status]
    verbs: [patch]
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get]
  - apiGroups: ['', events.k8s.io]
    resources: [events]
    verbs: [create, patch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, csinodes]
    verbs: [get]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [get, list, watch, patch]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: csi-loop
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: csi-loop }
subjects:
  - { kind: ServiceAccount, name: csi-loop, namespace: kube-system }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: csi-loop-controller
  namespace: kube-system
spec:
  # There is no leader election. A StatefulSet never runs two copies of its pod.
  replicas: 1
  selector:
    matchLabels: { app: csi-loop-controller }
  template:
    metadata:
      labels: { app: csi-loop-controller }
    spec:
      serviceAccountName: csi-loop
      containers:
        - name: driver
          image: csi-loop:1
          imagePullPolicy: Never
          command: [node, examples/csi-loop/main.ts, --csi-address=/csi/csi.sock]
          volumeMounts:
            - { name: socket, mountPath: /csi }
            - { name: pool, mountPath: /var/lib/csi-loop }
        - name: sidecars
          image: csi-loop:1
          imagePullPolicy: Never
          command: [node, examples/csi-loop/sidecars/main.ts, --csi-address=/csi/csi.sock]
          volumeMounts:
            - { name: socket, mountPath: /csi }
      volumes:
        - name: socket
          emptyDir: {}
        - name: pool
          hostPath: { path: /var/lib/csi-loop, type: Directory }
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: csi-loop-node
  namespace: kube-system
spec:
  selector:
    matchLabels: { app: csi-loop-node }
  template:
    metadata:
      labels: { app: csi-loop-node }
    spec:
      automountServiceAccountToken: false
      # Volumes cannot be unmounted without the driver, so it must be the last pod to go.
      priorityClassName: system-node-critical
      tolerations:
        - operator: Exists
      containers:
        - name: driver
          image: csi-loop:1
          imagePullPolicy: Never
          command: [node, examples/csi-loop/main.ts, --node-id=$(NODE_NAME)]
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef: { fieldPath: spec.nodeName }
          securityContext:
            privileged: true
          volumeMounts:
            # Bidirectional makes the driver's mounts visible to the kubelet and to other pods.
            - { name: kubelet, mountPath: /var/lib/kubelet, mountPropagation: Bidirectional }
            - { name: pool, mountPath: /var/lib/csi-loop }
            # New loop devices appear only in the host's /dev.
            - { name: dev, mountPath: /dev }
      volumes:
        - name: kubelet
          hostPath: { path: /var/lib/kubelet, type: Directory }
        - name: pool
          hostPath: { path: /var/lib/csi-loop, type: Directory }
        - name: dev
          hostPath: { path: /dev, type: Directory }
