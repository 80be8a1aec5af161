# What a user of the released version has on the cluster. NAMESPACE is kept; the image is the tests' peer, which serves HTTP.
apiVersion: v1
kind: Namespace
metadata: { name: kept, labels: { team: harbour } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: settings, namespace: kept }
data: { greeting: 'ahoy, wörld', empty: '' }
binaryData: { bytes: AAECAwT/ }
---
apiVersion: v1
kind: Secret
metadata: { name: password, namespace: kept }
stringData: { password: 'correct horse' }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: reader, namespace: kept }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: reader, namespace: kept }
rules: [{ apiGroups: [''], resources: [configmaps], verbs: [get, list] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: reader, namespace: kept }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader }
subjects: [{ kind: ServiceAccount, name: reader, namespace: kept }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: kept-boats }
rules: [{ apiGroups: [upgrade.example.com], resources: [boats], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: kept-boats }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kept-boats }
subjects: [{ kind: ServiceAccount, name: reader, namespace: kept }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: kept }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      serviceAccountName: reader
      terminationGracePeriodSeconds: 2
      containers:
        - name: web
          image: wherry-test/peer:1
          imagePullPolicy: Never
          args: ['8080']
          envFrom: [{ secretRef: { name: password } }]
          volumeMounts: [{ name: settings, mountPath: /settings }]
          readinessProbe: { httpGet: { path: /ready, port: 8080 }, periodSeconds: 1 }
          resources: { requests: { cpu: 10m, memory: 20Mi } }
      volumes: [{ name: settings, configMap: { name: settings } }]
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: kept }
spec: { type: NodePort, selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: log, namespace: kept }
spec:
  serviceName: log
  replicas: 2
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: log } }
  template:
    metadata: { labels: { app: log } }
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: log
          image: wherry-test/peer:1
          imagePullPolicy: Never
          # A line for each start: one that was not wanted shows.
          command: [sh, -c, 'echo "$HOSTNAME started" >> /data/starts; exec node /srv/peer.ts 8080']
          volumeMounts: [{ name: data, mountPath: /data }]
          readinessProbe: { httpGet: { path: /ready, port: 8080 }, periodSeconds: 1 }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Service
metadata: { name: log, namespace: kept }
spec: { clusterIP: None, selector: { app: log }, ports: [{ port: 8080 }] }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: report, namespace: kept }
spec:
  # On a leap day; the test makes a Job of it by hand.
  schedule: 0 0 29 2 *
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers:
            - { name: report, image: 'wherry-test/peer:1', imagePullPolicy: Never, command: [sh, -c, echo reported] }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: web, namespace: kept }
spec: { podSelector: { matchLabels: { app: web } }, policyTypes: [Ingress], ingress: [{ ports: [{ port: 8080 }] }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web, namespace: kept }
spec: { defaultBackend: { service: { name: web, port: { number: 80 } } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web, namespace: kept }
spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: pods, namespace: kept }
spec: { hard: { pods: '20' } }
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: kept }
value: 1000
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: boats.upgrade.example.com }
spec:
  group: upgrade.example.com
  scope: Namespaced
  names: { kind: Boat, plural: boats, singular: boat }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema: &schema
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [length]
              properties:
                length: { type: integer, minimum: 1 }
                flag: { type: string, default: none }
                cargo: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, properties: { afloat: { type: boolean } } }
    - name: v1beta1
      served: true
      storage: false
      deprecated: true
      schema: *schema
