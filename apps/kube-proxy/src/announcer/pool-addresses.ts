import type { Node } from '@wherry/api';
import { cidrContains, parseCidr, parseIp } from '@wherry/basics';
import { isNodeEligible } from '../core/node.ts';
import type { ServiceView } from '../core/service-model.ts';
import { poolAddressesOf } from '../core/service-ports.ts';

/**
 * Suffix of the interface label of an announced address, as in `eth0:lb`. os.networkInterfaces() lists such an address
 * as an interface with this name.
 */
const announcedLabelSuffix = ':lb';
const maxLabelLength = 15;
const excludedLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';

/**
 * Returns the load balancer addresses from the pool, and for each whether this node can receive its traffic. With
 * externalTrafficPolicy Local, the node needs a ready endpoint of the Service.
 */
export function poolAddresses(
  views: readonly ServiceView[],
  nodeName: string,
  node: Node | undefined,
): Map<string, boolean> {
  const isUsable = isNodeEligible(node) && node?.metadata.labels?.[excludedLabel] === undefined;
  const addresses = new Map<string, boolean>();
  for (const view of views) {
    const ofService = poolAddressesOf(view.service);
    if (ofService.length === 0) continue;
    const isLocal = view.service.spec.externalTrafficPolicy === 'Local';
    const canServe = isUsable && (!isLocal || hasEndpoint(view, nodeName));
    for (const ip of ofService) addresses.set(ip, canServe && addresses.get(ip) !== false);
  }
  return addresses;
}

/** An entry of os.networkInterfaces(). */
export interface InterfaceAddress {
  readonly address: string;
  readonly cidr: string | null;
  readonly internal: boolean;
}

/**
 * Returns the network interface whose subnet contains the address, because only hosts in that subnet send ARP requests
 * for it.
 */
export function findInterfaceFor(
  address: string,
  interfaces: Readonly<Record<string, readonly InterfaceAddress[] | undefined>>,
): string | undefined {
  const ip = parseIp(address);
  if (ip?.family !== 4) return undefined;
  const found = Object.entries(interfaces).find(([, addresses = []]) =>
    addresses.some(({ cidr, internal }) => {
      const subnet = parseCidr(cidr ?? '');
      return !internal && subnet !== undefined && subnet.prefix < 32 && cidrContains(subnet, ip);
    }),
  );
  return found?.[0];
}

/** Returns the label for announced addresses of a network interface; undefined if the kernel would find it too long. */
export function announcedLabel(device: string): string | undefined {
  const label = `${device}${announcedLabelSuffix}`;
  return label.length > maxLabelLength ? undefined : label;
}

/**
 * Returns the addresses of the host without the announced ones. If an interface cannot have labels, its announced
 * addresses are those with the prefix /32 in one of its subnets.
 */
export function withoutAnnounced<Entry extends InterfaceAddress>(
  interfaces: Readonly<Record<string, readonly Entry[] | undefined>>,
): Entry[] {
  return Object.entries(interfaces).flatMap(([name, entries = []]) => {
    if (name.endsWith(announcedLabelSuffix)) return [];
    if (announcedLabel(name) !== undefined) return entries;
    return entries.filter(
      ({ address, cidr }) => !cidr?.endsWith('/32') || findInterfaceFor(address, interfaces) !== name,
    );
  });
}

function hasEndpoint({ slices }: ServiceView, nodeName: string): boolean {
  return slices.some(({ endpoints }) =>
    (endpoints ?? []).some((endpoint) => endpoint.nodeName === nodeName && (endpoint.conditions?.ready ?? true)),
  );
}
