import * as r from '@wherry/node-iptables';
import type { Chain, RulePart, PortProtocol, Rule } from '@wherry/node-iptables';
import { endpointChain, freePortList, markMasqueradeChain, servicePortChain } from './chain-names.ts';
import type { ProxyConfig } from './config.ts';
import type { UsableEndpoints, ProxyEndpoint } from './endpoints.ts';
import type { ProxiedPort } from './service-ports.ts';
import type { UdpServicePort } from './udp-flows.ts';

/**
 * The rules for one port of a Service: chains of its own in the nat table, and rules in chains that all Services share.
 */
export interface ServicePortRules {
  readonly chains: readonly Chain[];
  /** Rules for the chain KUBE-SERVICES of the nat table. */
  readonly services: readonly Rule[];
  /** Rules for the chain KUBE-NODEPORTS of the nat table. */
  readonly nodePorts: readonly Rule[];
  /** Rules for the chain KUBE-SERVICES of the filter table. */
  readonly refused: readonly Rule[];
  /** Rules for the chain KUBE-EXTERNAL-SERVICES of the filter table. */
  readonly refusedExternally: readonly Rule[];
  /** Rules for the chain KUBE-PROXY-FIREWALL of the filter table. */
  readonly keptOut: readonly Rule[];
  /** Rules for the chain KUBE-NODE-ADDRESSES of the nat table. */
  readonly nodeAddresses: readonly Rule[];
  /** Rules for the chain KUBE-NODE-LOCAL of the nat table, for connections that the host itself opens. */
  readonly nodeLocal: readonly Rule[];
  /** Ports of this node that the Service uses as long as no process of the host does. */
  readonly shared: readonly SharedPort[];
  /** The endpoints of a UDP port, to find flows that must be ended. */
  readonly udp?: UdpServicePort | undefined;
}

/**
 * A load balancer port at an address of this node. Traffic goes to the Service while no process of the host uses the
 * port.
 */
export interface SharedPort {
  readonly protocol: PortProtocol;
  readonly address: string;
  readonly port: number;
}

/** Time for which a port counts as free after kube-proxy has checked it. */
const freePortSeconds = 5;

/** Creates all rules for one port of a Service. */
export function servicePortRules(port: ProxiedPort, chosen: UsableEndpoints, config: ProxyConfig): ServicePortRules {
  const internal = port.internalLocal ? chosen.local : chosen.cluster;
  const external = port.externalLocal ? chosen.local : chosen.cluster;
  // If no endpoint in the cluster is usable, no endpoint on this node is either.
  const reachable = chosen.cluster.length > 0;
  const nodeIPs = port.nodeIPs.filter((ip) => config.ownAddresses?.includes(ip));
  const entrances = [...port.externalIPs, ...port.balancerIPs, ...nodeIPs];
  const isExternal = port.nodePort !== undefined || entrances.length > 0;
  const usesExternal = isExternal && reachable;
  const internalChain = servicePortChain(port.internalLocal ? 'SVL' : 'SVC', port.title, port.protocol);
  const externalChain = servicePortChain('EXT', port.title, port.protocol);
  const limited = usesExternal && port.balancerIPs.length + nodeIPs.length > 0 && port.sourceRanges !== undefined;
  const balancerChain = limited ? servicePortChain('FW', port.title, port.protocol) : externalChain;

  const usesCluster = reachable && (!port.internalLocal || usesExternal);
  const usesLocal = (port.internalLocal || (usesExternal && port.externalLocal)) && chosen.local.length > 0;
  const chains: Chain[] = [];
  if (usesExternal) chains.push({ name: externalChain, rules: externalRules(port, external, config) });
  if (limited) chains.push({ name: balancerChain, rules: sourceRangeRules(port, externalChain) });
  if (usesCluster) chains.push(policyChain('SVC', chosen.cluster));
  if (usesLocal) chains.push(policyChain('SVL', chosen.local));
  const used = new Set([...(usesCluster ? chosen.cluster : []), ...(usesLocal ? chosen.local : [])]);
  for (const endpoint of used) chains.push(endpointRules(port, endpoint));

  return {
    chains,
    udp: port.protocol === 'udp' ? udpTarget(port, [...used]) : undefined,
    nodeAddresses: usesExternal ? nodeIPs.map((ip) => r.rule(...toNodeAddress(ip), r.jump(balancerChain))) : [],
    nodeLocal: usesExternal
      ? nodeIPs.map((ip) => r.rule(...toNodeAddress(ip), isFree(port), r.jump(balancerChain)))
      : [],
    shared: usesExternal ? nodeIPs.map((address) => ({ protocol: port.protocol, address, port: port.port })) : [],
    services: [
      ...(internal.length > 0 ? [r.rule(...toAddress(port, port.clusterIP, 'cluster IP'), r.jump(internalChain))] : []),
      ...(usesExternal ? externalEntries() : []),
    ],
    nodePorts:
      usesExternal && port.nodePort !== undefined
        ? [r.rule(r.comment(port.title), ...toNodePort(port), r.jump(externalChain))]
        : [],
    refused:
      internal.length > 0 ? [] : [r.rule(...toAddress(port, port.clusterIP, why(reachable)), verdict(reachable))],
    refusedExternally: external.length > 0 ? [] : refusedEntries(),
    keptOut: limited
      ? port.balancerIPs.map((ip) =>
          r.rule(...toAddress(port, ip, `traffic not accepted by ${balancerChain}`), r.drop()),
        )
      : [],
  };

  function toNodeAddress(ip: string): RulePart[] {
    return toAddress(port, ip, 'address of this node');
  }

  function externalEntries(): Rule[] {
    return [
      ...port.externalIPs.map((ip) => r.rule(...toAddress(port, ip, 'external IP'), r.jump(externalChain))),
      ...port.balancerIPs.map((ip) => r.rule(...toAddress(port, ip, 'loadbalancer IP'), r.jump(balancerChain))),
    ];
  }

  function refusedEntries(): Rule[] {
    const addresses = [...new Set([...port.externalIPs, ...port.balancerIPs])];
    const byAddress = addresses.map((ip) => r.rule(...toAddress(port, ip, why(reachable)), verdict(reachable)));
    if (port.nodePort === undefined) return byAddress;
    const words = r.comment(`${port.title} ${why(reachable)}`);
    return [...byAddress, r.rule(words, r.destinationType('LOCAL'), ...toNodePort(port), verdict(reachable))];
  }

  function policyChain(kind: 'SVC' | 'SVL', endpoints: readonly ProxyEndpoint[]): Chain {
    const name = servicePortChain(kind, port.title, port.protocol);
    const masqueraded = name === internalChain ? clusterIPMasquerade(port, config) : [];
    return { name, rules: [...masqueraded, ...balance(port, endpoints)] };
  }
}

/** Accepts clients in loadBalancerSourceRanges. A rule in the filter table drops traffic of all other clients. */
function sourceRangeRules(port: ProxiedPort, externalChain: string): Rule[] {
  const words = r.comment(`${port.title} loadbalancer IP`);
  const own = [...port.balancerIPs, ...port.nodeIPs];
  return [
    ...(port.sourceRanges ?? []).map((cidr) => r.rule(words, r.source(cidr), r.jump(externalChain))),
    // If a node connects to its own load balancer address, the source address is the same address.
    ...own.map((ip) => r.rule(words, r.source(`${ip}/32`), r.sourceType('LOCAL'), r.jump(externalChain))),
  ];
}

/**
 * Creates the rules for traffic from outside the cluster. It is masqueraded, except with externalTrafficPolicy Local,
 * which preserves the address of the client.
 */
function externalRules(port: ProxiedPort, external: readonly ProxyEndpoint[], config: ProxyConfig): Rule[] {
  const all = r.jump(servicePortChain('SVC', port.title, port.protocol));
  if (!port.externalLocal) {
    return [
      r.rule(r.comment(`masquerade traffic for ${port.title} external destinations`), r.jump(markMasqueradeChain)),
      r.rule(all),
    ];
  }
  const rules: Rule[] = [];
  // externalTrafficPolicy Local restricts only traffic from outside the cluster. Pods and this node can use all
  // endpoints.
  if (config.clusterCidr !== undefined) {
    const words = `pod traffic for ${port.title} external destinations`;
    rules.push(r.rule(r.comment(words), r.source(config.clusterCidr), all));
  }
  const local = r.sourceType('LOCAL');
  rules.push(
    r.rule(
      r.comment(`masquerade LOCAL traffic for ${port.title} external destinations`),
      local,
      r.jump(markMasqueradeChain),
    ),
    r.rule(r.comment(`route LOCAL traffic for ${port.title} external destinations`), local, all),
  );
  if (external.length > 0) rules.push(r.rule(r.jump(servicePortChain('SVL', port.title, port.protocol))));
  return rules;
}

/** Masquerades clients that are not pods, so that the reply returns through this node. */
function clusterIPMasquerade(port: ProxiedPort, config: ProxyConfig): Rule[] {
  const to = toAddress(port, port.clusterIP, 'cluster IP');
  if (config.masqueradeAll) return [r.rule(...to, r.jump(markMasqueradeChain))];
  if (config.clusterCidr === undefined) return [];
  return [r.rule(...to, r.not(r.source(config.clusterCidr)), r.jump(markMasqueradeChain))];
}

/**
 * Distributes connections over the endpoints. Clients with session affinity keep their endpoint. Other connections are
 * distributed randomly: the first endpoint gets 1/n of them, the second 1/(n-1) of the rest, and so on.
 */
function balance(port: ProxiedPort, endpoints: readonly ProxyEndpoint[]): Rule[] {
  const chainOf = (endpoint: ProxyEndpoint): string => endpointChain(port.title, port.protocol, textOf(endpoint));
  const { affinitySeconds } = port;
  const sticky =
    affinitySeconds === undefined
      ? []
      : endpoints.map((endpoint) => {
          const chain = chainOf(endpoint);
          return r.rule(r.comment(port.title), r.inRecentList(chain, affinitySeconds), r.jump(chain));
        });
  const random = endpoints.map((endpoint, index) => {
    const left = endpoints.length - index;
    const share = left > 1 ? [r.withProbability(1 / left)] : [];
    return r.rule(r.comment(`${port.title} -> ${textOf(endpoint)}`), ...share, r.jump(chainOf(endpoint)));
  });
  return [...sticky, ...random];
}

function endpointRules(port: ProxiedPort, endpoint: ProxyEndpoint): Chain {
  const name = endpointChain(port.title, port.protocol, textOf(endpoint));
  const remembered = port.affinitySeconds === undefined ? [] : [r.addToRecentList(name)];
  return {
    name,
    rules: [
      // If a pod connects to itself through its Service, the traffic is masqueraded, because the pod would drop packets
      // from its own address.
      r.rule(r.comment(port.title), r.source(`${endpoint.address}/32`), r.jump(markMasqueradeChain)),
      r.rule(r.comment(port.title), ...remembered, r.protocol(port.protocol), r.dnat(textOf(endpoint))),
    ],
  };
}

function udpTarget(port: ProxiedPort, endpoints: readonly ProxyEndpoint[]): UdpServicePort {
  const { clusterIP, externalIPs, balancerIPs, nodeIPs, port: number, nodePort } = port;
  const addresses = [clusterIP, ...externalIPs, ...balancerIPs, ...nodeIPs];
  return { addresses, port: number, nodePort, endpoints: endpoints.map(textOf) };
}

/** Creates a match for a port that no process of the host used at kube-proxy's last check. */
function isFree({ protocol, port }: ProxiedPort): RulePart {
  const name = r.option('--name', freePortList(protocol, port));
  return r.match(
    'recent',
    r.option('--rcheck'),
    r.option('--seconds', String(freePortSeconds)),
    name,
    r.option('--rdest'),
  );
}

function toAddress(port: ProxiedPort, address: string, words: string): RulePart[] {
  return [
    r.comment(`${port.title} ${words}`),
    r.protocol(port.protocol),
    r.destination(`${address}/32`),
    r.destinationPort(port.protocol, port.port),
  ];
}

function toNodePort(port: ProxiedPort): RulePart[] {
  return [r.protocol(port.protocol), r.destinationPort(port.protocol, port.nodePort ?? 0)];
}

/**
 * Returns the target for traffic that no endpoint can receive. It is rejected if the Service has no endpoints at all.
 * If other nodes have endpoints, it is dropped, because a load balancer then tries another node.
 */
function verdict(reachable: boolean): RulePart {
  return reachable ? r.drop() : r.reject();
}

function why(reachable: boolean): string {
  return reachable ? 'has no local endpoints' : 'has no endpoints';
}

function textOf(endpoint: ProxyEndpoint): string {
  return `${endpoint.address}:${endpoint.port}`;
}
