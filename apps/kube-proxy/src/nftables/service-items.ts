import { comment } from '@wherry/nftables';
import {
  cacheByObject,
  endpointText,
  type ProxyConfig,
  type ProxyEndpoint,
  type ServiceModel,
  type ServicePort,
} from '@wherry/service-rules';
import { rejectChain, sets } from './base-items.ts';
import { chain, declaration, element, type Item } from './items.ts';
import {
  destination,
  destinationKey,
  destinationType,
  familySyntax,
  identifier,
  markForMasquerade,
  protocolNumbers,
  range,
} from './syntax.ts';

/**
 * A cluster IP with up to this many endpoints consists only of elements. nft reads all chains of the host before each
 * transaction, but no elements, so a chain for each Service would make every change slower.
 */
const maxMappedEndpoints = 16;

/** Creates the elements and chains for all ports of a Service. */
export function serviceItems(service: ServiceModel, config: ProxyConfig): Item[] {
  return service.ports.flatMap((port) => [
    ...clusterIPItems(port, config),
    ...(port.servesExternal ? externalItems(port, config) : []),
    ...unservedItems(port),
    ...port.endpoints.map(({ address }) => element(sets.hairpins, `${address} . ${address}`)),
  ]);
}

function clusterIPItems(port: ServicePort, config: ProxyConfig): Item[] {
  const policy = port.internalLocal ? 'local' : 'cluster';
  const endpoints = port[`${policy}Endpoints`];
  if (endpoints.length === 0) return [];
  const key = destinationKey(port.clusterIP, port);
  if (port.affinitySeconds === undefined && endpoints.length <= maxMappedEndpoints) {
    return [
      verdict(sets.clusterIPs, key, port, `jump one-of-${endpoints.length}`),
      ...(sharedChoices(config)[endpoints.length - 1] ?? []),
      ...endpoints.map((one, index) => element(`endpoint-${index + 1}`, key, ` : ${one.address} . ${one.port}`)),
    ];
  }
  const name = nameOf('cluster-ip', port);
  return [
    verdict(sets.clusterIPs, key, port, `jump ${name}`),
    chain(name, [...masqueradeClients(config), `goto ${nameOf(policy, port)}`]),
    ...choice(policy, port, config),
  ];
}

/**
 * For each number of endpoints N, the chain `one-of-N` and the maps `endpoint-1` to `endpoint-N` that it chooses from.
 * All cluster IPs with N endpoints share them.
 */
const sharedChoices = cacheByObject((config: ProxyConfig): Item[][] => {
  const { ip, addressType } = familySyntax[config.family];
  const type = `type ${destinationType(config.family)} : ${addressType} . inet_service`;
  const all = Array.from({ length: maxMappedEndpoints }, (_, i) => declaration('map', `endpoint-${i + 1}`, type));
  return all.map((_, index) => {
    const maps = all.slice(0, index + 1);
    const actions = maps.map(({ name }) => `dnat ${ip} to ${destination(config.family)} map @${name}`);
    return [...maps, chain(`one-of-${maps.length}`, [...masqueradeClients(config), ...atRandom(actions)])];
  });
});

/** Masquerades clients of a cluster IP that are not pods, so that the reply returns through this node. */
function masqueradeClients({ family, masqueradeAll, masqueradeMark, clusterCidr }: ProxyConfig): string[] {
  const mark = markForMasquerade(masqueradeMark);
  if (masqueradeAll) return [mark];
  return clusterCidr === undefined ? [] : [`${familySyntax[family].ip} saddr != ${range(clusterCidr)} ${mark}`];
}

/** Creates the items for NodePorts, external IPs and load balancers. */
function externalItems(port: ServicePort, config: ProxyConfig): Item[] {
  const { ip } = familySyntax[config.family];
  const external = nameOf('external', port);
  const balancer = isLimited(port) ? nameOf('source-ranges', port) : external;
  const entrances = (map: string, addresses: readonly string[], target: string): Item[] =>
    addresses.map((address) => verdict(map, destinationKey(address, port), port, `jump ${target}`));
  const allowed = [
    ...(port.sourceRanges ?? []).map((cidr) => `${ip} saddr ${range(cidr)} goto ${external}`),
    // If a node connects to its own load balancer address, the source address is the same address.
    ...[...port.balancerIPs, ...port.nodeIPs].map((own) => `${ip} saddr ${own} fib saddr type local goto ${external}`),
  ];
  // An external IP must not be a way around the source ranges of a load balancer with the same address.
  const externalIPs = port.externalIPs.filter((address) => !port.balancerIPs.includes(address));
  return [
    ...entrances(sets.externalIPs, externalIPs, external),
    ...entrances(sets.externalIPs, port.balancerIPs, balancer),
    ...entrances(sets.sharedPorts, port.ownIPs, balancer),
    ...nodePortVerdict(sets.nodePorts, port, `jump ${external}`),
    ...(isLimited(port) ? [chain(balancer, allowed)] : []),
    chain(external, externalRules(port, config)),
    ...choice('cluster', port, config),
    ...(port.externalLocal && port.localEndpoints.length > 0 ? choice('local', port, config) : []),
  ];
}

/**
 * Traffic from outside the cluster is masqueraded, except with externalTrafficPolicy Local, which preserves the address
 * of the client. That policy does not restrict pods and this node.
 */
function externalRules(port: ServicePort, { family, masqueradeMark, clusterCidr }: ProxyConfig): string[] {
  const toAll = `goto ${nameOf('cluster', port)}`;
  const masqueraded = `${markForMasquerade(masqueradeMark)} ${toAll}`;
  if (!port.externalLocal) return [masqueraded];
  return [
    ...(clusterCidr === undefined ? [] : [`${familySyntax[family].ip} saddr ${range(clusterCidr)} ${toAll}`]),
    `fib saddr type local ${masqueraded}`,
    ...(port.localEndpoints.length > 0 ? [`goto ${nameOf('local', port)}`] : []),
  ];
}

/** Creates the verdicts for connections that find no endpoint, or whose client is outside the source ranges. */
function unservedItems(port: ServicePort): Item[] {
  // Traffic is dropped if other nodes have endpoints, because a load balancer then tries another node.
  const action = port.hasEndpoints ? 'drop' : `goto ${rejectChain}`;
  const lacks = (isLocal: boolean): boolean => (isLocal ? port.localEndpoints.length === 0 : !port.hasEndpoints);
  const addresses = [
    ...(lacks(port.internalLocal) ? [port.clusterIP] : []),
    ...(lacks(port.externalLocal) ? port.externalIPs : []),
    ...(lacks(port.externalLocal) || isLimited(port) ? port.balancerIPs : []),
  ];
  return [
    ...addresses.map((address) => verdict(sets.unserved, destinationKey(address, port), port, action)),
    ...(lacks(port.externalLocal) ? nodePortVerdict(sets.unservedNodePorts, port, action) : []),
  ];
}

/** Creates the chain that chooses an endpoint for a traffic policy. Clients with session affinity keep theirs. */
function choice(policy: 'cluster' | 'local', port: ServicePort, { family }: ProxyConfig): Item[] {
  const { ip, addressType } = familySyntax[family];
  const endpoints = port[`${policy}Endpoints`];
  const dnat = (endpoint: ProxyEndpoint): string =>
    `meta l4proto ${protocolNumbers[port.protocol]} dnat to ${endpointText(endpoint)}`;
  const { affinitySeconds } = port;
  if (affinitySeconds === undefined) return [chain(nameOf(policy, port), atRandom(endpoints.map(dnat)))];
  const named = endpoints.map((endpoint) => {
    const suffix = identifier(`/${endpoint.address}/${endpoint.port}`);
    return { endpoint, name: nameOf('endpoint', port) + suffix, clients: nameOf('affinity', port) + suffix };
  });
  return [
    chain(nameOf(policy, port), [
      ...named.map(({ name, clients }) => `${ip} saddr @${clients} goto ${name}`),
      ...atRandom(named.map(({ name }) => `goto ${name}`)),
    ]),
    ...named.flatMap(({ endpoint, name, clients }) => [
      // The timeout is in the rule, because a set cannot be changed without losing its clients.
      declaration('set', clients, `type ${addressType}`, 'size 65535', 'flags dynamic,timeout'),
      // `update` ends its rule if the set is full, so it has a rule of its own.
      chain(name, [`update @${clients} { ${ip} saddr timeout ${durationText(affinitySeconds)} }`, dnat(endpoint)]),
    ]),
  ];
}

/** The first action gets 1/n of the connections, the second 1/(n-1) of the rest, and so on. */
function atRandom(actions: readonly string[]): string[] {
  return actions.map((action, index) => {
    const left = actions.length - index;
    return left > 1 ? `numgen random mod ${left} 0 ${action}` : action;
  });
}

function isLimited({ sourceRanges, balancerIPs, ownIPs }: ServicePort): boolean {
  return sourceRanges !== undefined && balancerIPs.length + ownIPs.length > 0;
}

function verdict(map: string, key: string, { title }: ServicePort, action: string): Item {
  return element(map, key, ` ${comment(title)} : ${action}`);
}

function nodePortVerdict(map: string, port: ServicePort, action: string): Item[] {
  if (port.nodePort === undefined) return [];
  return [verdict(map, `${protocolNumbers[port.protocol]} . ${port.nodePort}`, port, action)];
}

/** Returns a name such as `external-default/web/tcp/80`. With the port's name, it could exceed the kernel's 255 bytes. */
function nameOf(kind: string, { title, protocol, port }: ServicePort): string {
  return identifier(`${kind}-${title.split(':', 1).join()}/${protocol}/${port}`);
}

/** Returns a time as nft prints it, such as `1h30m`. */
function durationText(seconds: number): string {
  const parts = { d: seconds / 86_400, h: (seconds / 3600) % 24, m: (seconds / 60) % 60, s: seconds % 60 };
  return Object.entries(parts)
    .map(([unit, count]) => (count >= 1 ? `${Math.floor(count)}${unit}` : ''))
    .join('');
}
