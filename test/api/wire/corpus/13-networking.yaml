# Ingresses and their classes.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: minimal
  annotations: {nginx.ingress.kubernetes.io/rewrite-target: /}
spec:
  ingressClassName: corpus-nginx
  rules:
    - http:
        paths:
          - path: /testpath
            pathType: Prefix
            backend: {service: {name: test, port: {number: 80}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: default-backend}
spec:
  defaultBackend: {service: {name: test, port: {name: http}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: fanout}
spec:
  rules:
    - host: foo.bar.com
      http:
        paths:
          - {path: /foo, pathType: Exact, backend: {service: {name: service1, port: {number: 4200}}}}
          - {path: /bar, pathType: ImplementationSpecific, backend: {service: {name: service2, port: {number: 8080}}}}
    - host: '*.foo.com'
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: service3, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: secured}
spec:
  tls:
    - {hosts: [https-example.foo.com], secretName: testsecret-tls}
  rules:
    - host: https-example.foo.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: service1, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: bucket}
spec:
  rules:
    - http:
        paths:
          - path: /icons
            pathType: ImplementationSpecific
            backend: {resource: {apiGroup: k8s.example.com, kind: StorageBucket, name: icon-assets}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: corpus-nginx}
spec:
  controller: example.com/ingress-controller
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: corpus-external}
spec:
  controller: example.com/ingress-controller
  parameters: {apiGroup: k8s.example.com, kind: ClusterIngressParameter, name: external-config, scope: Cluster}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: {name: corpus-more-addresses}
spec:
  cidrs: [10.97.0.0/24]
