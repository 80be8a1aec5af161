import type { IpFamily } from './family.ts';

/** The settings that the model depends on. */
export interface ProxyConfig {
  /** A model has only addresses and ranges of this family, in their canonical spelling. */
  readonly family: IpFamily;
  /** The name of this node. Endpoints with this node name are local. */
  readonly nodeName: string;
  /** The label topology.kubernetes.io/zone of this node. */
  readonly zone?: string | undefined;
  /**
   * CIDR range of all pods. Traffic from other addresses to cluster IPs is masqueraded. If the range is undefined, this
   * traffic is not masqueraded.
   */
  readonly clusterCidr?: string | undefined;
  /** Whether all traffic to cluster IPs is masqueraded. */
  readonly masqueradeAll: boolean;
  /** Bit of the packet mark that marks packets for masquerading, as a number such as 0x4000. */
  readonly masqueradeMark: number;
  /** Whether NodePorts are also open on 127.0.0.1, which needs the sysctl route_localnet. Never true for IPv6. */
  readonly localhostNodePorts: boolean;
  /** Addresses of this node on which NodePorts are open; undefined for all. */
  readonly nodePortAddresses?: readonly string[] | undefined;
  /** Addresses of this node. Services of type LoadBalancer can use their ports if no process of the host does. */
  readonly ownAddresses?: readonly string[] | undefined;
  readonly apiEndpoint?: ApiEndpoint | undefined;
  /** Only for IPv6: the interface that this node's pods share, on which they have link-local addresses too. */
  readonly podBridge?: string | undefined;
}

/** The address of the API that the control planes announce, in its canonical spelling, and its only open TCP port. */
export interface ApiEndpoint {
  readonly address: string;
  readonly port: number;
}
