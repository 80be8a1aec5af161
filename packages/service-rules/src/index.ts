export { cacheByObject } from './model/cache-by-object.ts';
export type { ApiEndpoint, ProxyConfig } from './model/config.ts';
export { endpointText, type ProxyEndpoint } from './model/endpoints.ts';
export { addressesIn, addressIn, cidrsIn, familyName, type IpFamily } from './model/family.ts';
export { createModelBuilder, type ModelBuilder, type ModelContext, type ProxyModel } from './model/model.ts';
export {
  serviceModel,
  type ServiceModel,
  type ServicePort,
  type ServiceView,
  type SharedPort,
  type UdpServicePort,
} from './model/service-model.ts';
export { clusterIPOf, poolAddressesOf, proxiedPorts, type PortProtocol } from './model/service-ports.ts';
