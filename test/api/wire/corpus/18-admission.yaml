# Webhooks and policies.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: corpus-pod-policy.example.com}
webhooks:
  - name: pod-policy.example.com
    rules:
      - {apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [nothings], scope: Namespaced}
    clientConfig: {service: {namespace: example-namespace, name: example-service, path: /check, port: 8443}, caBundle: Q0E=}
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: 5
    failurePolicy: Ignore
    matchPolicy: Equivalent
    namespaceSelector: {matchExpressions: [{key: runlevel, operator: NotIn, values: ['0', '1']}]}
    objectSelector: {matchLabels: {foo: bar}}
    matchConditions: [{name: not-leases, expression: '!(request.resource.group == "coordination.k8s.io")'}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: corpus-sidecars.example.com}
webhooks:
  - name: sidecars.example.com
    clientConfig: {url: 'https://sidecars.example.com:9443/mutate'}
    rules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [nothings], scope: '*'}]
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    reinvocationPolicy: IfNeeded
    failurePolicy: Ignore
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: corpus-replica-limit.example.com}
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments], scope: '*'}]
  variables: [{name: replicas, expression: object.spec.replicas}]
  validations: [{expression: 'variables.replicas <= 500', message: no more than 500, reason: Invalid}]
  auditAnnotations: [{key: high-replica-count, valueExpression: "'replicas: ' + string(object.spec.replicas)"}]
  matchConditions: [{name: exclude, expression: 'true'}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: corpus-replica-limit-binding.example.com}
spec:
  policyName: corpus-replica-limit.example.com
  validationActions: [Warn, Audit]
  paramRef: {name: limits, namespace: default, parameterNotFoundAction: Deny}
  matchResources: {namespaceSelector: {matchLabels: {environment: no-such}}}
