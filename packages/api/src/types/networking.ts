import {
  alwaysWritten,
  Condition,
  int32,
  intOrString,
  LabelSelector,
  list,
  object,
  objectFields,
  optional,
  pointer,
  required,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import { PathType, PolicyType, Protocol } from './enums.ts';
import { TypedLocalObjectReference } from './core/references.ts';
import { inlineMessage } from './numbering.ts';

export const ServiceBackendPort = object(
  'io.k8s.api.networking.v1.ServiceBackendPort',
  {
    name: optional(1, string, 'Name of the port. Cannot be used together with number.'),
    number: optional(2, int32, 'Number of the port. Cannot be used together with name.'),
  },
  { mapType: 'atomic' },
);
export type ServiceBackendPort = Static<typeof ServiceBackendPort>;

export const IngressServiceBackend = object('io.k8s.api.networking.v1.IngressServiceBackend', {
  name: required(1, string, 'Name of the Service, which must be in the same namespace.'),
  port: alwaysWritten(2, ServiceBackendPort, 'Port of the Service.'),
});
export type IngressServiceBackend = Static<typeof IngressServiceBackend>;

export const IngressBackend = object('io.k8s.api.networking.v1.IngressBackend', {
  resource: optional(
    3,
    TypedLocalObjectReference,
    'Object in the same namespace to send requests to. Cannot be used together with service.',
  ),
  service: optional(4, IngressServiceBackend, 'Service to send requests to.'),
});
export type IngressBackend = Static<typeof IngressBackend>;

export const HTTPIngressPath = object('io.k8s.api.networking.v1.HTTPIngressPath', {
  backend: required(2, IngressBackend, 'Backend that requests with this path are sent to.'),
  path: optional(1, string, 'Path to compare with the path of a request. Must begin with a slash.'),
  pathType: required(
    3,
    PathType,
    'How to compare the path: Exact, Prefix (by path elements) or ImplementationSpecific.',
  ),
});
export type HTTPIngressPath = Static<typeof HTTPIngressPath>;

export const HTTPIngressRuleValue = object('io.k8s.api.networking.v1.HTTPIngressRuleValue', {
  paths: required(1, list(HTTPIngressPath, { listType: 'atomic' }), 'Paths, and the backends for them.'),
});
export type HTTPIngressRuleValue = Static<typeof HTTPIngressRuleValue>;

const inIngressRuleValue = inlineMessage(2, 'IngressRuleValue');

export const IngressRule = object('io.k8s.api.networking.v1.IngressRule', {
  host: optional(
    1,
    string,
    'Host name that the rule applies to. It can begin with "*." for any single label. If empty, the rule applies to all hosts.',
  ),
  http: optional(inIngressRuleValue(1), HTTPIngressRuleValue, 'Backends for the paths of the host.'),
});
export type IngressRule = Static<typeof IngressRule>;

export const IngressTLS = object('io.k8s.api.networking.v1.IngressTLS', {
  hosts: optional(1, list(string, { listType: 'atomic' }), 'Host names in the certificate.'),
  secretName: optional(2, string, 'Name of the Secret with the certificate and its private key.'),
});
export type IngressTLS = Static<typeof IngressTLS>;

export const IngressSpec = object('io.k8s.api.networking.v1.IngressSpec', {
  defaultBackend: optional(1, IngressBackend, 'Backend for requests that do not match any rule.'),
  ingressClassName: pointer(4, string, 'Name of the IngressClass, which selects the controller for this Ingress.'),
  rules: optional(
    3,
    list(IngressRule, { listType: 'atomic' }),
    'Rules for sending requests to backends, by host and path.',
  ),
  tls: optional(2, list(IngressTLS, { listType: 'atomic' }), 'Certificates for serving HTTPS.'),
});
export type IngressSpec = Static<typeof IngressSpec>;

export const IngressPortStatus = object('io.k8s.api.networking.v1.IngressPortStatus', {
  error: pointer(3, string, 'Reason why the port does not work.'),
  port: required(1, int32, 'Port number of the load balancer.'),
  protocol: required(2, Protocol, 'Protocol of the port: TCP, UDP or SCTP.'),
});
export type IngressPortStatus = Static<typeof IngressPortStatus>;

export const IngressLoadBalancerIngress = object('io.k8s.api.networking.v1.IngressLoadBalancerIngress', {
  hostname: optional(2, string, 'Host name of the load balancer.'),
  ip: optional(1, string, 'IP address of the load balancer.'),
  ports: optional(4, list(IngressPortStatus, { listType: 'atomic' }), 'Ports of the load balancer.'),
});
export type IngressLoadBalancerIngress = Static<typeof IngressLoadBalancerIngress>;

export const IngressLoadBalancerStatus = object('io.k8s.api.networking.v1.IngressLoadBalancerStatus', {
  ingress: optional(
    1,
    list(IngressLoadBalancerIngress, { listType: 'atomic' }),
    'Addresses at which the load balancer can be reached.',
  ),
});
export type IngressLoadBalancerStatus = Static<typeof IngressLoadBalancerStatus>;

export const IngressStatus = object('io.k8s.api.networking.v1.IngressStatus', {
  loadBalancer: alwaysWritten(1, IngressLoadBalancerStatus, 'Current state of the load balancer.'),
});
export type IngressStatus = Static<typeof IngressStatus>;

export const Ingress = object(
  'io.k8s.api.networking.v1.Ingress',
  {
    ...objectFields,
    spec: stored(2, IngressSpec, 'Desired state of the object.'),
    status: optional(3, IngressStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Rules for sending HTTP requests from outside the cluster to Services.' },
);
export type Ingress = Static<typeof Ingress>;

export const IngressClassParametersReference = object('io.k8s.api.networking.v1.IngressClassParametersReference', {
  apiGroup: pointer(1, string, 'API group of the object. Defaults to the core group.'),
  kind: required(2, string, 'Kind of the object.'),
  name: required(3, string, 'Name of the object.'),
  namespace: pointer(5, string, 'Namespace of the object. Required for the scope Namespace.'),
  scope: pointer(4, string, 'Scope of the object: Cluster (the default) or Namespace.'),
});
export type IngressClassParametersReference = Static<typeof IngressClassParametersReference>;

export const IngressClassSpec = object('io.k8s.api.networking.v1.IngressClassSpec', {
  controller: optional(
    1,
    string,
    'Name of the controller that handles Ingresses of this class, such as example.com/ingress-controller. It cannot be changed.',
  ),
  parameters: optional(2, IngressClassParametersReference, 'Object with additional configuration for the controller.'),
});
export type IngressClassSpec = Static<typeof IngressClassSpec>;

export const IngressClass = object(
  'io.k8s.api.networking.v1.IngressClass',
  {
    ...objectFields,
    spec: stored(2, IngressClassSpec, 'Desired state of the object.'),
  },
  { doc: 'A class of Ingresses, which one controller handles.' },
);
export type IngressClass = Static<typeof IngressClass>;

export const NetworkPolicyPort = object('io.k8s.api.networking.v1.NetworkPolicyPort', {
  endPort: pointer(3, int32, 'Last port of a range that begins with port.'),
  port: pointer(2, intOrString, 'Number or name of the port. If not set, all ports match.'),
  protocol: pointer(1, Protocol, 'Protocol of the port: TCP (the default), UDP or SCTP.'),
});
export type NetworkPolicyPort = Static<typeof NetworkPolicyPort>;

export const IPBlock = object('io.k8s.api.networking.v1.IPBlock', {
  cidr: required(1, string, 'CIDR range of the IP addresses.'),
  except: optional(2, list(string, { listType: 'atomic' }), 'CIDR ranges in cidr that do not match.'),
});
export type IPBlock = Static<typeof IPBlock>;

export const NetworkPolicyPeer = object('io.k8s.api.networking.v1.NetworkPolicyPeer', {
  ipBlock: optional(3, IPBlock, 'Range of IP addresses. Cannot be used together with the selectors.'),
  namespaceSelector: optional(
    2,
    LabelSelector,
    'Selects namespaces by their labels. Without podSelector, all their pods match.',
  ),
  podSelector: optional(
    1,
    LabelSelector,
    'Selects pods by their labels, in the selected namespaces or in the namespace of the policy.',
  ),
});
export type NetworkPolicyPeer = Static<typeof NetworkPolicyPeer>;

export const NetworkPolicyEgressRule = object('io.k8s.api.networking.v1.NetworkPolicyEgressRule', {
  ports: optional(
    1,
    list(NetworkPolicyPort, { listType: 'atomic' }),
    'Destination ports. If empty, all ports are allowed.',
  ),
  to: optional(
    2,
    list(NetworkPolicyPeer, { listType: 'atomic' }),
    'Destinations. If empty, all destinations are allowed.',
  ),
});
export type NetworkPolicyEgressRule = Static<typeof NetworkPolicyEgressRule>;

export const NetworkPolicyIngressRule = object('io.k8s.api.networking.v1.NetworkPolicyIngressRule', {
  from: optional(2, list(NetworkPolicyPeer, { listType: 'atomic' }), 'Sources. If empty, all sources are allowed.'),
  ports: optional(
    1,
    list(NetworkPolicyPort, { listType: 'atomic' }),
    'Ports of the selected pods. If empty, all ports are allowed.',
  ),
});
export type NetworkPolicyIngressRule = Static<typeof NetworkPolicyIngressRule>;

export const NetworkPolicySpec = object('io.k8s.api.networking.v1.NetworkPolicySpec', {
  egress: optional(
    3,
    list(NetworkPolicyEgressRule, { listType: 'atomic' }),
    'Rules for outgoing traffic that is allowed.',
  ),
  ingress: optional(
    2,
    list(NetworkPolicyIngressRule, { listType: 'atomic' }),
    'Rules for incoming traffic that is allowed.',
  ),
  podSelector: alwaysWritten(
    1,
    LabelSelector,
    'Selects the pods that the policy applies to. If empty, it applies to all pods in the namespace.',
  ),
  policyTypes: optional(
    4,
    list(PolicyType, { listType: 'atomic' }),
    'Directions that the policy restricts: Ingress, Egress or both.',
  ),
});
export type NetworkPolicySpec = Static<typeof NetworkPolicySpec>;

export const NetworkPolicy = object(
  'io.k8s.api.networking.v1.NetworkPolicy',
  {
    ...objectFields,
    spec: stored(2, NetworkPolicySpec, 'Desired state of the object.'),
  },
  {
    doc: 'Restricts the network traffic of pods. Traffic that no policy allows is blocked for the pods that a policy selects.',
  },
);
export type NetworkPolicy = Static<typeof NetworkPolicy>;

export const ParentReference = object('io.k8s.api.networking.v1.ParentReference', {
  group: optional(1, string, 'API group of the object. Empty for the core group.'),
  name: required(4, string, 'Name of the object.'),
  namespace: optional(3, string, 'Namespace of the object.'),
  resource: required(2, string, 'Resource of the object, such as services.'),
});
export type ParentReference = Static<typeof ParentReference>;

export const IPAddressSpec = object('io.k8s.api.networking.v1.IPAddressSpec', {
  parentRef: required(1, ParentReference, 'Object that uses the IP address. It cannot be changed.'),
});
export type IPAddressSpec = Static<typeof IPAddressSpec>;

export const IPAddress = object(
  'io.k8s.api.networking.v1.IPAddress',
  {
    ...objectFields,
    spec: required(2, IPAddressSpec, 'Desired state of the object.'),
  },
  { doc: 'An IP address that is in use. The name of the object is the address.' },
);
export type IPAddress = Static<typeof IPAddress>;

export const ServiceCIDRSpec = object('io.k8s.api.networking.v1.ServiceCIDRSpec', {
  cidrs: optional(1, list(string, { listType: 'atomic' }), 'CIDR ranges, at most one for each IP family.'),
});
export type ServiceCIDRSpec = Static<typeof ServiceCIDRSpec>;

export const ServiceCIDRStatus = object('io.k8s.api.networking.v1.ServiceCIDRStatus', {
  conditions: optional(
    1,
    list(Condition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions, such as Ready.',
  ),
});
export type ServiceCIDRStatus = Static<typeof ServiceCIDRStatus>;

export const ServiceCIDR = object(
  'io.k8s.api.networking.v1.ServiceCIDR',
  {
    ...objectFields,
    spec: stored(2, ServiceCIDRSpec, 'Desired state of the object.'),
    status: optional(3, ServiceCIDRStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'A CIDR range from which Services get their cluster IPs.' },
);
export type ServiceCIDR = Static<typeof ServiceCIDR>;
