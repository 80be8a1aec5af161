import * as r from '@wherry/node-iptables/rules';
import { hostCidr } from '@wherry/basics/ip';
import type { Chain, RulePart, Rule } from '@wherry/node-iptables/rules';
import type { ProxyConfig } from '../model/config.ts';
import type { ProxyEndpoint } from '../model/endpoints.ts';
import type { ServiceModel, ServicePort } from '../model/service-model.ts';
import type { Balancer } from './balancer.ts';
import { freePortList, markMasqueradeChain, servicePortChain } from './chain-names.ts';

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
}

/** Time for which a port counts as free after kube-proxy has checked it. */
const freePortSeconds = 5;

/** Creates all rules for one port of a Service. */
export function servicePortRules(
  port: ServicePort,
  service: ServiceModel,
  config: ProxyConfig,
  balancer: Balancer,
): ServicePortRules {
  const { clusterEndpoints, localEndpoints, hasEndpoints, servesExternal, ownIPs } = port;
  const internal = port.internalLocal ? localEndpoints : clusterEndpoints;
  const external = port.externalLocal ? localEndpoints : clusterEndpoints;
  const internalChain = servicePortChain(port.internalLocal ? 'SVL' : 'SVC', port.title, port.protocol);
  const externalChain = servicePortChain('EXT', port.title, port.protocol);
  const limited = servesExternal && port.balancerIPs.length + ownIPs.length > 0 && port.sourceRanges !== undefined;
  const balancerChain = limited ? servicePortChain('FW', port.title, port.protocol) : externalChain;

  const chains: Chain[] = [];
  if (servesExternal) chains.push({ name: externalChain, rules: externalRules(port, external, config) });
  if (limited) chains.push({ name: balancerChain, rules: sourceRangeRules(port, externalChain) });
  if (clusterEndpoints.length > 0) chains.push(trafficPolicyChain('SVC'));
  if (localEndpoints.length > 0) chains.push(trafficPolicyChain('SVL'));
  chains.push(...balancer.chains(port));

  const toOwnIPs = servesExternal ? ownIPs.map((ip) => toAddress(port, ip, 'address of this node')) : [];
  // Traffic is dropped if other nodes have endpoints, because a load balancer then tries another node.
  const [why, verdict] = hasEndpoints ? ['has no local endpoints', r.drop()] : ['has no endpoints', r.reject()];
  return {
    chains,
    nodeAddresses: toOwnIPs.map((to) => r.rule(...to, r.jump(balancerChain))),
    nodeLocal: toOwnIPs.map((to) => r.rule(...to, isFree(port, config), r.jump(balancerChain))),
    services: [
      ...(internal.length > 0 ? [r.rule(...toAddress(port, port.clusterIP, 'cluster IP'), r.jump(internalChain))] : []),
      ...(servesExternal ? externalEntries() : []),
    ],
    nodePorts:
      servesExternal && port.nodePort !== undefined
        ? [r.rule(r.comment(port.title), ...toNodePort(port), r.jump(externalChain))]
        : [],
    refused: internal.length > 0 ? [] : [r.rule(...toAddress(port, port.clusterIP, why), verdict)],
    refusedExternally: external.length > 0 ? [] : refusedEntries(),
    keptOut: limited
      ? port.balancerIPs.map((ip) =>
          r.rule(...toAddress(port, ip, `traffic not accepted by ${balancerChain}`), r.drop()),
        )
      : [],
  };

  function externalEntries(): Rule[] {
    return [
      ...port.externalIPs.map((ip) => r.rule(...toAddress(port, ip, 'external IP'), r.jump(externalChain))),
      ...port.balancerIPs.map((ip) => r.rule(...toAddress(port, ip, 'loadbalancer IP'), r.jump(balancerChain))),
    ];
  }

  function refusedEntries(): Rule[] {
    const addresses = [...new Set([...port.externalIPs, ...port.balancerIPs])];
    const byAddress = addresses.map((ip) => r.rule(...toAddress(port, ip, why), verdict));
    if (port.nodePort === undefined) return byAddress;
    const words = r.comment(`${port.title} ${why}`);
    return [...byAddress, r.rule(words, r.destinationType('LOCAL'), ...toNodePort(port), verdict)];
  }

  function trafficPolicyChain(kind: 'SVC' | 'SVL'): Chain {
    const name = servicePortChain(kind, port.title, port.protocol);
    const masqueraded = name === internalChain ? clusterIPMasquerade(port, config) : [];
    return { name, rules: [...masqueraded, ...balancer.choose(port, kind === 'SVL', service)] };
  }
}

/** Accepts clients in loadBalancerSourceRanges. A rule in the filter table drops traffic of all other clients. */
function sourceRangeRules(port: ServicePort, externalChain: string): Rule[] {
  const words = r.comment(`${port.title} loadbalancer IP`);
  const own = [...port.balancerIPs, ...port.nodeIPs];
  return [
    ...(port.sourceRanges ?? []).map((cidr) => r.rule(words, r.source(cidr), r.jump(externalChain))),
    // If a node connects to its own load balancer address, the source address is the same address.
    ...own.map((ip) => r.rule(words, r.source(hostCidr(ip)), r.sourceType('LOCAL'), r.jump(externalChain))),
  ];
}

/**
 * Creates the rules for traffic from outside the cluster. It is masqueraded, except with externalTrafficPolicy Local,
 * which preserves the address of the client.
 */
function externalRules(port: ServicePort, external: readonly ProxyEndpoint[], config: ProxyConfig): Rule[] {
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
function clusterIPMasquerade(port: ServicePort, config: ProxyConfig): Rule[] {
  const to = toAddress(port, port.clusterIP, 'cluster IP');
  if (config.masqueradeAll) return [r.rule(...to, r.jump(markMasqueradeChain))];
  if (config.clusterCidr === undefined) return [];
  return [r.rule(...to, r.not(r.source(config.clusterCidr)), r.jump(markMasqueradeChain))];
}

/** Creates a match for a port that no process of the host used at kube-proxy's last check. */
function isFree({ protocol, port }: ServicePort, { family }: ProxyConfig): RulePart {
  const name = r.option('--name', freePortList(family, protocol, port));
  return r.match(
    'recent',
    r.option('--rcheck'),
    r.option('--seconds', String(freePortSeconds)),
    name,
    r.option('--rdest'),
  );
}

function toAddress(port: ServicePort, address: string, words: string): RulePart[] {
  return [
    r.comment(`${port.title} ${words}`),
    r.protocol(port.protocol),
    r.destination(hostCidr(address)),
    r.destinationPort(port.protocol, port.port),
  ];
}

function toNodePort(port: ServicePort): RulePart[] {
  return [r.protocol(port.protocol), r.destinationPort(port.protocol, port.nodePort ?? 0)];
}
