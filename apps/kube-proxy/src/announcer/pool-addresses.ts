import type { Node } from '@wherry/api';
import { cidrContains, parseCidr, parseIp } from '@wherry/basics';
import { addressIn, familyName, poolAddressesOf, type IpFamily, type ServiceView } from '@wherry/service-rules';
import { isNodeEligible } from '../core/node.ts';
import { findIpv6Link } from './ipv6-links.ts';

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
    for (const family of [4, 6] as const) {
      for (const ip of poolAddressesOf(view.service, family)) {
        const isLocal = view.service.spec.externalTrafficPolicy === 'Local';
        const canServe = isUsable && (!isLocal || hasEndpoint(view, nodeName, family));
        addresses.set(ip, canServe && addresses.get(ip) !== false);
      }
    }
  }
  return addresses;
}

/** Returns the name of the Lease of an address. A name has no colons, so IPv6 has all eight groups with dashes between them. */
export function leaseNameOf(address: string): string {
  const ip = parseIp(address);
  return ip?.family === 6
    ? ip.value
        .toString(16)
        .padStart(32, '0')
        .replace(/.{4}(?!$)/g, '$&-')
    : address;
}

export function addressOfLease(name: string): string {
  return /^([\da-f]{4}-){7}[\da-f]{4}$/.test(name) ? (addressIn(6, name.replaceAll('-', ':')) ?? name) : name;
}

/** An entry of os.networkInterfaces(). */
export interface InterfaceAddress {
  readonly address: string;
  readonly cidr: string | null;
  readonly internal: boolean;
}

/**
 * Returns the network interface whose subnet contains the address, because only hosts in that subnet ask for its
 * hardware address.
 */
export function findInterfaceFor(
  address: string,
  interfaces: Readonly<Record<string, readonly InterfaceAddress[] | undefined>>,
): string | undefined {
  const ip = parseIp(address);
  if (ip === undefined) return undefined;
  if (ip.family === 6) return findIpv6Link(address);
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
 * Returns the addresses of the host without the announced IPv4 addresses. If an interface cannot have labels, its announced
 * addresses are those with the prefix /32 in one of its subnets.
 */
export function withoutAnnounced<Entry extends InterfaceAddress>(
  interfaces: Readonly<Record<string, readonly Entry[] | undefined>>,
): Entry[] {
  return Object.entries(interfaces).flatMap(([name, entries = []]) => {
    if (name.endsWith(announcedLabelSuffix)) return [];
    if (announcedLabel(name) !== undefined) return entries;
    return entries.filter(
      ({ address, cidr }) =>
        address.includes(':') || !cidr?.endsWith('/32') || findInterfaceFor(address, interfaces) !== name,
    );
  });
}

function hasEndpoint({ slices }: ServiceView, nodeName: string, family: IpFamily): boolean {
  return slices.some(
    ({ addressType, endpoints }) =>
      addressType === familyName(family) &&
      (endpoints ?? []).some((endpoint) => endpoint.nodeName === nodeName && (endpoint.conditions?.ready ?? true)),
  );
}
