import * as r from '@wherry/node-iptables/rules';
import { hostCidr } from '@wherry/basics/ip';
import type { Chain, Rule, RuleSet } from '@wherry/node-iptables/rules';
import { endpointText, type ProxyEndpoint } from '../model/endpoints.ts';
import type { ProxyModel } from '../model/model.ts';
import type { ServiceModel, ServicePort } from '../model/service-model.ts';
import { endpointChain, markMasqueradeChain } from './chain-names.ts';

/** The part of the rules that chooses an endpoint. The modes iptables and ipvs differ only in this. */
export interface Balancer {
  /** Creates the rules that send a packet to one of the port's endpoints on this node, or in the cluster. */
  choose(port: ServicePort, isLocal: boolean, service: ServiceModel): Rule[];
  /** Creates the chains to which these rules jump. */
  chains(port: ServicePort): Chain[];
  /** Adds what the balancer needs in other chains. */
  complete(rules: RuleSet, model: ProxyModel): RuleSet;
}

/** Has a chain for each endpoint, which translates the address. */
export const randomBalancer: Balancer = {
  choose: (port, isLocal) => balance(port, isLocal ? port.localEndpoints : port.clusterEndpoints),
  chains: (port) => port.endpoints.map((endpoint) => endpointRules(port, endpoint)),
  complete: (rules) => rules,
};

/**
 * Distributes connections over the endpoints. Clients with session affinity keep their endpoint. Other connections are
 * distributed randomly: the first endpoint gets 1/n of them, the second 1/(n-1) of the rest, and so on.
 */
function balance(port: ServicePort, endpoints: readonly ProxyEndpoint[]): Rule[] {
  const chainOf = (endpoint: ProxyEndpoint): string => endpointChain(port.title, port.protocol, endpointText(endpoint));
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
    return r.rule(r.comment(`${port.title} -> ${endpointText(endpoint)}`), ...share, r.jump(chainOf(endpoint)));
  });
  return [...sticky, ...random];
}

function endpointRules(port: ServicePort, endpoint: ProxyEndpoint): Chain {
  const name = endpointChain(port.title, port.protocol, endpointText(endpoint));
  const remembered = port.affinitySeconds === undefined ? [] : [r.addToRecentList(name)];
  return {
    name,
    rules: [
      // If a pod connects to itself through its Service, the traffic is masqueraded, because the pod would drop packets
      // from its own address.
      r.rule(r.comment(port.title), r.source(hostCidr(endpoint.address)), r.jump(markMasqueradeChain)),
      r.rule(r.comment(port.title), ...remembered, r.protocol(port.protocol), r.dnat(endpointText(endpoint))),
    ],
  };
}
