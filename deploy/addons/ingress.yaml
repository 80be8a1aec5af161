# Ingress controller: Traefik. It serves the Ingresses that name the class "traefik" or no class, and
# Traefik's own kinds. Their definitions are in apps/wherry/src/add-ons/ingress/kind-fields.ts.
# With the add-on "gateway", it gets further arguments and serves Gateway API too.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: traefik
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: system:traefik
rules:
  # Certificates are in Secrets, in the namespaces of their Ingresses. ServersTransports name ConfigMaps.
  - apiGroups: ['']
    resources: [services, secrets, configmaps, nodes]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses, ingressclasses]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses/status]
    verbs: [update]
  - apiGroups: [traefik.io]
    resources: ['*']
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: system:traefik
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:traefik
subjects:
  - kind: ServiceAccount
    name: traefik
    namespace: kube-system
---
apiVersion: v1
kind: Service
metadata:
  name: traefik
  namespace: kube-system
  labels: { app.kubernetes.io/name: traefik }
spec:
  # Ingresses get the address of this Service.
  type: LoadBalancer
  # Traefik sees the addresses of clients. A Service of 0.4.0 or older keeps Cluster (docs/ingress.md).
  externalTrafficPolicy: Local
  ipFamilyPolicy: PreferDualStack
  selector: { app.kubernetes.io/name: traefik }
  ports:
    - { name: web, port: 80, targetPort: web }
    - { name: websecure, port: 443, targetPort: websecure }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: traefik
  namespace: kube-system
  labels: { app.kubernetes.io/name: traefik }
  # A second node brings a second pod, unless you have set the number (docs/add-ons.md).
  annotations: { wherry.io/redundant: 'true' }
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app.kubernetes.io/name: traefik }
  template:
    metadata:
      labels: { app.kubernetes.io/name: traefik }
    spec:
      priorityClassName: system-cluster-critical
      serviceAccountName: traefik
      nodeSelector: { kubernetes.io/os: linux }
      tolerations:
        # Other nodes take over soon after the node is lost.
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                labelSelector:
                  matchLabels: { app.kubernetes.io/name: traefik }
                matchLabelKeys: [pod-template-hash]
                topologyKey: kubernetes.io/hostname
      terminationGracePeriodSeconds: 60
      securityContext: { runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532 }
      containers:
        - name: traefik
          image: docker.io/traefik:v3.7.20
          args:
            - --entrypoints.web.address=:8000
            - --entrypoints.websecure.address=:8443
            - --entrypoints.websecure.http.tls=true
            # This time covers the whole body of a request. The default of a minute cuts slow uploads.
            - --entrypoints.web.transport.respondingtimeouts.readtimeout=1h
            - --entrypoints.websecure.transport.respondingtimeouts.readtimeout=1h
            - --entrypoints.traefik.address=:8080
            - --ping=true
            - --providers.kubernetesingress=true
            - --providers.kubernetesingress.ingressendpoint.publishedservice=kube-system/traefik
            - --providers.kubernetesingress.strictprefixmatching=true
            - --providers.kubernetescrd=true
            - --providers.kubernetescrd.crossprovidernamespaces=kube-system
            - --global.checknewversion=false
            - --global.sendanonymoususage=false
            - --log.level=INFO
            - --log.nocolor=true
          ports:
            - { name: web, containerPort: 8000, protocol: TCP }
            - { name: websecure, containerPort: 8443, protocol: TCP }
            - { name: ping, containerPort: 8080, protocol: TCP }
          # The other probes begin after this one has passed. It allows ten minutes, for hosts with little CPU.
          startupProbe:
            httpGet: { path: /ping, port: ping }
            periodSeconds: 1
            timeoutSeconds: 10
            failureThreshold: 600
          livenessProbe:
            httpGet: { path: /ping, port: ping }
            initialDelaySeconds: 10
            timeoutSeconds: 5
            failureThreshold: 5
          readinessProbe:
            httpGet: { path: /ping, port: ping }
            periodSeconds: 2
            # /ping answers before Traefik has loaded the Ingresses and their certificates, and no endpoint reports that.
            successThreshold: 3
            timeoutSeconds: 5
          lifecycle:
            preStop:
              # Traefik closes its ports at SIGTERM, so kube-proxy must first remove the pod from the Service on all nodes.
              sleep: { seconds: 5 }
          resources:
            requests: { cpu: 100m, memory: 60Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: traefik
  annotations: { ingressclass.kubernetes.io/is-default-class: 'true' }
spec:
  controller: traefik.io/ingress-controller
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wherry:aggregate-traefik-to-view
  labels: { rbac.authorization.k8s.io/aggregate-to-view: 'true' }
rules:
  - apiGroups: [traefik.io]
    resources:
      - ingressroutes
      - ingressroutetcps
      - ingressrouteudps
      - middlewares
      - middlewaretcps
      - serverstransports
      - serverstransporttcps
      - tlsoptions
      - tlsstores
      - traefikservices
    verbs: [get, list, watch]
---
# The other kinds can take a whole port, or change TLS for all sites.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wherry:aggregate-traefik-to-edit
  labels: { rbac.authorization.k8s.io/aggregate-to-edit: 'true' }
rules:
  - apiGroups: [traefik.io]
    resources: [ingressroutes, middlewares, traefikservices]
    verbs: [create, update, patch, delete, deletecollection]
---
# For Ingresses, Traefik's option crossProviderNamespaces would also refuse the Middlewares of the same namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wherry-traefik-annotations
spec:
  matchConstraints:
    resourceRules:
      - { apiGroups: [networking.k8s.io], apiVersions: [v1], resources: [ingresses], operations: [CREATE, UPDATE] }
      - { apiGroups: [''], apiVersions: [v1], resources: [services], operations: [CREATE, UPDATE] }
  variables:
    - name: isAdministrator
      expression: authorizer.group('traefik.io').resource('tlsstores').check('create').allowed()
    - name: changed
      expression: >-
        object.metadata.?annotations.orValue({}).filter(key, key.startsWith('traefik.ingress.kubernetes.io/') &&
        (oldObject == null || oldObject.metadata.?annotations[?key].orValue('') != object.metadata.annotations[key]))
    - name: foreign
      expression: >-
        variables.changed.filter(key, object.metadata.annotations[key].split(',').exists(name, name.contains('@') &&
        !(name.trim().startsWith(request.namespace + '-') && name.trim().matches('^[a-z0-9.-]+@kubernetescrd$'))))
  validations:
    - expression: size(variables.foreign) == 0 || variables.isAdministrator
      reason: Forbidden
      messageExpression: >-
        'the annotation ' + variables.foreign[0] + ' may only name objects of its namespace, as ' +
        request.namespace + '-NAME@kubernetescrd; other references need a cluster administrator'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wherry-traefik-annotations
spec:
  policyName: wherry-traefik-annotations
  validationActions: [Deny]
---
# This policy also applies to users who have all rights in their namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: wherry-traefik-kinds
spec:
  matchConstraints:
    resourceRules:
      - { apiGroups: [traefik.io], apiVersions: ['*'], resources: ['*'], operations: [CREATE, UPDATE] }
  matchConditions:
    - name: spec-changes
      expression: oldObject == null || object.spec != oldObject.spec
    - name: not-an-administrator
      expression: "!authorizer.group('traefik.io').resource('tlsstores').check('create').allowed()"
  validations:
    - expression: object.kind != 'TLSStore' && !(object.kind == 'TLSOption' && object.metadata.name == 'default')
      reason: Forbidden
      message: TLSStores and the TLSOption "default" apply to all namespaces, so they need a cluster administrator
    - expression: '!has(object.spec.forwardAuth) && !object.spec.?rateLimit.?redis.hasValue()'
      reason: Forbidden
      message: forwardAuth and rateLimit.redis connect Traefik to any address, so they need a cluster administrator
    # If a Secret contains a path in place of a key, Traefik uses that file of its pod.
    - expression: '!has(object.spec.certificatesSecrets) && !object.spec.?tls.?certificatesSecrets.hasValue()'
      reason: Forbidden
      message: certificatesSecrets can name files of Traefik's pod, so it needs a cluster administrator
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: wherry-traefik-kinds
spec:
  policyName: wherry-traefik-kinds
  validationActions: [Deny]
