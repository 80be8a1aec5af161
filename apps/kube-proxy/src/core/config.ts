/** The settings that the model depends on. */
export interface ProxyConfig {
  /** The name of this node. Endpoints with this node name are local. */
  readonly nodeName: string;
  /**
   * CIDR range of all pods. Traffic from other addresses to cluster IPs is masqueraded. If the range is undefined, this
   * traffic is not masqueraded.
   */
  readonly clusterCidr?: string | undefined;
  /** Whether all traffic to cluster IPs is masqueraded. */
  readonly masqueradeAll: boolean;
  /** Bit of the packet mark that marks packets for masquerading, as a number such as 0x4000. */
  readonly masqueradeMark: number;
  /** Whether NodePorts are also open on 127.0.0.1, which needs the sysctl route_localnet. */
  readonly localhostNodePorts: boolean;
  /** Addresses of this node on which NodePorts are open; undefined for all. */
  readonly nodePortAddresses?: readonly string[] | undefined;
  /** IPv4 addresses of this node. Services of type LoadBalancer can use their ports if no process of the host does. */
  readonly ownAddresses?: readonly string[] | undefined;
}
