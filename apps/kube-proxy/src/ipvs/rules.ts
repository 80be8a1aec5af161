import * as r from '@wherry/node-iptables';
import { hostCidr } from '@wherry/basics';
import type { DesiredTable, Rule } from '@wherry/node-iptables';
import { cacheByObject, type ServiceModel } from '@wherry/service-rules';
import {
  markMasqueradeChain,
  policyChain,
  postroutingChain,
  servicesChain,
  sourceRangesChain,
  type Balancer,
} from '@wherry/service-rules/iptables';
import { virtualServersOf } from './virtual-servers.ts';

/**
 * Leaves the choice of an endpoint to IPVS. The other rules of the iptables mode still find the Service, masquerade and
 * filter, and then send the packet to the virtual server. It arrives in INPUT, and IPVS sends it on through OUTPUT.
 */
export const ipvsBalancer: Balancer = {
  choose: (port, isLocal, service) =>
    virtualServersOf(service)
      .filter((server) => server.servicePort === port && server.isLocal === isLocal)
      .flatMap(({ address }) => [
        // The cluster IP is a local address, so the host's own connections to it also come from it.
        r.rule(r.comment(port.title), r.source(hostCidr(port.clusterIP)), r.jump(markMasqueradeChain)),
        r.rule(r.comment(`${port.title} virtual server`), r.protocol(port.protocol), r.dnat(address)),
      ]),
  chains: () => [],
  complete: ({ nat, filter, mangle }, { services }) => ({
    nat: nat && prepend(nat, postroutingChain, services.flatMap(hairpinRules)),
    filter: filter && prepend(filter, sourceRangesChain, [...services.flatMap(inputRules), toRefusals]),
    mangle: mangle && withOutputJump(mangle),
  }),
};

const isLocalSource = r.sourceType('LOCAL');
const toRefusals = r.rule(r.destinationType('LOCAL'), r.jump(servicesChain));

/** A pod would drop packets from its own address. Its address is known only after IPVS has chosen the endpoint. */
const hairpinRules = cacheByObject(({ ports }: ServiceModel): Rule[] => {
  const local = ports.flatMap(({ endpoints }) => endpoints.filter((endpoint) => endpoint.local));
  return [...new Set(local.map(({ address }) => hostCidr(address)))].map((cidr) =>
    r.rule(
      r.comment('a pod that reaches itself through a service'),
      r.source(cidr),
      r.destination(cidr),
      r.not(isLocalSource),
      r.jump(markMasqueradeChain),
    ),
  );
});

/** Lets packets reach the virtual servers. Later rules close all other ports of the cluster IPs. */
const inputRules = cacheByObject((service: ServiceModel): Rule[] =>
  virtualServersOf(service)
    .filter(({ endpoints }) => endpoints.length > 0)
    .map(({ servicePort: { title, protocol, clusterIP, port: publicPort }, port }) =>
      r.rule(
        r.comment(`${title} virtual server`),
        r.protocol(protocol),
        r.destination(hostCidr(clusterIP)),
        r.destinationPort(protocol, port),
        ...(port === publicPort ? [] : [r.conntrackState('DNAT')]),
        r.accept(),
      ),
    ),
);

/**
 * Packets from IPVS do not pass FORWARD, so policies are also checked in OUTPUT. As in the other modes, they do not
 * apply between a pod and its own node.
 */
function withOutputJump(policies: DesiredTable): DesiredTable {
  if (policies.jumps.length === 0) return policies;
  const rule = r.rule(
    r.comment('kubernetes network policies after virtual servers'),
    r.match('addrtype', ...['--src-type', '--dst-type'].map((name) => ({ name, values: ['LOCAL'], negated: true }))),
    r.jump(policyChain),
  );
  return { ...policies, jumps: [...policies.jumps, { chain: 'OUTPUT', place: 'first', rule }] };
}

function prepend(table: DesiredTable, name: string, rules: readonly Rule[]): DesiredTable {
  const chains = table.chains.map((one) => (one.name === name ? { name, rules: [...rules, ...one.rules] } : one));
  return { ...table, chains };
}
