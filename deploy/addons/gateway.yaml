# Gateway API, served by the Traefik of the add-on "ingress". "wherry addon enable gateway" installs the definitions
# first, and adds the arguments of Traefik's provider (apps/wherry/src/add-ons/manifest.ts).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: system:traefik-gateway
rules:
  # Listeners select namespaces by their labels. BackendTLSPolicies name ConfigMaps with certificate authorities.
  - apiGroups: ['']
    resources: [namespaces, configmaps]
    verbs: [list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses, gateways, httproutes, grpcroutes, tlsroutes, referencegrants, backendtlspolicies]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources:
      - gatewayclasses/status
      - gateways/status
      - httproutes/status
      - grpcroutes/status
      - tlsroutes/status
      - backendtlspolicies/status
    verbs: [update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: system:traefik-gateway
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:traefik-gateway
subjects:
  - kind: ServiceAccount
    name: traefik
    namespace: kube-system
---
# Users who may read or write the Ingresses of a namespace get the same rights for its routes.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wherry:aggregate-routes-to-view
  labels: { rbac.authorization.k8s.io/aggregate-to-view: 'true' }
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gateways, httproutes, grpcroutes, tlsroutes, referencegrants, backendtlspolicies]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: wherry:aggregate-routes-to-edit
  labels: { rbac.authorization.k8s.io/aggregate-to-edit: 'true' }
rules:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [httproutes, grpcroutes, tlsroutes]
    verbs: [create, update, patch, delete, deletecollection]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: traefik
spec:
  controllerName: traefik.io/gateway-controller
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: traefik
  namespace: kube-system
spec:
  gatewayClassName: traefik
  listeners:
    # A listener names the port of Traefik's pod. Clients use port 80 of the Service.
    - name: web
      protocol: HTTP
      port: 8000
      allowedRoutes:
        namespaces: { from: All }
