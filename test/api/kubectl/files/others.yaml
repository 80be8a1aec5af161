# One object of most other kinds, with the name w.
apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: w}, data: {a: "1", "true": "no", a.b: "two\n  lines\n"}}
  - {apiVersion: v1, kind: Secret, metadata: {name: w}, stringData: {key: value}}
  - {apiVersion: v1, kind: ServiceAccount, metadata: {name: w}, imagePullSecrets: [{name: w}]}
  - {apiVersion: v1, kind: Namespace, metadata: {name: w}}
  - {apiVersion: v1, kind: ResourceQuota, metadata: {name: w}, spec: {hard: {services: "50"}}}
  - {apiVersion: v1, kind: LimitRange, metadata: {name: w}, spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 9Gi}}]}}
  - {apiVersion: v1, kind: PodTemplate, metadata: {name: w}, template: {spec: {containers: [{name: c, image: "web:1"}]}}}
  - {apiVersion: v1, kind: PersistentVolume, metadata: {name: w}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], csi: {driver: w, volumeHandle: h}}}
  - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: w}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
  - {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: w}, spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: w}}}
  - {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: w}, spec: {minAvailable: 1, selector: {matchLabels: {app: none}}}}
  - {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: w}, spec: {defaultBackend: {service: {name: w, port: {number: 80}}}}}
  - {apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: w}, spec: {controller: example.com/w}}
  - {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: w}, spec: {podSelector: {}, ingress: [{ports: [{port: 80}]}]}}
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: w}, rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]}
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: w}, rules: [{nonResourceURLs: [/x], verbs: [get]}]}
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: w}, roleRef: {kind: Role, name: w}, subjects: [{kind: User, name: ann}]}
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: w}, roleRef: {kind: ClusterRole, name: w}}
  - {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: w}, value: 5}
  - {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: w}, provisioner: w}
  - {apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: w}, spec: {}}
  - {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: w}, spec: {drivers: [{name: w, nodeID: w, topologyKeys: [zone], allocatable: {count: 3}}]}}
  - {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: w}, driverName: w, parameters: {a: b}}
  - {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: w}, handler: w}
  - {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: w}}
  - {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: w}}
