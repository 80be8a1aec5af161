import type { ProxyConfig, ProxyModel } from '@wherry/service-rules';
import { chain, declaration, element, hook, type Item } from './items.ts';
import { destination, destinationType, familySyntax, hexadecimal, range } from './syntax.ts';

/** The sets and maps that all Services share. */
export const sets = {
  clusterIPs: 'cluster-ips',
  /** External IPs and addresses of load balancers. */
  externalIPs: 'external-ips',
  nodePorts: 'nodeports',
  /** Load balancer ports at this node's own addresses. */
  sharedPorts: 'shared-ports',
  /** The shared ports that no process of the host used at kube-proxy's last check. */
  freePorts: 'free-ports',
  /** The verdicts for connections that no rule has sent to an endpoint. */
  unserved: 'unserved',
  unservedNodePorts: 'unserved-nodeports',
  /** Each address of an endpoint, as both source and destination. */
  hairpins: 'hairpins',
  poolAddresses: 'pool-addresses',
} as const;

export const rejectChain = 'reject-connection';

/** Matches a packet for which a process of the host has a socket. Without a socket, the comparison is not made. */
export const usedByHost = 'socket transparent <= 1';

/**
 * The first chain that translates an address wins. Host ports of pods have the priority -100 with iptables, and come
 * shortly after it with nftables. Services are before them, and load balancers at node addresses after them.
 */
const servicesPriority = -110;
const sharedPortsPriority = -10;

/** Creates the chains that the kernel calls, and the sets and maps in which they look up Services. */
export function baseItems(
  model: Pick<ProxyModel, 'config' | 'serviceCidrs' | 'poolAddresses' | 'sharedPorts'>,
): Item[] {
  const { config } = model;
  const { addressType } = familySyntax[config.family];
  const byDestination = `type ${destinationType(config.family)}`;
  return [
    ...[sets.clusterIPs, sets.externalIPs, sets.sharedPorts, sets.unserved].map((name) =>
      declaration('map', name, `${byDestination} : verdict`),
    ),
    ...[sets.nodePorts, sets.unservedNodePorts].map((name) =>
      declaration('map', name, 'type inet_proto . inet_service : verdict'),
    ),
    declaration('set', sets.freePorts, byDestination, 'timeout 5s'),
    declaration('set', sets.hairpins, `type ${addressType} . ${addressType}`),
    declaration('set', sets.poolAddresses, `type ${addressType}`),
    ...model.poolAddresses.map((address) => element(sets.poolAddresses, address)),
    ...natChains(config),
    // Only a cluster that has shared ports needs the kernel module for `socket`.
    ...(model.sharedPorts.length > 0 ? sharedPortChains(config) : []),
    ...filterChains(config, model.serviceCidrs),
  ];
}

function natChains(config: ProxyConfig): Item[] {
  const { ip } = familySyntax[config.family];
  const to = destination(config.family);
  const mark = hexadecimal(config.masqueradeMark);
  return [
    chain('nat-prerouting', [hook('nat', 'prerouting', servicesPriority), 'jump services']),
    chain('nat-output', [hook('nat', 'output', servicesPriority), 'jump services']),
    chain('services', [
      `${to} vmap @${sets.clusterIPs}`,
      `${to} vmap @${sets.externalIPs}`,
      // An address from the pool is a local address of the node that announces it. Translating it to itself keeps the
      // connection from NodePorts, and from host ports in other tables, which `accept` would not do.
      `${ip} daddr @${sets.poolAddresses} fib daddr type local dnat to ${ip} daddr`,
      ...lookUpNodePorts(config, sets.nodePorts),
    ]),
    chain('nat-postrouting', [
      hook('nat', 'postrouting', 100),
      // The mark is cleared, so that the packet is not masqueraded again if it passes this chain twice (IPsec, overlay
      // networks).
      `meta mark & ${mark} == ${mark} meta mark set meta mark ^ ${mark} masquerade fully-random`,
      // A pod that reaches itself through its Service would drop packets from its own address.
      `ct status dnat ${ip} saddr . ${ip} daddr @${sets.hairpins} masquerade fully-random`,
    ]),
  ];
}

/**
 * Creates the chains for load balancer ports at this node's own addresses, where processes of the host have priority.
 * `socket` does not work for connections that the host itself opens. They use the set of free ports, whose elements
 * expire.
 */
function sharedPortChains({ family }: ProxyConfig): Item[] {
  const to = destination(family);
  const lookUp = `fib daddr type local ${to} vmap @${sets.sharedPorts}`;
  return [
    chain('shared-ports-prerouting', [hook('nat', 'prerouting', sharedPortsPriority), `${usedByHost} return`, lookUp]),
    chain('shared-ports-output', [hook('nat', 'output', sharedPortsPriority), `${to} @${sets.freePorts} ${lookUp}`]),
  ];
}

/** These chains see a connection to a Service only if it was not translated. */
function filterChains(config: ProxyConfig, serviceCidrs: readonly string[]): Item[] {
  const { ip, icmp, loopback } = familySyntax[config.family];
  const api = config.apiEndpoint;
  // The sysctl route_localnet lets neighbours reach 127.0.0.0/8 (CVE-2020-8558). This mode does not set it, but it stays
  // set after the iptables mode.
  const protectLoopback = `ip daddr ${loopback} ip saddr != ${loopback} ct state ! established,related ct status ! dnat drop`;
  return [
    chain('filter-input', [
      hook('filter', 'input', -10),
      ...(config.family === 4 ? [protectLoopback] : []),
      'ct state new jump unserved-addresses',
      ...lookUpNodePorts(config, sets.unservedNodePorts).map((rule) => `ct state new ${rule}`),
    ]),
    chain('filter-forward', [
      hook('filter', 'forward', -10),
      // conntrack does not translate the addresses of invalid packets. The client would receive them from an unexpected
      // address and reset the connection.
      'ct state invalid drop',
      'ct state new jump unserved-addresses',
      'ct state new jump unused-cluster-ips',
    ]),
    chain('filter-output', [
      hook('filter', 'output', -10),
      'ct state new jump unserved-addresses',
      'ct state new jump unused-cluster-ips',
    ]),
    chain('unserved-addresses', [
      `${destination(config.family)} vmap @${sets.unserved}`,
      ...(api === undefined ? [] : [`${ip} daddr ${api.address} tcp dport ${api.port} return`]),
      `${ip} daddr @${sets.poolAddresses} fib daddr type local meta l4proto != ${icmp} goto ${rejectChain}`,
    ]),
    // Traffic to unused cluster IPs would otherwise leave through the default route.
    chain(
      'unused-cluster-ips',
      serviceCidrs.map((cidr) => `${ip} daddr ${range(cidr)} goto ${rejectChain}`),
    ),
    chain(rejectChain, ['reject']),
  ];
}

/** As in upstream, NodePorts are never open on loopback addresses in this mode. */
function lookUpNodePorts({ family, nodePortAddresses }: ProxyConfig, map: string): string[] {
  const { ip, loopback } = familySyntax[family];
  const matches = nodePortAddresses?.map((address) => `${ip} daddr ${address}`) ?? ['fib daddr type local'];
  return matches.map((match) => `${match} ${ip} daddr != ${loopback} meta l4proto . th dport vmap @${map}`);
}
