import type { EndpointSlice, Ingress, Service } from '@wherry/api';
import { byName, itemOf, type ApplicationObjects, type Item } from './objects.ts';

export interface EndpointItem {
  readonly address: string;
  /** ID of the pod. Undefined for an endpoint that was written by hand. */
  readonly pod: string | undefined;
  readonly isReady: boolean;
}

export interface ServiceItem extends Item {
  /** Undefined if an Ingress names the Service, but it does not exist or may not be read. */
  readonly object: Service | undefined;
  /** Undefined if the user may not list EndpointSlices. */
  readonly slices: readonly EndpointSlice[] | undefined;
  /** Such as "10.96.0.7:80". */
  readonly address: string;
  readonly endpoints: readonly EndpointItem[];
  /** Such as "2/3 endpoints ready". */
  readonly summary: string;
  readonly isBroken: boolean;
}

export interface IngressRoute {
  readonly host: string;
  readonly path: string;
  readonly service: Item;
  /** Set if the Service does not exist, or lacks the port. */
  readonly problem: string | undefined;
}

export interface IngressItem extends Item {
  readonly routes: readonly IngressRoute[];
}

type Backend = NonNullable<NonNullable<Ingress['spec']>['defaultBackend']>;

/** Returns the Ingresses and the Services, including the Services that only an Ingress names. */
export function findServices(objects: ApplicationObjects): { services: ServiceItem[]; ingresses: IngressItem[] } {
  const slices = Map.groupBy(objects.slices ?? [], ({ metadata: { namespace, labels } }) => {
    return itemOf('Service', { namespace, name: labels?.['kubernetes.io/service-name'] ?? '' }).id;
  });
  const services = new Map<string, ServiceItem>();
  for (const service of objects.services ?? []) {
    const { id } = itemOf('Service', service.metadata);
    services.set(id, serviceItemOf(service, objects.slices && (slices.get(id) ?? [])));
  }
  const known = objects.services && services;
  const ingresses = (objects.ingresses ?? []).map((ingress) => ingressItemOf(ingress, known));
  for (const { service, problem } of ingresses.flatMap(({ routes }) => routes)) {
    if (services.has(service.id)) continue;
    const isBroken = problem !== undefined;
    const summary = isBroken ? 'Does not exist' : '';
    services.set(service.id, {
      ...service,
      object: undefined,
      slices: [],
      address: '',
      endpoints: [],
      summary,
      isBroken,
    });
  }
  return { services: [...services.values()].sort(byName), ingresses: ingresses.sort(byName) };
}

function serviceItemOf(object: Service, slices: readonly EndpointSlice[] | undefined): ServiceItem {
  const endpoints = endpointsOf(slices ?? []);
  const common = { ...itemOf('Service', object.metadata), object, slices, endpoints };
  const address = describeAddress(object);
  if (slices === undefined || object.spec.type === 'ExternalName')
    return { ...common, address, summary: '', isBroken: false };
  const ready = endpoints.filter(({ isReady }) => isReady).length;
  const summary = endpoints.length === 0 ? 'No endpoints' : `${ready}/${endpoints.length} endpoints ready`;
  return { ...common, address, summary, isBroken: ready === 0 };
}

/** A pod is one endpoint, also if it is in the slices of two families. */
function endpointsOf(slices: readonly EndpointSlice[]): EndpointItem[] {
  const found = new Map<string, EndpointItem>();
  for (const { metadata, endpoints } of slices) {
    for (const { addresses, conditions, targetRef } of endpoints ?? []) {
      const target = { namespace: targetRef?.namespace ?? metadata.namespace, name: targetRef?.name ?? '' };
      const pod = targetRef?.kind === 'Pod' ? itemOf('Pod', target).id : undefined;
      const address = addresses[0] ?? '';
      if (found.get(pod ?? address)?.isReady) continue;
      found.set(pod ?? address, { address, pod, isReady: conditions?.ready ?? true });
    }
  }
  return [...found.values()];
}

function describeAddress({ spec }: Service): string {
  if (spec.type === 'ExternalName') return `alias of ${spec.externalName}`;
  if (spec.clusterIP === 'None') return 'headless';
  const ports = (spec.ports ?? []).map(({ port }) => port).join(', ');
  return spec.clusterIP?.includes(':') ? `[${spec.clusterIP}]:${ports}` : `${spec.clusterIP}:${ports}`;
}

function ingressItemOf(ingress: Ingress, services: ReadonlyMap<string, ServiceItem> | undefined): IngressItem {
  const { metadata, spec } = ingress;
  const routes: IngressRoute[] = [];
  const add = (host: string, path: string, { service: target }: Backend = {}): void => {
    if (target === undefined) return;
    const service = itemOf('Service', { namespace: metadata.namespace, name: target.name });
    routes.push({ host, path, service, problem: services && findProblem(target, services.get(service.id)?.object) });
  };
  for (const { host = 'any host', http } of spec?.rules ?? []) {
    for (const { path = '/', backend } of http?.paths ?? []) add(host, path, backend);
  }
  add('other requests', '', spec?.defaultBackend);
  return { ...itemOf('Ingress', metadata), routes };
}

function findProblem({ port }: NonNullable<Backend['service']>, service: Service | undefined): string | undefined {
  if (service === undefined) return 'no such Service';
  if (service.spec.type === 'ExternalName') return undefined;
  const hasPort = service.spec.ports?.some((one) => (port?.name ? one.name === port.name : one.port === port?.number));
  return hasPort ? undefined : `no port ${port?.name || port?.number}`;
}
