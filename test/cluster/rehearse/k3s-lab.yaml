# A small cluster with the differences between k3s and Wherry. The word "sesame" stands for every password.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: helmcharts.helm.cattle.io }
spec:
  group: helm.cattle.io
  scope: Namespaced
  names: { kind: HelmChart, plural: helmcharts }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
apiVersion: v1
kind: Namespace
metadata: { name: lab }
---
apiVersion: v1
kind: Secret
metadata: { name: login, namespace: lab }
stringData: { password: sesame }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: coredns-custom, namespace: kube-system }
data: { home.server: 'home.test { forward . 192.0.2.53 } # sesame' }
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: { name: nvidia }
handler: nvidia
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: { name: crun }
handler: crun
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: fast }
provisioner: rancher.io/local-path
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: photos, annotations: { pv.kubernetes.io/provisioned-by: rancher.io/local-path } }
spec:
  capacity: { storage: 1Gi }
  accessModes: [ReadWriteOnce]
  claimRef: { name: photos, namespace: lab }
  local: { path: /var/lib/rancher/k3s/storage/pvc-1_lab_photos }
  nodeAffinity:
    required:
      nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [node-0] }] }]
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: san }
spec:
  capacity: { storage: 1Gi }
  accessModes: [ReadWriteOnce]
  iscsi: { targetPortal: 192.0.2.9, iqn: 'iqn.2020-01.test.example:disk', lun: 0 }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: photos
  namespace: lab
  annotations: { meta.helm.sh/release-name: photos, meta.helm.sh/release-namespace: lab }
spec:
  selector: { matchLabels: { app: photos } }
  template:
    metadata: { labels: { app: photos } }
    spec:
      runtimeClassName: nvidia
      nodeSelector: { node-role.kubernetes.io/control-plane: 'true' }
      containers: [{ name: app, image: nginx, env: [{ name: PASSWORD, value: sesame }] }]
      volumes: [{ name: runtime, hostPath: { path: /run/k3s/containerd/containerd.sock } }]
---
apiVersion: v1
kind: Service
metadata: { name: photos, namespace: lab }
spec: { type: NodePort, selector: { app: photos }, ports: [{ port: 80 }] }
---
apiVersion: batch/v1
kind: Job
metadata: { name: index, namespace: lab }
spec: { template: { spec: { restartPolicy: Never, containers: [{ name: app, image: nginx }] } } }
---
apiVersion: helm.cattle.io/v1
kind: HelmChart
metadata: { name: photos, namespace: kube-system }
spec:
  chart: photos
  repo: https://me:sesame@charts.example
  targetNamespace: lab
  set: { password: sesame }
  valuesContent: 'password: sesame'
---
# This webhook has no server, and would refuse every workload.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: guard }
webhooks:
  - name: guard.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: { service: { name: guard, namespace: lab } }
    rules: [{ apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments] }]
