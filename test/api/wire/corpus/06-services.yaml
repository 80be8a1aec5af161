# Services.
apiVersion: v1
kind: Service
metadata: {name: plain}
spec:
  selector: {app.kubernetes.io/name: MyApp}
  ports:
    - protocol: TCP
      port: 80
      targetPort: 9376
---
apiVersion: v1
kind: Service
metadata: {name: several-ports}
spec:
  selector: {app: MyApp}
  ports:
    - {name: http, protocol: TCP, port: 80, targetPort: http-web-svc, appProtocol: kubernetes.io/h2c}
    - {name: https, protocol: TCP, port: 443, targetPort: 9377}
    - {name: dns, protocol: UDP, port: 53}
    - {name: sctp, protocol: SCTP, port: 132}
---
apiVersion: v1
kind: Service
metadata: {name: headless}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: MyApp}
  ports: [{port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: without-selector}
spec:
  ports: [{name: http, protocol: TCP, port: 80, targetPort: 9376}]
---
apiVersion: v1
kind: Service
metadata: {name: by-node-port}
spec:
  type: NodePort
  externalTrafficPolicy: Local
  selector: {app: MyApp}
  ports:
    - {port: 80, targetPort: 80, nodePort: 30007}
---
apiVersion: v1
kind: Service
metadata: {name: balanced}
spec:
  type: LoadBalancer
  loadBalancerClass: example.com/internal
  loadBalancerSourceRanges: [10.0.0.0/8, 130.211.204.1/32]
  allocateLoadBalancerNodePorts: false
  externalTrafficPolicy: Cluster
  internalTrafficPolicy: Local
  sessionAffinity: ClientIP
  sessionAffinityConfig:
    clientIP: {timeoutSeconds: 600}
  trafficDistribution: PreferSameZone
  selector: {app: MyApp}
  ports: [{port: 80}]
---
apiVersion: v1
kind: Service
metadata: {name: elsewhere}
spec:
  type: ExternalName
  externalName: my.database.example.com
---
apiVersion: v1
kind: Service
metadata: {name: external-ips}
spec:
  selector: {app: MyApp}
  externalIPs: [198.51.100.32]
  ipFamilyPolicy: PreferDualStack
  ports: [{name: http, port: 80}]
---
apiVersion: v1
kind: Endpoints
metadata: {name: without-selector}
subsets:
  - addresses: [{ip: 192.0.2.42}]
    notReadyAddresses: [{ip: 192.0.2.43, hostname: slow}]
    ports: [{name: http, port: 9376, protocol: TCP}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: without-selector-1
  labels:
    kubernetes.io/service-name: without-selector
    endpointslice.kubernetes.io/managed-by: staff
addressType: IPv4
ports:
  - {name: http, appProtocol: http, protocol: TCP, port: 9376}
endpoints:
  - addresses: [10.4.5.6]
    conditions: {ready: true, serving: true, terminating: false}
    hints: {forZones: [{name: zone-a}]}
    zone: zone-a
  - addresses: [10.1.2.3]
    hostname: pod-1
    nodeName: node-1
