import {
  isPodReady,
  type EndpointAddress,
  type EndpointPort,
  type EndpointSubset,
  type Pod,
  type Service,
} from '@wherry/api';
import { ascending } from '@wherry/basics/compare';
import { endpointHostname, canBeEndpoint, groupByTargetPorts, needsEndpoints } from './endpoint-pods.ts';

interface Entry {
  readonly address: EndpointAddress;
  readonly ready: boolean;
}

/**
 * Groups the addresses and ports of pods to subsets. Ports with the same addresses share a subset, as in upstream's
 * RepackSubsets.
 */
export function endpointSubsets(service: Service, pods: readonly Pod[]): EndpointSubset[] {
  if (!needsEndpoints(service)) return [];
  const tolerant = service.spec.publishNotReadyAddresses === true;
  const serving = pods.filter((pod) => canBeEndpoint(pod, tolerant) && addressOf(service, pod) !== undefined);
  const groups = groupByTargetPorts(service, serving);
  const subsetOf = (members: readonly Pod[], ports: EndpointPort[]): EndpointSubset => {
    const entries = members
      .map(
        (pod): Entry => ({ address: addressOf(service, pod) as EndpointAddress, ready: tolerant || isPodReady(pod) }),
      )
      .toSorted((a, b) => ascending(addressKey(a), addressKey(b)));
    const addresses = (ready: boolean) =>
      entries.filter((entry) => entry.ready === ready).map(({ address }) => address);
    return subset(
      addresses(true),
      addresses(false),
      ports.toSorted((a, b) => ascending(portKey(a), portKey(b))),
    );
  };
  if ((service.spec.ports ?? []).length === 0) return serving.length === 0 ? [] : [subsetOf(serving, [])];
  const uses = groups.flatMap(({ ports }, group) => ports.map((port) => ({ port, group })));
  const shared = [...Map.groupBy(uses, ({ port }) => JSON.stringify(port)).values()];
  return [...Map.groupBy(shared, (users) => users.map(({ group }) => group).join()).values()]
    .map((same) =>
      subsetOf(
        (same[0] ?? []).flatMap(({ group }) => groups[group]?.pods ?? []),
        same.flatMap(([first]) => first?.port ?? []),
      ),
    )
    .map((one) => ({ one, order: JSON.stringify(one.ports) }))
    .toSorted((a, b) => ascending(a.order, b.order))
    .map(({ one }) => one);
}

/** Limits the number of addresses. Omits addresses that are not ready first. `over` is true if any were omitted. */
export function truncateSubsets(
  subsets: readonly EndpointSubset[],
  limit: number,
): { subsets: EndpointSubset[]; over: boolean } {
  const total = subsets.reduce(
    (sum, { addresses, notReadyAddresses }) => sum + count(addresses) + count(notReadyAddresses),
    0,
  );
  if (total <= limit) return { subsets: [...subsets], over: false };
  const ready = subsets.reduce((sum, subset) => sum + count(subset.addresses), 0);
  let readyLeft = Math.min(ready, limit);
  let notReadyLeft = limit - readyLeft;
  const kept: EndpointSubset[] = [];
  for (const { addresses = [], notReadyAddresses = [], ports } of subsets) {
    const some = addresses.slice(0, readyLeft);
    const others = notReadyAddresses.slice(0, notReadyLeft);
    readyLeft -= some.length;
    notReadyLeft -= others.length;
    if (some.length + others.length > 0) kept.push(subset(some, others, ports));
  }
  return { subsets: kept, over: true };
}

function count(addresses: readonly EndpointAddress[] | undefined): number {
  return addresses?.length ?? 0;
}

/** Returns the address of a pod in the first IP family of the Service. An Endpoints object has only this family. */
function addressOf(service: Service, pod: Pod): EndpointAddress | undefined {
  const wantsV6 = service.spec.ipFamilies?.[0] === 'IPv6';
  const ips = pod.status?.podIPs?.map(({ ip }) => ip) ?? [pod.status?.podIP ?? ''];
  const ip = ips.find((one) => one.includes(':') === wantsV6);
  if (ip === undefined || ip === '') return undefined;
  const { namespace, name, uid } = pod.metadata;
  return {
    ip,
    hostname: endpointHostname(pod, service),
    nodeName: pod.spec.nodeName,
    targetRef: { kind: 'Pod', namespace, name, uid },
  };
}

function subset(
  addresses: EndpointAddress[],
  notReadyAddresses: EndpointAddress[],
  ports: EndpointPort[] | undefined,
): EndpointSubset {
  return {
    addresses: addresses.length === 0 ? undefined : addresses,
    notReadyAddresses: notReadyAddresses.length === 0 ? undefined : notReadyAddresses,
    ports: ports === undefined || ports.length === 0 ? undefined : ports,
  };
}

function addressKey({ address, ready }: Entry): string {
  return `${address.ip} ${address.targetRef?.uid ?? ''} ${ready ? '+' : '-'}`;
}
function portKey({ name = '', port, protocol = '' }: EndpointPort): string {
  return `${name} ${String(port).padStart(5, '0')} ${protocol}`;
}
