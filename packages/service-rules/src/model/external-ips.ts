import type { Service } from '@wherry/api';
import { joinHostPort } from '@wherry/basics/ip';
import { addressesIn, type IpFamily } from './family.ts';
import { poolAddressesOf, proxiedPorts, type ProxiedPort } from './service-ports.ts';

/** A protocol, address and port, such as `tcp 192.0.2.1:80`. */
export type Entrance = string;

/** The Service (namespace/name) that receives the traffic, for each entrance that is listed in spec.externalIPs. */
export type EntranceHolders = ReadonlyMap<Entrance, string>;

export function entranceOf({ protocol, port }: Pick<ProxiedPort, 'protocol' | 'port'>, address: string): Entrance {
  return `${protocol} ${joinHostPort(address, port)}`;
}

export function serviceKey({ metadata }: Service): string {
  return `${metadata?.namespace ?? ''}/${metadata?.name ?? ''}`;
}

/**
 * Decides which Service receives the traffic of each external IP and port. Everybody who may write a Service can list
 * any address in spec.externalIPs, so such an entry has the lowest priority:
 *
 * 1. Addresses and ports that the cluster has assigned: cluster IPs, load balancers and this node's NodePorts. An
 *    address from the pool belongs to its Service with all ports.
 * 2. The previous holder, because an old Service can get new external IPs at any time.
 * 3. The oldest Service.
 *
 * @param own addresses of this node
 */
export function findEntranceHolders(
  services: readonly Service[],
  own: readonly string[],
  previous: EntranceHolders,
  family: IpFamily,
): EntranceHolders {
  const holders = new Map<Entrance, string>();
  const claimants = services.filter(({ spec }) => (spec?.externalIPs?.length ?? 0) > 0).toSorted(compareAge);
  if (claimants.length === 0) return holders;
  const assigned = assignedEntrances(services, own, family);
  const pool = new Map(
    services.flatMap((one) => poolAddressesOf(one, family).map((ip) => [ip, serviceKey(one)] as const)),
  );
  for (const service of claimants) {
    const key = serviceKey(service);
    for (const port of proxiedPorts(service, family)) {
      for (const address of port.externalIPs) {
        const entrance = entranceOf(port, address);
        const owner = assigned.get(entrance) ?? pool.get(address);
        if (owner !== undefined) holders.set(entrance, owner);
        else if (!holders.has(entrance) || previous.get(entrance) === key) holders.set(entrance, key);
      }
    }
  }
  return holders;
}

/** Returns the entrances in a Service's spec.externalIPs whose traffic another Service receives. */
export function lostEntrances(service: Service, holders: EntranceHolders, family: IpFamily): Entrance[] {
  if ((service.spec?.externalIPs?.length ?? 0) === 0) return [];
  const key = serviceKey(service);
  return proxiedPorts(service, family)
    .flatMap((port) => port.externalIPs.map((address) => entranceOf(port, address)))
    .filter((entrance) => holders.get(entrance) !== key);
}

function assignedEntrances(
  services: readonly Service[],
  own: readonly string[],
  family: IpFamily,
): Map<Entrance, string> {
  const assigned = new Map<Entrance, string>();
  for (const service of services) {
    const key = serviceKey(service);
    const ingress = service.spec?.type === 'LoadBalancer' ? (service.status?.loadBalancer?.ingress ?? []) : [];
    for (const port of proxiedPorts(service, family)) {
      for (const address of [
        port.clusterIP,
        ...addressesIn(
          family,
          ingress.map(({ ip }) => ip),
        ),
      ])
        assigned.set(entranceOf(port, address), key);
      if (port.nodePort === undefined) continue;
      for (const address of own) assigned.set(entranceOf({ ...port, port: port.nodePort }, address), key);
    }
  }
  return assigned;
}

/** Sorts the oldest Service first. The name decides between Services that were created in the same second. */
function compareAge(a: Service, b: Service): number {
  const rank = (service: Service): string => `${service.metadata?.creationTimestamp ?? ''} ${serviceKey(service)}`;
  return rank(a) < rank(b) ? -1 : 1;
}
