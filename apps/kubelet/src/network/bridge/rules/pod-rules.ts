import { familyOf, formatIp, hostCidr, joinHostPort, parseIp } from '@wherry/basics';
import type { HostPort } from '../../../pod/settings/host-ports.ts';
import type { NodeNetworkBackend } from '../network-settings.ts';
import { podNetworkNames } from '../pod-network-names.ts';
import type { PodRange } from '../pod-range.ts';

/** A host port, with an address of the pod that it is forwarded to. */
export interface PortMapping extends HostPort {
  readonly address: string;
}

/** A rule applies to packets that match all of its conditions. */
export interface PodRule {
  readonly input?: string;
  readonly output?: string;
  readonly from?: string;
  readonly notFrom?: string;
  readonly to?: string;
  readonly notTo?: string;
  readonly port?: { readonly protocol: HostPort['protocol']; readonly number: number };
  readonly action: 'accept' | 'drop' | 'return' | 'masquerade' | { readonly dnat: string };
}

/** The rules of the pod network in one family, in terms that both iptables and nftables have. */
export interface PodRules {
  readonly family: 4 | 6;
  /** For arriving packets, before their destination is translated. */
  readonly localhost: readonly PodRule[];
  /** For all leaving packets, before their source is translated. */
  readonly leaving: readonly PodRule[];
  /** For forwarded packets that a firewall of the host, such as Docker's, would drop. */
  readonly forward: readonly PodRule[];
  /** For connections to an address of the node that belong to no Service. */
  readonly hostPorts: readonly PodRule[];
  readonly postrouting: readonly PodRule[];
}

/** Writes the rules of the pod network. Calls must not overlap, because each reads the current rules first. */
export interface RuleWriter {
  /** Makes the kernel have these rules, whatever other programs have done to them. */
  write(rules: readonly PodRules[]): Promise<void>;
  /** Follows write(). Removes the rules of the other kind, and opens the firewalls of other programs for pods. */
  adaptHost(rules: readonly PodRules[]): Promise<void>;
}

const { bridge, vxlanDevices, wireguardDevice } = podNetworkNames;
/** With WireGuard, packets with the address of a pod may only use these devices. */
const privateDevices = [bridge, wireguardDevice, 'lo'];
const multicast = { 4: '224.0.0.0/4', 6: 'ff00::/8' } as const;

/**
 * Creates the rules for one family. Traffic that leaves the cluster is masqueraded with the node's address.
 * @param allPorts the host ports of both families
 */
export function podNetworkRules(
  { podCidr, clusterCidr }: PodRange,
  backend: NodeNetworkBackend,
  allPorts: readonly PortMapping[],
): PodRules {
  const family = familyOf(podCidr);
  const ports = allPorts.filter(({ address }) => familyOf(address) === family);
  const isEncrypted = backend === 'wireguard';
  return {
    family,
    localhost: [
      // The sysctl route_localnet, which host ports on 127.0.0.1 need, would let pods connect to 127.0.0.1 of the node.
      ...onlyIf(family === 4, { input: bridge, to: '127.0.0.0/8', action: 'drop' }),
      ...onlyIf(
        isEncrypted,
        ...privateDevices.map((input): PodRule => ({ input, action: 'return' })),
        { from: clusterCidr, action: 'drop' },
        { to: clusterCidr, action: 'drop' },
      ),
    ],
    leaving: onlyIf(isEncrypted, ...privateDevices.map((output): PodRule => ({ output, action: 'return' })), {
      to: clusterCidr,
      action: 'drop',
    }),
    forward: [
      { input: bridge, action: 'accept' },
      { output: bridge, action: 'accept' },
      // Traffic between other hosts and pods that this node only forwards, such as a NodePort connection to a pod on
      // another node.
      ...onlyIf(backend !== 'none', { from: clusterCidr, action: 'accept' }, { to: clusterCidr, action: 'accept' }),
    ],
    hostPorts: [
      // Linux cannot route packets from ::1 to a pod. A client that is refused at once goes on to 127.0.0.1.
      ...onlyIf(family === 6, { to: '::1/128', action: 'return' }),
      ...ports.flatMap(hostPortRules),
    ],
    postrouting: [
      // If a pod connects to itself through a host port, the reply must return through the node.
      ...ports.map(
        ({ address }): PodRule => ({ from: hostCidr(address), to: hostCidr(address), action: 'masquerade' }),
      ),
      // Connections from 127.0.0.1 to host ports get the node's address, because a pod could not reply to 127.0.0.1.
      ...onlyIf(family === 4, { from: '127.0.0.0/8', output: bridge, action: 'masquerade' }),
      { from: podCidr, to: clusterCidr, action: 'return' },
      { from: podCidr, notTo: multicast[family], action: 'masquerade' },
      // Replies must return through the tunnel. Otherwise, a strict filter for reverse paths drops them.
      ...onlyIf(backend === 'vxlan', { notFrom: clusterCidr, output: vxlanDevices[family], action: 'masquerade' }),
      ...onlyIf(isEncrypted, { notFrom: clusterCidr, output: wireguardDevice, action: 'masquerade' }),
    ],
  };
}

/**
 * The API accepts any text as a hostIP. As in upstream, a port is opened only in the family of its hostIP, and not at
 * all for a text that is no address. One invalid rule would make the kernel refuse the rules of all pods.
 */
function hostPortRules({ protocol, hostPort, hostIp, containerPort, address }: PortMapping): PodRule[] {
  const rule = { port: { protocol, number: hostPort }, action: { dnat: joinHostPort(address, containerPort) } };
  if (hostIp === undefined) return [rule];
  const ip = parseIp(hostIp);
  if (ip?.family !== familyOf(address)) return [];
  return [ip.value === 0n ? rule : { ...rule, to: hostCidr(formatIp(ip)) }];
}

function onlyIf(condition: boolean, ...rules: PodRule[]): PodRule[] {
  return condition ? rules : [];
}
