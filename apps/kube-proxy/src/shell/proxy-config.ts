import { hostname, networkInterfaces } from 'node:os';
import type { Node } from '@wherry/api';
import { addressesIn, addressIn, cidrsIn, type IpFamily, type ProxyConfig } from '@wherry/service-rules';
import { announcedIpv6Addresses, findIpv6Link } from '../announcer/ipv6-links.ts';
import { withoutAnnounced } from '../announcer/pool-addresses.ts';
import { podCidrOf, primaryAddress } from '../core/node.ts';
import { nodePortAddresses } from '../core/nodeport-addresses.ts';
import { apiEndpointOf, hasLocalhostNodePorts, type ProxyFlags } from '../flags.ts';

/** Returns the name of this node: --hostname-override or the hostname, in lower case as in the kubelet. */
export function nodeNameOf(flags: ProxyFlags): string {
  return (flags.hostnameOverride ?? hostname()).trim().toLowerCase();
}

/** Computes the settings for the model. `node` provides the zone, the primary address and the range of pods. */
export function createProxyConfig(family: IpFamily, flags: ProxyFlags, node: Node | undefined): ProxyConfig {
  const bound = addressIn(family, flags.bindAddress);
  const primary = bound === undefined || bound === '0.0.0.0' || bound === '::' ? primaryAddress(node, family) : bound;
  const announced = family === 6 ? announcedIpv6Addresses() : [];
  const interfaces = withoutAnnounced(networkInterfaces()).filter(({ address }) => !announced.includes(address));
  const own = interfaces.map(({ address }) => address);
  const addresses = nodePortAddresses(family, flags.nodeportAddresses, own, primary);
  // Only link-local addresses have a scope. They come and go with the interfaces of pods.
  const reachable = interfaces.filter(({ internal, scopeid }) => !internal && !scopeid);
  const apiEndpoint = apiEndpointOf(flags);
  return {
    family,
    nodeName: nodeNameOf(flags),
    zone: node?.metadata.labels?.['topology.kubernetes.io/zone'],
    clusterCidr: cidrsIn(family, flags.clusterCidr?.split(',') ?? [])[0],
    masqueradeAll: flags.masqueradeAll,
    masqueradeMark: 2 ** flags.iptablesMasqueradeBit,
    localhostNodePorts: family === 4 && hasLocalhostNodePorts(flags),
    nodePortAddresses: addresses,
    ownAddresses: addressesIn(
      family,
      reachable.map(({ address }) => address),
    ),
    apiEndpoint: addressIn(family, apiEndpoint?.address) === undefined ? undefined : apiEndpoint,
    podBridge: family === 6 ? findPodBridge(node) : undefined,
  };
}

function findPodBridge(node: Node | undefined): string | undefined {
  const network = node && podCidrOf(node, 6)?.split('/')[0];
  const device = network === undefined ? undefined : findIpv6Link(network);
  // The kernel allows characters in the name that have a meaning in rules.
  return device !== undefined && /^\w[\w.-]*$/.test(device) ? device : undefined;
}
