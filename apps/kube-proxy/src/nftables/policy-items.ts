import { createHash } from 'node:crypto';
import { comment } from '@wherry/nftables';
import {
  cidrAddresses,
  numberToAddress,
  toCidrs,
  union,
  type AllowedTraffic,
  type PolicyModel,
  type PolicySet,
  allPorts,
} from '@wherry/network-policy';
import type { IpFamily } from '@wherry/service-rules';
import { chain, declaration, element, hook, type Item } from './items.ts';
import { familySyntax, identifier, protocolNumbers, range } from './syntax.ts';

interface Direction {
  readonly type: 'egress' | 'ingress';
  /** The address of the pod that the policy selects. */
  readonly pod: 'saddr' | 'daddr';
  /** The address at the other end of the connection. */
  readonly peer: 'saddr' | 'daddr';
}

const directions: readonly Direction[] = [
  { type: 'egress', pod: 'saddr', peer: 'daddr' },
  { type: 'ingress', pod: 'daddr', peer: 'saddr' },
];

/**
 * Neighbour solicitations and advertisements do the work of ARP, but are IPv6 packets, which pass the hook `forward` on a
 * bridge. Only a packet that no router has forwarded has the hop limit 255.
 */
const neighbourDiscovery = 'icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ip6 hoplimit 255 accept';

/**
 * Creates the table for NetworkPolicies, which is empty if there are none. In nftables, a packet that one table drops
 * is dropped, whatever other tables accept.
 */
export function policyItems(model: PolicyModel): Item[] {
  if (!model.hasPolicies) return [];
  return [
    chain('filter-forward', [
      hook('filter', 'forward', -150),
      // Policies apply only to new connections, so replies and ICMP errors are accepted.
      'ct state established,related accept',
      ...(model.family === 6 ? [neighbourDiscovery] : []),
      // Link-local addresses would bypass the policies.
      ...(model.podBridge === undefined
        ? []
        : directions.map(({ pod }) => `iifname "${model.podBridge}" ip6 ${pod} fe80::/10 drop`)),
      ...directions.map(({ type }) => `jump check-${type}`),
    ]),
    ...directions.flatMap((direction) => directionItems(direction, model)),
  ];
}

/** A map leads from the address of each known pod to its policies. The other addresses of the node's range are closed. */
function directionItems(direction: Direction, { family, pods, podRange }: PolicyModel): Item[] {
  const { ip, addressType } = familySyntax[family];
  const { type, pod, peer } = direction;
  const map = `${type}-pods`;
  const setsOf = (some: PolicyModel['pods']): PolicySet[] => [...new Set(some.flatMap((one) => one[type] ?? []))];
  const podItems = [...Map.groupBy(pods, ({ address }) => address)].flatMap(([number, sharing]) => {
    const address = numberToAddress(number, family);
    const name = identifier(`${type}-pod-${address}`);
    const jumps = setsOf(sharing).map((set) => `jump ${setName(direction, set)}`);
    if (jumps.length === 0) return [element(map, address, ' : return')];
    // A pod can always connect to itself.
    return [element(map, address, ` : goto ${name}`), chain(name, [`${ip} ${peer} ${address} return`, ...jumps])];
  });
  return [
    declaration('map', map, `type ${addressType} : verdict`),
    chain(`check-${type}`, [
      `${ip} ${pod} vmap @${map}`,
      ...toCidrs(podRange, family).map((cidr) => `${ip} ${pod} ${range(cidr)} drop`),
    ]),
    ...podItems,
    ...setsOf(pods).map((set) =>
      chain(setName(direction, set), [...set.allowed.flatMap((one) => allowRules(one, direction, family)), 'drop']),
    ),
  ];
}

function allowRules({ policy, peerCidrs, ports }: AllowedTraffic, { peer }: Direction, family: IpFamily): string[] {
  if (peerCidrs?.length === 0) return [];
  const from =
    peerCidrs === undefined ? '' : `${familySyntax[family].ip} ${peer} ${oneOf(mergedRanges(peerCidrs, family))} `;
  const matches = Array.from(
    Map.groupBy(ports ?? [], ({ protocol }) => protocol),
    ([protocol, ranges]) => {
      if (ranges.some(({ first, last }) => first === allPorts.first && last === allPorts.last))
        return `meta l4proto ${protocolNumbers[protocol]} `;
      const texts = ranges.map(({ first, last }) => (first === last ? `${first}` : `${first}-${last}`));
      return `${protocol} dport ${oneOf(texts)} `;
    },
  );
  return (ports === undefined ? [''] : matches).map((match) => `${from}${match}return ${comment(policy)}`);
}

/** Joins adjacent ranges, as nft does in a set. */
function mergedRanges(cidrs: readonly string[], family: IpFamily): string[] {
  return union(cidrs.map((cidr) => cidrAddresses(cidr, family) ?? [])).map(({ first, last }) => {
    const [cidr = '', ...others] = toCidrs([{ first, last }], family);
    return others.length === 0 ? range(cidr) : `${numberToAddress(first, family)}-${numberToAddress(last, family)}`;
  });
}

function oneOf(values: readonly string[]): string {
  return values.length === 1 ? values.join() : `{ ${values.join(', ')} }`;
}

/** All pods with the same policies share this chain. */
function setName({ type }: Direction, { namespace, key }: PolicySet): string {
  return identifier(`${type}-policies-${namespace}/${createHash('sha256').update(key).digest('hex').slice(0, 20)}`);
}
