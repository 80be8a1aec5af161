# What operators bring along.
apiVersion: v1
kind: ServiceAccount
metadata: {name: operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: operator-leader-election}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create, update, patch, delete]}
  - {apiGroups: [''], resources: [events], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: operator-leader-election}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: operator-leader-election}
subjects: [{kind: ServiceAccount, name: operator, namespace: somewhere}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: corpus-operator}
rules:
  - {apiGroups: [apps], resources: [deployments, deployments/scale], verbs: ['*']}
  - {apiGroups: [corpus.example.com], resources: ['*'], verbs: ['*']}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: operator, labels: {control-plane: controller-manager}}
spec:
  selector: {matchLabels: {control-plane: controller-manager}}
  replicas: 1
  template:
    metadata:
      annotations: {kubectl.kubernetes.io/default-container: manager}
      labels: {control-plane: controller-manager}
    spec:
      securityContext: {runAsNonRoot: true}
      serviceAccountName: operator
      terminationGracePeriodSeconds: 10
      containers:
        - name: manager
          command: [/manager]
          args: [--leader-elect, '--health-probe-bind-address=:8081']
          image: controller:latest
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          livenessProbe: {httpGet: {path: /healthz, port: 8081}, initialDelaySeconds: 15, periodSeconds: 20}
          readinessProbe: {httpGet: {path: /readyz, port: 8081}, initialDelaySeconds: 5, periodSeconds: 10}
          resources: {limits: {cpu: 500m, memory: 128Mi}, requests: {cpu: 10m, memory: 64Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: webhook-service}
spec:
  ports: [{port: 443, protocol: TCP, targetPort: 9443}]
  selector: {control-plane: controller-manager}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: allow-metrics}
spec:
  podSelector: {matchLabels: {control-plane: controller-manager}}
  policyTypes: [Ingress]
  ingress:
    - from: [{namespaceSelector: {matchLabels: {metrics: enabled}}}]
      ports: [{port: 8443, protocol: TCP}]
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: corpus-myuser}
spec:
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlITU1ITUNBUUF3RVRFUE1BMEdBMVVFQXd3R2JYbDFjMlZ5TUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowRApBUWNEUWdBRVZqUXprS3cxMFp4NHp0WU91T0x5cTRTcHFyK1R3S1VlMUVGdWJPekl1VEpvK0xyNkZpV01oNTJQClM4UWpLTitTb2ErUkYxa1NQQW9vMkVQMllMa3d4cUFBTUFvR0NDcUdTTTQ5QkFNQ0Ewa0FNRVlDSVFDVlQ1U1gKTk03cmlEdGw2QXVTOWdGUXZhL0hicm9qV0MyNnVuQ0J3SGlCOGdJaEFQTlJJcXpnT295YVROUWg2eWJGa0QxUwptOEttb3dhU2tSRHNqWTJJVW5JKwotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K
  signerName: example.com/nobody
  expirationSeconds: 86400
  usages: [client auth]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: corpus-add-label.example.com}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [nothings], scope: '*'}]
  failurePolicy: Fail
  reinvocationPolicy: IfNeeded
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"a": "b"}}}'}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: corpus-add-label.example.com}
spec: {policyName: corpus-add-label.example.com}
---
apiVersion: v1
kind: Pod
metadata: {name: ambassador, labels: {app: ambassador}}
spec:
  restartPolicy: Never
  preemptionPolicy: PreemptLowerPriority
  containers:
    - {name: main, image: 'busybox:1.36', workingDir: /srv, command: [sleep], args: ['3600']}
    - {name: side, image: 'busybox:1.36', ports: [{containerPort: 6379, hostIP: 127.0.0.1, hostPort: 16379, protocol: UDP}]}
---
apiVersion: v1
kind: Namespace
metadata: {name: corpus-team, annotations: {owner: team-blue}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.corpus.example.com}
spec:
  group: corpus.example.com
  scope: Cluster
  names: {plural: widgets, kind: Widget}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                size: {type: string, enum: [small, large]}
                weight: {type: number, nullable: true}
                template: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
                selector:
                  type: object
                  x-kubernetes-map-type: atomic
                  additionalProperties: {type: string}
---
apiVersion: corpus.example.com/v1alpha1
kind: Widget
metadata: {name: corpus-small}
spec:
  size: small
  weight: 1.5
  selector: {a: b}
  template: {apiVersion: v1, kind: Pod, metadata: {name: x}, spec: {anything: goes}}
