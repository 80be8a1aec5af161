import { wireguard } from '@wherry/api/wireguard';

/**
 * Names of everything that the pod network creates outside the node's directories. If a flag has changed, the kubelet
 * removes what it no longer needs. `wherry reset` and `wherry down` (apps/wherry/src/life-cycle/remove/clean-host.ts) remove all
 * of it.
 */
export const podNetworkNames = {
  /** The bridge that connects the pods of this node. The names of its veth pairs are `wh` and 12 hexadecimal digits. */
  bridge: 'wherry0',
  /** The tunnel of each family. */
  vxlanDevices: { 4: 'wherry.1', 6: 'wherry-v6.1' },
  wireguardDevice: wireguard.device,
  /** Protocol number of the kubelet's routes (`ip route show proto 201`, also with `-6`) and routing rules. */
  routeProtocol: '201',
  /** Chains in iptables and ip6tables. With nftables, WHERRY-FORWARD can be in both the nft and the legacy backend. */
  iptablesChains: ['WHERRY-FORWARD', 'WHERRY-POSTROUTING', 'WHERRY-HOSTPORTS', 'WHERRY-LOCALHOST', 'WHERRY-LEAVING'],
  nftablesTables: { 4: 'ip wherry', 6: 'ip6 wherry' },
  annotations: [
    'flannel.alpha.coreos.com/backend-type',
    'flannel.alpha.coreos.com/backend-data',
    'flannel.alpha.coreos.com/backend-v6-data',
    'flannel.alpha.coreos.com/public-ip',
    'flannel.alpha.coreos.com/public-ipv6',
    'flannel.alpha.coreos.com/kube-subnet-manager',
    'wherry.io/pod-network',
    wireguard.keyAnnotation,
    wireguard.relaysAnnotation,
  ],
} as const;

/** VXLAN network identifier, the same as flannel's. */
export const vxlanNetworkId = 1;
/** UDP port of the VXLAN tunnels. It is the default of Linux and flannel, and not IANA's 4789. */
export const vxlanPort = 8472;
/** Bytes that VXLAN adds to each packet, by family: the outer Ethernet, IP, UDP and VXLAN headers. */
export const vxlanOverhead = { 4: 50, 6: 70 } as const;
/** Bytes that WireGuard adds to each packet over IPv6. It also applies to IPv4, where a path often has less room. */
export const wireguardOverhead = 80;
