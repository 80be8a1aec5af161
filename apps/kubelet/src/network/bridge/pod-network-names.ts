/**
 * Names of the VXLAN device, routes and annotations of the pod network. If --pod-network-backend has changed, the
 * kubelet removes those that it no longer needs. `wherry reset` and `wherry down` (apps/wherry/src/reset/clean-host.ts)
 * remove all of them, and also the bridge `wherry0` with its veth pairs, and the iptables chains WHERRY-*.
 */
export const podNetworkNames = {
  vxlanDevice: 'wherry.1',
  /** Protocol number of the kubelet's routes (`ip route show proto 201`). */
  routeProtocol: '201',
  annotations: [
    'flannel.alpha.coreos.com/backend-type',
    'flannel.alpha.coreos.com/backend-data',
    'flannel.alpha.coreos.com/public-ip',
    'flannel.alpha.coreos.com/kube-subnet-manager',
    'wherry.io/pod-network',
  ],
} as const;

/** VXLAN network identifier, the same as flannel's. */
export const vxlanNetworkId = 1;
/** UDP port of the VXLAN tunnels. It is the default of Linux and flannel, and not IANA's 4789. */
export const vxlanPort = 8472;
/** Bytes that VXLAN adds to each packet: the outer Ethernet, IPv4, UDP and VXLAN headers. */
export const vxlanOverhead = 50;
