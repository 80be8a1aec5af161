import { hostname, networkInterfaces } from 'node:os';
import type { Node } from '@wherry/api';
import { withoutAnnounced } from '../announcer/pool-addresses.ts';
import type { ProxyConfig } from '../core/config.ts';
import { primaryAddress } from '../core/node.ts';
import { nodePortAddresses } from '../core/nodeport-addresses.ts';
import { ipv4ClusterCidr, type ProxyFlags } from '../flags.ts';

/** Returns the name of this node: --hostname-override or the hostname, in lower case as in the kubelet. */
export function nodeNameOf(flags: ProxyFlags): string {
  return (flags.hostnameOverride ?? hostname()).trim().toLowerCase();
}

/** Computes the settings for the model. `node` is needed only for --nodeport-addresses=primary. */
export function createProxyConfig(flags: ProxyFlags, node: Node | undefined): ProxyConfig {
  const primary = flags.bindAddress === '0.0.0.0' ? primaryAddress(node) : flags.bindAddress;
  const interfaces = withoutAnnounced(networkInterfaces());
  const own = interfaces.map(({ address }) => address);
  const addresses = nodePortAddresses(flags.nodeportAddresses, own, primary);
  return {
    nodeName: nodeNameOf(flags),
    clusterCidr: ipv4ClusterCidr(flags),
    masqueradeAll: flags.masqueradeAll,
    masqueradeMark: 2 ** flags.iptablesMasqueradeBit,
    localhostNodePorts: flags.iptablesLocalhostNodeports,
    nodePortAddresses: addresses,
    ownAddresses: interfaces.flatMap(({ address, family, internal }) =>
      family === 'IPv4' && !internal ? [address] : [],
    ),
  };
}
