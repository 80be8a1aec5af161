# VerticalPodAutoscalers (apps/vertical-pod-autoscaler). The definitions have the fields of upstream's API. Their rules
# validate in the apiserver, so they also apply while the autoscaler does not run.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: verticalpodautoscalers.autoscaling.k8s.io
  annotations: { api-approved.kubernetes.io: 'https://github.com/kubernetes/kubernetes/pull/63797' }
spec:
  group: autoscaling.k8s.io
  scope: Namespaced
  names:
    kind: VerticalPodAutoscaler
    plural: verticalpodautoscalers
    singular: verticalpodautoscaler
    shortNames: [vpa]
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Mode, type: string, jsonPath: .spec.updatePolicy.updateMode }
        - { name: CPU, type: string, jsonPath: '.status.recommendation.containerRecommendations[0].target.cpu' }
        - { name: Mem, type: string, jsonPath: '.status.recommendation.containerRecommendations[0].target.memory' }
        - { name: Provided, type: string, jsonPath: ".status.conditions[?(@.type=='RecommendationProvided')].status" }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: Sets the requests and limits of a workload's containers from their usage.
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [targetRef]
              properties:
                targetRef:
                  description: The workload, such as a Deployment or a custom resource that controls pods.
                  type: object
                  required: [kind, name]
                  properties:
                    apiVersion: { type: string, maxLength: 320 }
                    kind: { type: string, minLength: 1, maxLength: 63 }
                    name: { type: string, minLength: 1, maxLength: 253 }
                updatePolicy:
                  description: How recommendations are applied to pods.
                  type: object
                  default: { updateMode: Recreate }
                  required: [updateMode]
                  properties:
                    updateMode:
                      description: >-
                        Off only recommends. Initial changes new pods. Recreate, the default, also evicts running pods.
                        InPlaceOrRecreate resizes them, and evicts them if that fails. Auto is an old name of Recreate.
                      type: string
                      enum: ['Off', Initial, Recreate, InPlaceOrRecreate, Auto]
                    minReplicas:
                      description: The number of replicas below which no pod is evicted or restarted. The default is 2.
                      type: integer
                      format: int32
                      minimum: 1
                    evictionRequirements:
                      description: Conditions that must all be true for a running pod to be updated.
                      type: array
                      maxItems: 16
                      items:
                        type: object
                        required: [resources, changeRequirement]
                        properties:
                          resources: &resourceNames
                            type: array
                            maxItems: 16
                            items: { type: string, enum: [cpu, memory] }
                          changeRequirement: { type: string, enum: [TargetHigherThanRequests, TargetLowerThanRequests] }
                    # Upstream's alpha fields are declared, so that they are refused instead of dropped.
                    evictAfterOOMSeconds: &alphaNumber
                      description: Not supported.
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations: &refused
                        - { rule: 'false', reason: FieldValueForbidden, message: this alpha field is not supported }
                resourcePolicy:
                  type: object
                  properties:
                    containerPolicies:
                      description: Policies by container. The policy "*" applies to containers that have none.
                      type: array
                      maxItems: 128
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [containerName]
                      items:
                        type: object
                        required: [containerName]
                        properties:
                          containerName: { type: string, minLength: 1, maxLength: 63 }
                          mode:
                            description: Off excludes the container.
                            type: string
                            enum: [Auto, 'Off']
                          minAllowed: &allowed
                            description: A bound for the recommendation, by resource.
                            type: object
                            maxProperties: 8
                            additionalProperties: &quantity
                              x-kubernetes-int-or-string: true
                              maxLength: 64
                              minimum: 0
                              pattern: '^\+?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$'
                            x-kubernetes-validations:
                              - rule: self.all(name, name in ['cpu', 'memory'])
                                message: only cpu and memory are supported
                              - rule: self.all(name, name != 'memory' || quantity(string(self[name])).isInteger())
                                message: memory must be a whole number of bytes
                              - rule: >-
                                  self.all(name, name != 'cpu' || [quantity(string(self[name])).asApproximateFloat()]
                                  .all(cores, cores > 1e6 || int(cores * 1e9 + 0.5) % 1000000 == 0))
                                message: cpu must be a whole number of milli CPUs
                          maxAllowed: *allowed
                          controlledResources: *resourceNames
                          controlledValues:
                            description: By default, limits keep their proportion to the requests.
                            type: string
                            enum: [RequestsAndLimits, RequestsOnly]
                          oomBumpUpRatio: *alphaNumber
                          oomMinBumpUp: *alphaNumber
                          memoryAggregationIntervalSeconds: *alphaNumber
                          memoryAggregationIntervalCount: *alphaNumber
                          startupBoost: &alphaObject
                            description: Not supported.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            x-kubernetes-validations: *refused
                        x-kubernetes-validations:
                          - rule: >-
                              !has(self.minAllowed) || !has(self.maxAllowed) || ['cpu', 'memory'].all(name,
                              !(name in self.minAllowed && name in self.maxAllowed) ||
                              quantity(string(self.minAllowed[name])).compareTo(quantity(string(self.maxAllowed[name]))) <= 0)
                            fieldPath: .maxAllowed
                            message: must not be lower than minAllowed
                          - rule: >-
                              !has(self.mode) || self.mode != 'Off' ||
                              !has(self.controlledValues) || self.controlledValues != 'RequestsAndLimits'
                            fieldPath: .controlledValues
                            reason: FieldValueForbidden
                            message: controlledValues shouldn't be specified if container scaling mode is off
                recommenders:
                  description: The program that writes the status, if it is not the one named "default".
                  type: array
                  maxItems: 1
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: { type: string }
                startupBoost: *alphaObject
            status:
              type: object
              properties:
                observedGeneration: { type: integer, format: int64, minimum: 0 }
                recommendation:
                  type: object
                  properties:
                    containerRecommendations:
                      description: Pods get the target. Running pods whose requests are outside the bounds are updated.
                      type: array
                      items:
                        type: object
                        required: [target]
                        properties:
                          containerName: { type: string }
                          target: &quantities { type: object, additionalProperties: *quantity }
                          lowerBound: *quantities
                          upperBound: *quantities
                          uncappedTarget: *quantities
                conditions:
                  type: array
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: { type: string }
                      status: { type: string }
                      reason: { type: string }
                      message: { type: string }
                      lastTransitionTime: { type: string, format: date-time }
                      observedGeneration: { type: integer, format: int64, minimum: 0 }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: verticalpodautoscalercheckpoints.autoscaling.k8s.io
  annotations: { api-approved.kubernetes.io: 'https://github.com/kubernetes/kubernetes/pull/63797' }
spec:
  group: autoscaling.k8s.io
  scope: Namespaced
  names:
    kind: VerticalPodAutoscalerCheckpoint
    plural: verticalpodautoscalercheckpoints
    singular: verticalpodautoscalercheckpoint
    shortNames: [vpacheckpoint]
  versions:
    - name: v1
      served: true
      storage: true
      selectableFields: [{ jsonPath: .spec.vpaObjectName }]
      schema:
        openAPIV3Schema:
          description: The usage history of one container, which the autoscaler reads after a restart.
          type: object
          properties:
            spec:
              type: object
              properties:
                vpaObjectName: { type: string }
                containerName: { type: string }
            status:
              type: object
              properties:
                version: { type: string }
                lastUpdateTime: &time { type: string, format: date-time, nullable: true }
                firstSampleStart: *time
                lastSampleStart: *time
                totalSamplesCount: { type: integer, minimum: 0 }
                cpuHistogram: &histogram
                  type: object
                  x-kubernetes-map-type: atomic
                  properties:
                    referenceTimestamp: *time
                    bucketWeights: { type: object, additionalProperties: { type: integer, minimum: 0 } }
                    totalWeight: { type: number, minimum: 0 }
                memoryHistogram: *histogram
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: vertical-pod-autoscaler
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wherry:vertical-pod-autoscaler
rules:
  - apiGroups: [autoscaling.k8s.io]
    resources: [verticalpodautoscalers]
    verbs: [list, watch]
  - apiGroups: [autoscaling.k8s.io]
    resources: [verticalpodautoscalers/status]
    verbs: [patch]
  - apiGroups: [autoscaling.k8s.io]
    resources: [verticalpodautoscalercheckpoints]
    verbs: [list, create, patch, delete]
  - apiGroups: [metrics.k8s.io]
    resources: [pods]
    verbs: [list]
  - apiGroups: ['']
    resources: [pods, limitranges, replicationcontrollers]
    verbs: [get, list, watch]
  - apiGroups: [apps]
    resources: [daemonsets, deployments, replicasets, statefulsets]
    verbs: [get, list, watch]
  - apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [get, list, watch]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [pods/resize]
    verbs: [patch]
  - apiGroups: ['']
    resources: [pods/eviction]
    verbs: [create]
  - apiGroups: ['']
    resources: [events]
    verbs: [create, patch]
  # The program makes a certificate and a secret path at its start, and writes the CA and the path.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [vpa-webhook-config]
    verbs: [list, watch, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: wherry:vertical-pod-autoscaler
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: wherry:vertical-pod-autoscaler
subjects:
  - kind: ServiceAccount
    name: vertical-pod-autoscaler
    namespace: kube-system
---
# Users have the same rights as for HorizontalPodAutoscalers.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wherry:vertical-pod-autoscaler:view
  labels: { rbac.authorization.k8s.io/aggregate-to-view: 'true' }
rules:
  - apiGroups: [autoscaling.k8s.io]
    resources: [verticalpodautoscalers, verticalpodautoscalercheckpoints]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wherry:vertical-pod-autoscaler:edit
  labels: { rbac.authorization.k8s.io/aggregate-to-edit: 'true' }
rules:
  - apiGroups: [autoscaling.k8s.io]
    resources: [verticalpodautoscalers]
    verbs: [create, update, patch, delete, deletecollection]
---
apiVersion: v1
kind: Service
metadata:
  name: vpa-webhook
  namespace: kube-system
spec:
  selector: { k8s-app: vertical-pod-autoscaler }
  ports:
    - { name: https, port: 443, protocol: TCP, targetPort: https, appProtocol: https }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: vertical-pod-autoscaler
  namespace: kube-system
  labels: { k8s-app: vertical-pod-autoscaler }
spec:
  # The program elects no leader, and the webhook trusts the certificate of one process.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { k8s-app: vertical-pod-autoscaler }
  template:
    metadata:
      labels: { k8s-app: vertical-pod-autoscaler }
    spec:
      priorityClassName: system-cluster-critical
      serviceAccountName: vertical-pod-autoscaler
      nodeSelector: { kubernetes.io/os: linux }
      tolerations:
        - { key: CriticalAddonsOnly, operator: Exists }
        - { key: node-role.kubernetes.io/control-plane, effect: NoSchedule }
        # Other nodes take over soon after the node is lost.
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      containers:
        - name: vertical-pod-autoscaler
          # Each host builds all images. The program shares one, so that it costs little while the add-on is disabled.
          image: wherry/metrics-server:1
          imagePullPolicy: Never
          command: [node, /srv/metrics-server.mjs, vertical-pod-autoscaler]
          ports:
            - { name: https, containerPort: 8000, protocol: TCP }
          # The other probes begin after this one has passed. It allows ten minutes, for hosts with little CPU.
          startupProbe:
            httpGet: { path: /livez, port: https, scheme: HTTPS }
            periodSeconds: 1
            timeoutSeconds: 10
            failureThreshold: 600
          readinessProbe:
            httpGet: { path: /readyz, port: https, scheme: HTTPS }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /livez, port: https, scheme: HTTPS }
            periodSeconds: 30
            timeoutSeconds: 10
          resources:
            requests: { cpu: 20m, memory: 70Mi }
            limits: { memory: 300Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            runAsUser: 65534
            seccompProfile: { type: RuntimeDefault }
            capabilities: { drop: [ALL] }
---
# Failures are ignored: without the autoscaler, a pod gets the resources of its template.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: vpa-webhook-config
webhooks:
  - name: vpa.k8s.io
    admissionReviewVersions: [v1]
    clientConfig: &service
      # The program replaces the path. This one is for an older program, on a node that is not upgraded yet.
      service: { name: vpa-webhook, namespace: kube-system, path: /mutate }
    failurePolicy: Ignore
    sideEffects: None
    timeoutSeconds: 3
    # Other webhooks may add containers.
    reinvocationPolicy: IfNeeded
    rules:
      - { apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods] }
      - apiGroups: [autoscaling.k8s.io]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [verticalpodautoscalers]
  # Before it evicts a pod, the autoscaler tests with a dry run that the apiserver reaches it.
  - name: probe.vpa.k8s.io
    admissionReviewVersions: [v1]
    clientConfig: *service
    failurePolicy: Ignore
    sideEffects: None
    timeoutSeconds: 3
    objectSelector:
      matchLabels: { wherry.io/webhook-probe: sent }
    rules:
      - apiGroups: [autoscaling.k8s.io]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [verticalpodautoscalercheckpoints]
