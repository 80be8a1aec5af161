import {
  endpointSlices,
  endpoints,
  services,
  type EndpointSlice,
  type Endpoints,
  type Resource,
  type Service,
} from '@wherry/api';
import { applyDefaults } from '@wherry/api/defaults';
import { clone, deepEqual, isAlreadyExists, isConflict, isNotFound, type KubeObject } from '@wherry/apimachinery';
import { isLoopback } from '@wherry/basics';
import { apiserverUser } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import { findServed } from '../registry/registry.ts';
import { ipFamilyOf } from '../registry/services/ip-families.ts';
import { addressInRange, type IpRange } from '../registry/services/ip-range.ts';
import { createObject } from '../writes/create.ts';
import { deleteObject } from '../writes/delete.ts';
import { updateObject } from '../writes/update.ts';
import type { ApiserverAddress } from './live-apiservers.ts';

export interface KubernetesServiceOptions {
  /** The running apiservers, sorted by port. */
  apiservers: readonly ApiserverAddress[];
  /** The primary range. As in upstream, the Service has only its family. */
  serviceIps: IpRange;
}

const namespace = 'default';
const serviceName = 'kubernetes';
const port = { name: 'https', protocol: 'TCP' } as const;
const defaultPort = 6_443;
const ownSlice = /^kubernetes-\d{1,5}$/;

/** Creates and restores the Service default/kubernetes, its Endpoints and its EndpointSlices. */
export async function reconcileKubernetesService(
  registry: ServerRegistry,
  options: KubernetesServiceOptions,
  now: Date,
): Promise<void> {
  const { service, addresses, slices } = kubernetesServiceObjects(options);
  await ensure(registry, services as Resource, service, now, (found) => {
    const next = found as Service;
    // Without a running apiserver, the ports stay as they are.
    if (options.apiservers.length > 0) next.spec.ports = service.spec.ports;
    next.spec.type = 'ClusterIP';
    delete next.spec.selector;
  });
  if (slices.length === 0) return;
  await ensure(registry, endpoints as Resource, addresses, now, (found) => {
    (found as Endpoints).subsets = addresses.subsets;
  });
  await removeOtherSlices(registry, now, ({ addressType }) => addressType === options.serviceIps.family);
  for (const slice of slices) {
    await ensure(registry, endpointSlices as Resource, slice, now, (found) => {
      const next = found as EndpointSlice;
      next.endpoints = slice.endpoints;
      next.ports = slice.ports;
      next.metadata.labels = { ...next.metadata.labels, ...slice.metadata.labels };
    });
  }
  await removeOtherSlices(registry, now, ({ metadata }) =>
    slices.some((slice) => slice.metadata.name === metadata.name),
  );
}

/**
 * Returns the desired Service, Endpoints and EndpointSlices. The Service has the first IP address of the service range.
 * All endpoints of an EndpointSlice have the same ports, so there is one slice for each port of the apiservers.
 */
export function kubernetesServiceObjects({ apiservers, serviceIps }: KubernetesServiceOptions): {
  service: Service;
  addresses: Endpoints;
  slices: EndpointSlice[];
} {
  const clusterIP = addressInRange(serviceIps, 1);
  const component = { component: 'apiserver', provider: 'kubernetes' };
  // Pods cannot reach a loopback address, and it is not valid in endpoints.
  const reachable = apiservers.filter(({ ip }) => !isLoopback(ip) && ipFamilyOf(ip) === serviceIps.family);
  const byPort = [...Map.groupBy(reachable, (apiserver) => apiserver.port)];
  return {
    service: {
      kind: 'Service',
      apiVersion: 'v1',
      metadata: { name: serviceName, namespace: namespace, labels: component },
      spec: {
        type: 'ClusterIP',
        clusterIP,
        clusterIPs: [clusterIP],
        sessionAffinity: 'None',
        ports: [{ ...port, port: 443, targetPort: apiservers[0]?.port ?? defaultPort }],
      },
    },
    addresses: {
      kind: 'Endpoints',
      apiVersion: 'v1',
      // The apiserver maintains the EndpointSlices itself, so the Endpoints must not be mirrored.
      metadata: {
        name: serviceName,
        namespace: namespace,
        labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' },
      },
      subsets: byPort.map(([number, group]) => ({
        addresses: group.map(({ ip }) => ({ ip })),
        ports: [{ ...port, port: number }],
      })),
    },
    slices: byPort.map(([number, group], i) => ({
      kind: 'EndpointSlice',
      apiVersion: 'discovery.k8s.io/v1',
      metadata: {
        name: i === 0 ? serviceName : `${serviceName}-${number}`,
        namespace: namespace,
        labels: { 'kubernetes.io/service-name': serviceName },
      },
      addressType: serviceIps.family,
      endpoints: group.map(({ ip }) => ({ addresses: [ip], conditions: { ready: true } })),
      ports: [{ ...port, port: number }],
    })),
  };
}

/**
 * Deletes the EndpointSlices of apiservers that no longer exist, or those of a former primary family, because the
 * addressType of a slice cannot change.
 */
async function removeOtherSlices(
  registry: ServerRegistry,
  now: Date,
  isWanted: (slice: EndpointSlice) => boolean,
): Promise<void> {
  const { group, version, plural } = endpointSlices as Resource;
  const served = findServed(registry, group, version, plural)!;
  for (const { object } of served.cache.list(namespace)) {
    const { name, labels } = (object as EndpointSlice).metadata;
    const isOwn =
      (name === serviceName || ownSlice.test(name)) && labels?.['kubernetes.io/service-name'] === serviceName;
    if (!isOwn || isWanted(object as EndpointSlice)) continue;
    try {
      await deleteObject(registry, served, `${namespace}/${name}`, name, {}, { user: apiserverUser, now });
    } catch (error) {
      // Another apiserver has already deleted or changed the slice.
      if (!isConflict(error) && !isNotFound(error)) throw error;
    }
  }
}

async function ensure(
  registry: ServerRegistry,
  resource: Resource,
  wanted: KubeObject,
  now: Date,
  change: (object: KubeObject) => void,
): Promise<void> {
  const served = findServed(registry, resource.group, resource.version, resource.plural)!;
  const { name } = wanted.metadata;
  const key = `${namespace}/${name}`;
  const options = { user: apiserverUser, now, dryRun: false, subresource: '' };
  const settle = (found: KubeObject): KubeObject => {
    const object = clone(found);
    change(object);
    applyDefaults(resource, object);
    return object;
  };
  try {
    const present = served.cache.get(key)?.object;
    if (present === undefined) {
      applyDefaults(resource, wanted);
      await createObject(registry, served, wanted, namespace, options);
    } else if (!deepEqual(settle(present), present)) {
      await updateObject(registry, served, key, name, options, settle);
    }
  } catch (error) {
    // Another client changed the object at the same time. The next run checks it again.
    if (!isAlreadyExists(error) && !isConflict(error) && !isNotFound(error)) throw error;
  }
}
