import {
  alwaysWritten,
  boolean,
  Condition,
  int32,
  intOrString,
  list,
  map,
  object,
  objectFields,
  optional,
  pointer,
  required,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import {
  IPFamily,
  IPFamilyPolicy,
  Protocol,
  ServiceAffinity,
  ServiceExternalTrafficPolicy,
  ServiceInternalTrafficPolicy,
  ServiceType,
} from '../enums.ts';
import { ObjectReference } from './references.ts';

export const ServicePort = object('io.k8s.api.core.v1.ServicePort', {
  appProtocol: pointer(6, string, 'Application protocol of the port, such as kubernetes.io/h2c.'),
  name: optional(1, string, 'Name of the port. Required if the Service has several ports.'),
  nodePort: optional(
    5,
    int32,
    'Port on every node, for Services of type NodePort and LoadBalancer. Assigned automatically if not set.',
  ),
  port: required(3, int32, 'Port number of the Service.'),
  protocol: optional(2, Protocol, 'Protocol of the port: TCP (the default), UDP or SCTP.'),
  targetPort: optional(4, intOrString, 'Number or name of the port in the pods. Defaults to the value of port.'),
});
export type ServicePort = Static<typeof ServicePort>;

export const ClientIPConfig = object('io.k8s.api.core.v1.ClientIPConfig', {
  timeoutSeconds: pointer(
    1,
    int32,
    'Time in seconds for which the connections of a client go to the same pod. Defaults to 10800 (three hours).',
  ),
});
export type ClientIPConfig = Static<typeof ClientIPConfig>;

export const SessionAffinityConfig = object('io.k8s.api.core.v1.SessionAffinityConfig', {
  clientIP: optional(1, ClientIPConfig, 'Settings for the session affinity ClientIP.'),
});
export type SessionAffinityConfig = Static<typeof SessionAffinityConfig>;

export const ServiceSpec = object('io.k8s.api.core.v1.ServiceSpec', {
  allocateLoadBalancerNodePorts: pointer(
    20,
    boolean,
    'Whether to assign node ports to a Service of type LoadBalancer. Defaults to true.',
  ),
  clusterIP: optional(
    3,
    string,
    'IP address of the Service in the cluster. Assigned automatically if not set. "None" creates a headless Service, which only has DNS records.',
  ),
  clusterIPs: optional(
    18,
    list(string, { listType: 'atomic' }),
    'IP addresses of the Service in the cluster, at most one for each IP family.',
  ),
  externalIPs: optional(
    5,
    list(string, { listType: 'atomic' }),
    'Additional IP addresses for which nodes accept traffic for this Service. You must route them to the nodes yourself.',
  ),
  externalName: optional(10, string, 'DNS name that a Service of type ExternalName is an alias of.'),
  externalTrafficPolicy: optional(
    11,
    ServiceExternalTrafficPolicy,
    'Where to send traffic from outside the cluster: Cluster (the default) for all endpoints, or Local for endpoints on the receiving node only, which preserves the IP address of the client.',
  ),
  healthCheckNodePort: optional(
    12,
    int32,
    'Port on every node at which load balancers can check whether the node has endpoints, for externalTrafficPolicy Local.',
  ),
  internalTrafficPolicy: pointer(
    22,
    ServiceInternalTrafficPolicy,
    'Where to send traffic from inside the cluster: Cluster (the default) for all endpoints, or Local for endpoints on the same node only.',
  ),
  ipFamilies: optional(19, list(IPFamily, { listType: 'atomic' }), 'IP families of the Service: IPv4, IPv6 or both.'),
  ipFamilyPolicy: pointer(
    17,
    IPFamilyPolicy,
    'Number of IP families: SingleStack (the default), PreferDualStack or RequireDualStack.',
  ),
  loadBalancerClass: pointer(
    21,
    string,
    'Load balancer implementation that handles this Service. Defaults to that of the cluster.',
  ),
  loadBalancerIP: optional(
    8,
    string,
    'Deprecated: requested IP address of the load balancer. Not all implementations support it.',
  ),
  loadBalancerSourceRanges: optional(
    9,
    list(string, { listType: 'atomic' }),
    'CIDR ranges of clients that may connect through the load balancer.',
  ),
  ports: optional(
    1,
    list(ServicePort, {
      listType: 'map',
      mapKeys: ['port', 'protocol'],
      mapKeyDefaults: { protocol: 'TCP' },
      patchStrategy: 'merge',
      patchMergeKey: 'port',
    }),
    'Ports of the Service.',
  ),
  publishNotReadyAddresses: optional(
    13,
    boolean,
    'Whether to include pods that are not ready in the endpoints and DNS records.',
  ),
  selector: optional(
    2,
    map(string, { mapType: 'atomic' }),
    'Labels of the pods that receive the traffic. Without a selector, you must manage the endpoints yourself.',
  ),
  sessionAffinity: optional(
    7,
    ServiceAffinity,
    'Whether the connections of a client go to the same pod: None (the default) or ClientIP.',
  ),
  sessionAffinityConfig: optional(14, SessionAffinityConfig, 'Settings for the session affinity.'),
  trafficDistribution: pointer(
    23,
    string,
    'Preference for endpoints that are close to the client, such as PreferSameZone or PreferSameNode.',
  ),
  type: optional(
    4,
    ServiceType,
    'How the Service is exposed: ClusterIP (the default), NodePort, LoadBalancer or ExternalName.',
  ),
});
export type ServiceSpec = Static<typeof ServiceSpec>;

export const PortStatus = object('io.k8s.api.core.v1.PortStatus', {
  error: pointer(3, string, 'Reason why the port does not work.'),
  port: required(1, int32, 'Port of the load balancer.'),
  protocol: required(2, Protocol, 'TCP, UDP or SCTP.'),
});
export type PortStatus = Static<typeof PortStatus>;

export const LoadBalancerIngress = object('io.k8s.api.core.v1.LoadBalancerIngress', {
  hostname: optional(2, string, 'Host name of the load balancer.'),
  ip: optional(1, string, 'IP address of the load balancer.'),
  ipMode: pointer(
    3,
    string,
    'VIP (packets arrive with the address of the load balancer) or Proxy (with the address of the node or pod).',
  ),
  ports: optional(4, list(PortStatus, { listType: 'atomic' }), 'State of each port.'),
});
export type LoadBalancerIngress = Static<typeof LoadBalancerIngress>;

export const LoadBalancerStatus = object('io.k8s.api.core.v1.LoadBalancerStatus', {
  ingress: optional(1, list(LoadBalancerIngress, { listType: 'atomic' }), 'Addresses of the load balancer.'),
});
export type LoadBalancerStatus = Static<typeof LoadBalancerStatus>;

export const ServiceStatus = object('io.k8s.api.core.v1.ServiceStatus', {
  conditions: optional(
    2,
    list(Condition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Conditions of the service.',
  ),
  loadBalancer: alwaysWritten(1, LoadBalancerStatus, 'Addresses of the load balancer.'),
});
export type ServiceStatus = Static<typeof ServiceStatus>;

export const Service = object(
  'io.k8s.api.core.v1.Service',
  {
    ...objectFields,
    spec: stored(2, ServiceSpec, 'Desired state of the Service.'),
    status: optional(3, ServiceStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'A stable IP address and DNS name for a set of pods.' },
);
export type Service = Static<typeof Service>;

export const EndpointAddress = object(
  'io.k8s.api.core.v1.EndpointAddress',
  {
    hostname: optional(3, string, 'Host name of the endpoint.'),
    ip: required(1, string, 'IP address of the endpoint.'),
    nodeName: pointer(4, string, 'Name of the node that the endpoint runs on.'),
    targetRef: optional(2, ObjectReference, 'The object behind the endpoint, normally a pod.'),
  },
  { mapType: 'atomic' },
);
export type EndpointAddress = Static<typeof EndpointAddress>;

export const EndpointPort = object(
  'io.k8s.api.core.v1.EndpointPort',
  {
    appProtocol: pointer(4, string, 'Application protocol of the port, such as kubernetes.io/h2c.'),
    name: optional(1, string, 'Name of the port, which must be unique in the slice.'),
    port: required(2, int32, 'Port number of the endpoints.'),
    protocol: optional(3, Protocol, 'Protocol of the port: TCP (the default), UDP or SCTP.'),
  },
  { mapType: 'atomic' },
);
export type EndpointPort = Static<typeof EndpointPort>;

export const EndpointSubset = object('io.k8s.api.core.v1.EndpointSubset', {
  addresses: optional(1, list(EndpointAddress, { listType: 'atomic' }), 'IP addresses of endpoints that are ready.'),
  notReadyAddresses: optional(
    2,
    list(EndpointAddress, { listType: 'atomic' }),
    'IP addresses of endpoints that are not ready.',
  ),
  ports: optional(3, list(EndpointPort, { listType: 'atomic' }), 'Ports of the endpoints.'),
});
export type EndpointSubset = Static<typeof EndpointSubset>;

export const Endpoints = object(
  'io.k8s.api.core.v1.Endpoints',
  {
    ...objectFields,
    subsets: optional(2, list(EndpointSubset, { listType: 'atomic' }), 'Groups of IP addresses with the same ports.'),
  },
  { doc: 'Deprecated: the IP addresses and ports of a Service. Use EndpointSlice.' },
);
export type Endpoints = Static<typeof Endpoints>;
