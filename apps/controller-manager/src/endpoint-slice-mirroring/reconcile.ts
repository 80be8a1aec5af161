import { semanticEqual, type ObjectMeta } from '@wherry/apimachinery';
import {
  endpoints as endpointsResource,
  type Endpoint,
  type EndpointAddress,
  type Endpoints,
  type EndpointSlice,
  type EndpointSlicePort,
  type Service,
} from '@wherry/api';
import { distributeEndpoints } from '../endpoint-slice/distribute.ts';
import { endpointPortsKey, type AddressType } from '../endpoint-slice/endpoint.ts';
import { managedByLabel } from '../endpoint-slice/reconcile.ts';
import { controllerRef } from '../ownership/controller-ref.ts';
import { serviceNameLabel } from '../runner/indexes.ts';
import type { CreateStep, Plan, PlannedEvent, UpdateStep } from '../runner/plan.ts';

export interface MirroringView {
  readonly service: Service | undefined;
  readonly endpoints: Endpoints | undefined;
  /** The EndpointSlices of the Service that this controller manages. */
  readonly slices: readonly EndpointSlice[];
  readonly maxPerSubset: number;
}

export const mirroringControllerName = 'endpointslicemirroring-controller.k8s.io';
const resource = 'endpointslices.discovery.k8s.io';
const skipMirror = 'endpointslice.kubernetes.io/skip-mirror';
/** Annotation of Endpoints that old versions used as a lock for leader election. */
const leader = 'control-plane.alpha.kubernetes.io/leader';
const lastChange = 'endpoints.kubernetes.io/last-change-trigger-time';
const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** Copies the Endpoints of a Service without selector to EndpointSlices, because kube-proxy only reads those. */
export function reconcileMirroredSlices({ service, endpoints, slices, maxPerSubset }: MirroringView): Plan {
  const rest = new Set(slices.filter(({ metadata }) => metadata.deletionTimestamp === undefined));
  if (endpoints === undefined || !isMirrored(endpoints, service)) return { delete: [...rest].map(removal) };
  const create: CreateStep[] = [];
  const update: UpdateStep[] = [];
  const { name, namespace } = endpoints.metadata;
  const mirrored = mirroredMetadata(endpoints);
  const byGroup = Map.groupBy(rest, (slice) => groupKey(slice.addressType, slice.ports));
  for (const [key, { addressType, ports, wanted }] of groupsOf(endpoints, maxPerSubset)) {
    const own = byGroup.get(key) ?? [];
    for (const { slice, endpoints: content, changed } of distributeEndpoints(own, wanted, maxPerSubset)) {
      if (content.length === 0) continue;
      const before = slice?.metadata ?? { generateName: `${name}-`, namespace };
      const metadata = { ...before, ...mirrored } as ObjectMeta;
      const object: EndpointSlice = { ...slice, metadata, addressType, ports, endpoints: [...content] };
      if (slice === undefined) create.push({ resource, object });
      else if (changed || !semanticEqual(metadata, before)) update.push({ resource, object });
      if (slice !== undefined) rest.delete(slice);
    }
  }
  const events = create.length + update.length > 0 ? tooMany(endpoints, maxPerSubset) : [];
  return { create, update, delete: [...rest].map(removal), events };
}

function isMirrored({ metadata }: Endpoints, service: Service | undefined): boolean {
  return (
    service !== undefined &&
    service.spec.selector === undefined &&
    metadata.deletionTimestamp === undefined &&
    metadata.labels?.[skipMirror] !== 'true' &&
    metadata.annotations?.[leader] === undefined
  );
}

function mirroredMetadata(endpoints: Endpoints): Partial<ObjectMeta> {
  const { name, labels, annotations } = endpoints.metadata;
  const { [lastChange]: _, [lastApplied]: __, ...others } = annotations ?? {};
  return {
    labels: { ...labels, [serviceNameLabel]: name, [managedByLabel]: mirroringControllerName },
    annotations: others,
    ownerReferences: [controllerRef(endpoints, endpointsResource)],
  };
}

interface Group {
  readonly addressType: AddressType;
  readonly ports: EndpointSlicePort[];
  readonly wanted: Endpoint[];
}

/** Groups addresses by IP family and ports, because an EndpointSlice has only one IP family and one list of ports. */
function groupsOf({ subsets = [] }: Endpoints, maxPerSubset: number): Map<string, Group> {
  const groups = new Map<string, Group>();
  for (const { addresses = [], notReadyAddresses = [], ports: given = [] } of subsets) {
    const ports = given.map(({ name = '', protocol = 'TCP', ...port }) => ({ ...port, name, protocol }));
    const all = [
      ...addresses.map((address) => endpointOf(address, true)),
      ...notReadyAddresses.map((address) => endpointOf(address, false)),
    ];
    const keys = { IPv4: groupKey('IPv4', ports), IPv6: groupKey('IPv6', ports) };
    for (const endpoint of all.slice(0, maxPerSubset)) {
      const addressType = endpoint.addresses[0]?.includes(':') === true ? 'IPv6' : 'IPv4';
      const key = keys[addressType];
      const group = groups.get(key) ?? { addressType, ports, wanted: [] };
      group.wanted.push(endpoint);
      groups.set(key, group);
    }
  }
  return groups;
}

function groupKey(addressType: string, ports: readonly EndpointSlicePort[] | undefined): string {
  return `${addressType} ${endpointPortsKey(ports)}`;
}

function endpointOf({ ip, ...rest }: EndpointAddress, ready: boolean): Endpoint {
  return { ...rest, addresses: [ip], conditions: { ready } };
}

function removal({ metadata: { namespace, name, uid } }: EndpointSlice) {
  return { resource, namespace, name, uid };
}

function tooMany(endpoints: Endpoints, max: number): PlannedEvent[] {
  let skipped = 0;
  for (const { addresses = [], notReadyAddresses = [] } of endpoints.subsets ?? []) {
    skipped += Math.max(0, addresses.length + notReadyAddresses.length - max);
  }
  if (skipped === 0) return [];
  const message = `A max of ${max} addresses can be mirrored to EndpointSlices per Endpoints subset. ${skipped} addresses were skipped`;
  return [{ about: endpoints, type: 'Warning', reason: 'TooManyAddressesToMirror', message }];
}
