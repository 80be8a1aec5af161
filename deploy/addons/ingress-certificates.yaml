# The part of the add-on "ingress" that --acme-email adds (docs/https.md).
# The program creates the Secret ingress-certificates itself, so the Secret stays when the add-on is disabled.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ingress-certificates
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: system:ingress-certificates
rules:
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [list, watch]
  - apiGroups: [traefik.io]
    resources: [ingressroutes]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: system:ingress-certificates
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:ingress-certificates
subjects:
  - kind: ServiceAccount
    name: ingress-certificates
    namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ingress-certificates
  namespace: kube-system
rules:
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [ingress-certificates]
    verbs: [get, list, watch, create, patch]
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [acme-dns-credentials]
    verbs: [get, list, watch]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [ingress-certificates, ingress-hosts]
    verbs: [get, list, watch, update, patch]
  - apiGroups: ['']
    resources: [services]
    resourceNames: [traefik]
    verbs: [get]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [ingress-certificates]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ingress-certificates
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ingress-certificates
subjects:
  - kind: ServiceAccount
    name: ingress-certificates
    namespace: kube-system
---
# The program keeps copies of the certificates here, and an Ingress that gives them to Traefik.
apiVersion: v1
kind: Namespace
metadata:
  name: wherry-certificates
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ingress-certificates
  namespace: wherry-certificates
rules:
  - apiGroups: ['']
    resources: [secrets]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses]
    verbs: [create, patch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ingress-certificates
  namespace: wherry-certificates
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ingress-certificates
subjects:
  - kind: ServiceAccount
    name: ingress-certificates
    namespace: kube-system
---
# The pod that places an order makes itself the endpoint.
apiVersion: v1
kind: Service
metadata:
  name: ingress-certificates
  namespace: wherry-certificates
spec:
  clusterIP: None
  ports:
    - { name: challenges, port: 8000 }
---
# "wherry addon enable" writes the key "settings", and the program writes the others.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ingress-certificates
  namespace: kube-system
---
# The program lists the namespaces of each host here, for the policy below.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ingress-hosts
  namespace: kube-system
---
# Traefik has one certificate for a host. So an Ingress of another namespace would get that certificate with the requests.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: ingress-hosts
spec:
  paramKind: { apiVersion: v1, kind: ConfigMap }
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - { apiGroups: [networking.k8s.io], apiVersions: [v1], resources: [ingresses], operations: [CREATE, UPDATE], scope: '*' }
  matchConditions:
    - name: not-a-challenge
      expression: request.namespace != 'wherry-certificates'
    - name: not-a-challenge-of-cert-manager
      expression: >-
        !object.metadata.?labels[?'acme.cert-manager.io/http01-solver'].hasValue() ||
        object.spec.?rules.orValue([]).exists(rule,
        rule.?http.?paths.orValue([]).exists(path, !path.?path.orValue('').startsWith('/.well-known/acme-challenge/')))
    - name: served-by-traefik
      expression: >-
        object.spec.?ingressClassName.or(object.metadata.?annotations[?'kubernetes.io/ingress.class']).orValue('') in ['', 'traefik']
  variables:
    - name: users
      expression: params.?data.orValue({})
    - name: taken
      expression: >-
        object.spec.?rules.orValue([]).map(rule, rule.?host.orValue('').replace('*', '_'))
        .filter(host, host in variables.users && !(request.namespace in variables.users[host].split(',')))
  validations:
    - expression: >-
        variables.taken.all(host,
        object.metadata.?annotations[?'wherry.io/shared-host'].orValue('') == 'true' &&
        authorizer.group('networking.k8s.io').resource('ingresses').namespace(variables.users[host].split(',')[0]).check('create').allowed())
      reason: Forbidden
      messageExpression: >-
        'the host ' + variables.taken[0].replace('_', '*') + ' is in use in the namespace ' + variables.users[variables.taken[0]].split(',')[0] +
        '; a user who may create Ingresses there can share it, with the annotation wherry.io/shared-host=true on this Ingress'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: ingress-hosts
spec:
  policyName: ingress-hosts
  paramRef: { name: ingress-hosts, namespace: kube-system, parameterNotFoundAction: Allow }
  validationActions: [Deny]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ingress-certificates
  namespace: kube-system
  labels: { app.kubernetes.io/name: ingress-certificates }
spec:
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: ingress-certificates }
  template:
    metadata:
      labels: { app.kubernetes.io/name: ingress-certificates }
      annotations: { kubectl.kubernetes.io/default-container: ingress-certificates }
    spec:
      priorityClassName: system-cluster-critical
      serviceAccountName: ingress-certificates
      # Traefik would take the variables of the Service "traefik" for settings.
      enableServiceLinks: false
      # With the default, a search domain that has a wildcard record would answer for the name of the authority.
      dnsConfig:
        options: [{ name: ndots, value: '1' }]
      nodeSelector: { kubernetes.io/os: linux }
      tolerations:
        # Other nodes take over soon after the node is lost.
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      securityContext: { runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532 }
      initContainers:
        - name: copy-traefik
          image: docker.io/traefik:v3.7.20
          command: [cp, -f, /usr/local/bin/traefik, /programs/traefik]
          volumeMounts:
            - { name: programs, mountPath: /programs }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
      containers:
        - name: ingress-certificates
          # Each host builds all images. The program shares one, so that it costs little while it is not used.
          image: wherry/cloud-controller-manager:1
          imagePullPolicy: Never
          command: [node, /srv/cloud-controller-manager.mjs, ingress-certificates, '--advertise-address=$(POD_IP)']
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: { apiVersion: v1, fieldPath: status.podIP }
          ports:
            - { name: challenges, containerPort: 8000, protocol: TCP }
            - { name: health, containerPort: 8080, protocol: TCP }
          # The other probe begins after this one has passed. It allows ten minutes, for hosts with little CPU.
          startupProbe:
            httpGet: { path: /healthz, port: health }
            periodSeconds: 1
            timeoutSeconds: 10
            failureThreshold: 600
          livenessProbe:
            httpGet: { path: /healthz, port: health }
            periodSeconds: 60
            timeoutSeconds: 10
          resources:
            requests: { cpu: 10m, memory: 45Mi }
            limits: { memory: 400Mi }
          volumeMounts:
            - { name: programs, mountPath: /programs, readOnly: true }
            - { name: orders, mountPath: /tmp }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
      volumes:
        - { name: programs, emptyDir: {} }
        # The files of an order contain private keys.
        - { name: orders, emptyDir: { medium: Memory, sizeLimit: 64Mi } }
