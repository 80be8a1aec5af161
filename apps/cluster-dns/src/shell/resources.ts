// These descriptions have no schemas, because the schemas of all kinds would only take memory.

import type { ConfigMap, EndpointSlice, Namespace, Node, Pod, Service } from '@wherry/api';
import { customResource } from '@wherry/client';

const core = { group: '', version: 'v1' };

export const configMaps = customResource<ConfigMap>({ ...core, kind: 'ConfigMap', plural: 'configmaps' });
export const namespaces = customResource<Namespace>({
  ...core,
  kind: 'Namespace',
  plural: 'namespaces',
  namespaced: false,
});
export const nodes = customResource<Node>({ ...core, kind: 'Node', plural: 'nodes', namespaced: false });
export const pods = customResource<Pod>({ ...core, kind: 'Pod', plural: 'pods' });
export const services = customResource<Service>({ ...core, kind: 'Service', plural: 'services' });
export const endpointSlices = customResource<EndpointSlice>({
  group: 'discovery.k8s.io',
  version: 'v1',
  kind: 'EndpointSlice',
  plural: 'endpointslices',
});
