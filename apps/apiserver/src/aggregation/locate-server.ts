import type { APIService, EndpointSlice, Service } from '@wherry/api';
import { readyEndpoints } from '../registry/services/endpoints.ts';

export interface ServiceReference {
  namespace: string;
  name: string;
  port: number;
}

export interface HostAndPort {
  /** An IP address or a host name. */
  address: string;
  port: number;
}

/**
 * The possible addresses of the server to which an APIService refers, or the reason why there are none, with upstream's
 * message.
 */
export type ServerLocation = { candidates: HostAndPort[] } | { reason: string; message: string };

/** Returns the Service to which an APIService refers; undefined if this apiserver serves the group-version. */
export function serviceReferenceOf({ spec }: APIService): ServiceReference | undefined {
  const { service } = spec;
  return service && { namespace: service.namespace ?? '', name: service.name ?? '', port: service.port ?? 443 };
}

export function locateServer(
  { namespace, name, port }: ServiceReference,
  service: Service | undefined,
  slices: readonly EndpointSlice[],
): ServerLocation {
  const where = `service/${name} in ${JSON.stringify(namespace)}`;
  if (service === undefined) return { reason: 'ServiceNotFound', message: `${where} is not present` };
  if (service.spec.type === 'ExternalName') return { candidates: [{ address: service.spec.externalName ?? '', port }] };
  const servicePort = service.spec.ports?.find((candidate) => candidate.port === port);
  if (servicePort === undefined)
    return { reason: 'ServicePortError', message: `${where} is not listening on port ${port}` };
  if (slices.length === 0) return { reason: 'EndpointsNotFound', message: `cannot find endpointslices for ${where}` };
  const portName = servicePort.name ?? '';
  const candidates = readyEndpoints(slices, portName);
  if (candidates.length > 0) return { candidates };
  const message = `endpointslices for ${where} have no addresses with port name ${JSON.stringify(portName)}`;
  return { reason: 'MissingEndpoints', message };
}
