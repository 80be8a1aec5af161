import { isIPv4 } from 'node:net';
import {
  accept,
  diff,
  destination,
  destinationPort,
  destinationType,
  dnat,
  drop,
  protocol,
  type DesiredTable,
  type Rule,
  inInterface,
  type Iptables,
  jump,
  masquerade,
  not,
  outInterface,
  returnFromChain,
  type Ownership,
  rule,
  type RuleSet,
  source,
  comment,
} from '@wherry/node-iptables';
import type { HostPort } from '../../pod/settings/host-ports.ts';
import { podNetworkNames } from './pod-network-names.ts';

/** Name of the bridge that connects the pods of this node. */
export const bridgeName = 'wherry0';

/** A host port, with the address of the pod that it is forwarded to. */
export interface PortMapping extends HostPort {
  readonly address: string;
}

/**
 * How pods on other nodes are reached: through routes (host-gw), through tunnels (vxlan), or by other means that the
 * kubelet does not manage (none).
 */
export type NodeNetworkBackend = 'none' | 'host-gw' | 'vxlan';

const ownership: Ownership = {
  names: ['WHERRY-FORWARD', 'WHERRY-POSTROUTING', 'WHERRY-HOSTPORTS', 'WHERRY-LOCALHOST'],
  prefixes: [],
};

/**
 * Rules that prevent pods from connecting to 127.0.0.1 of the node. The sysctl route_localnet would allow this; it is
 * needed for host ports on 127.0.0.1.
 */
const localhostRules: DesiredTable = {
  chains: [{ name: 'WHERRY-LOCALHOST', rules: [rule(inInterface(bridgeName), destination('127.0.0.0/8'), drop())] }],
  jumps: [
    {
      chain: 'PREROUTING',
      rule: rule(comment('wherry: localhost of the node'), jump('WHERRY-LOCALHOST')),
      place: 'first',
    },
  ],
};

/**
 * Creates the iptables rules for the pod network. Traffic of pods is forwarded even if the host drops all other
 * forwarded traffic. Traffic that leaves the cluster is masqueraded with the node's address.
 */
export function podNetworkRules(
  podCidr: string,
  clusterCidr: string,
  nodeNetwork: NodeNetworkBackend,
  ports: readonly PortMapping[],
): RuleSet {
  return {
    mangle: localhostRules,
    filter: {
      chains: [
        {
          name: 'WHERRY-FORWARD',
          rules: [
            rule(inInterface(bridgeName), accept()),
            rule(outInterface(bridgeName), accept()),
            // Traffic between other hosts and pods that this node only forwards, such as a NodePort connection to a pod
            // on another node.
            ...(nodeNetwork === 'none'
              ? []
              : [rule(source(clusterCidr), accept()), rule(destination(clusterCidr), accept())]),
          ],
        },
      ],
      jumps: [
        {
          chain: 'FORWARD',
          rule: rule(comment('wherry: traffic of pods'), jump('WHERRY-FORWARD')),
          place: 'last',
        },
      ],
    },
    nat: {
      chains: [
        {
          name: 'WHERRY-POSTROUTING',
          rules: [
            // If a pod connects to itself through a host port, the reply must return through the node.
            ...ports.map(({ address }) => rule(source(`${address}/32`), destination(`${address}/32`), masquerade())),
            // Connections from 127.0.0.1 to host ports get the node's address, because a pod could not reply to
            // 127.0.0.1.
            rule(source('127.0.0.0/8'), outInterface(bridgeName), masquerade()),
            rule(source(podCidr), destination(clusterCidr), returnFromChain()),
            rule(source(podCidr), not(destination('224.0.0.0/4')), masquerade()),
            // Replies must return through the tunnel. Otherwise, a strict rp_filter drops them.
            ...(nodeNetwork === 'vxlan'
              ? [rule(not(source(clusterCidr)), outInterface(podNetworkNames.vxlanDevice), masquerade())]
              : []),
          ],
        },
        { name: 'WHERRY-HOSTPORTS', rules: ports.filter(isIPv4Port).map(hostPortRule) },
      ],
      jumps: [
        ...(['PREROUTING', 'OUTPUT'] as const).map((chain) => ({
          chain,
          rule: rule(comment('wherry: host ports'), destinationType('LOCAL'), jump('WHERRY-HOSTPORTS')),
          place: 'last' as const,
        })),
        {
          chain: 'POSTROUTING',
          rule: rule(comment('wherry: pods leaving the cluster'), jump('WHERRY-POSTROUTING')),
          place: 'last',
        },
      ],
    },
  };
}

/**
 * The API accepts any text as a hostIP. As in upstream, a port with an IPv6 address or another text is not opened. One
 * such rule would make iptables refuse the rules of all pods.
 */
function isIPv4Port({ hostIp }: PortMapping): boolean {
  return hostIp === undefined || isIPv4(hostIp);
}

function hostPortRule({ protocol: name, hostPort, hostIp, containerPort, address }: PortMapping): Rule {
  const to = dnat(`${address}:${containerPort}`);
  const where = hostIp === undefined ? [] : [destination(`${hostIp}/32`)];
  return rule(...where, protocol(name), destinationPort(name, hostPort), to);
}

/** Changes the current iptables rules of the pod network to the given ones. */
export async function syncRules(iptables: Iptables, rules: RuleSet): Promise<void> {
  const observed = await iptables.save();
  const difference = diff(rules, observed, ownership);
  await iptables.restore(difference.input);
}
