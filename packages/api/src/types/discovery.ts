import {
  alwaysWritten,
  boolean,
  int32,
  list,
  map,
  object,
  ObjectMeta,
  optional,
  pointer,
  required,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import { AddressType, Protocol } from './enums.ts';
import { ObjectReference } from './core/references.ts';

export const EndpointConditions = object('io.k8s.api.discovery.v1.EndpointConditions', {
  ready: pointer(1, boolean, 'Whether the endpoint accepts new connections.'),
  serving: pointer(2, boolean, 'Whether the endpoint can serve requests, even if it is terminating.'),
  terminating: pointer(3, boolean, 'Whether the endpoint is terminating.'),
});
export type EndpointConditions = Static<typeof EndpointConditions>;

export const ForNode = object('io.k8s.api.discovery.v1.ForNode', {
  name: required(1, string, 'Name of the node.'),
});
export type ForNode = Static<typeof ForNode>;

export const ForZone = object('io.k8s.api.discovery.v1.ForZone', {
  name: required(1, string, 'Name of the zone.'),
});
export type ForZone = Static<typeof ForZone>;

export const EndpointHints = object('io.k8s.api.discovery.v1.EndpointHints', {
  forNodes: optional(2, list(ForNode, { listType: 'atomic' }), 'Nodes whose clients should use the endpoint.'),
  forZones: optional(1, list(ForZone, { listType: 'atomic' }), 'Zones whose clients should use the endpoint.'),
});
export type EndpointHints = Static<typeof EndpointHints>;

export const Endpoint = object('io.k8s.api.discovery.v1.Endpoint', {
  addresses: required(
    1,
    list(string, { listType: 'set' }),
    'IP addresses of the endpoint. Clients only use the first one.',
  ),
  conditions: alwaysWritten(
    2,
    EndpointConditions,
    'Current conditions of the endpoint: ready, serving and terminating.',
  ),
  deprecatedTopology: optional(5, map(string), 'Deprecated: topology information of the API version v1beta1.'),
  hints: optional(8, EndpointHints, 'Zones and nodes whose clients should use the endpoint.'),
  hostname: pointer(3, string, 'Hostname of the endpoint.'),
  nodeName: pointer(6, string, 'Name of the node that the endpoint is on.'),
  targetRef: optional(4, ObjectReference, 'Object that the endpoint represents, usually a pod.'),
  zone: pointer(7, string, 'Zone that the endpoint is in.'),
});
export type Endpoint = Static<typeof Endpoint>;

export const EndpointSlicePort = object(
  'io.k8s.api.discovery.v1.EndpointPort',
  {
    appProtocol: pointer(4, string, 'Application protocol of the port, such as kubernetes.io/h2c.'),
    name: pointer(1, string, 'Name of the port, which must be unique in the slice.'),
    port: pointer(3, int32, 'Port number of the endpoints.'),
    protocol: pointer(2, Protocol, 'Protocol of the port: TCP (the default), UDP or SCTP.'),
  },
  { mapType: 'atomic' },
);
export type EndpointSlicePort = Static<typeof EndpointSlicePort>;

export const EndpointSlice = object(
  'io.k8s.api.discovery.v1.EndpointSlice',
  {
    addressType: required(4, AddressType, 'Type of the addresses: IPv4, IPv6 or FQDN. It cannot be changed.'),
    apiVersion: optional(string, 'API group and version of this object.'),
    endpoints: optional(2, list(Endpoint, { listType: 'atomic' }), 'Endpoints in this slice, at most 1000.'),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    ports: optional(3, list(EndpointSlicePort, { listType: 'atomic' }), 'Ports of all endpoints in this slice.'),
  },
  { doc: 'A part of the endpoints of a Service.' },
);
export type EndpointSlice = Static<typeof EndpointSlice>;
