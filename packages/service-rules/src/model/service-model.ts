import type { EndpointSlice, Service } from '@wherry/api';
import type { ProxyConfig } from './config.ts';
import { endpointsOfPort, endpointText, selectUsableEndpoints, type ProxyEndpoint } from './endpoints.ts';
import { entranceOf, type Entrance } from './external-ips.ts';
import { proxiedPorts, type PortProtocol, type ProxiedPort } from './service-ports.ts';

/** A Service with its EndpointSlices. Both come from the informers' caches and must not be modified. */
export interface ServiceView {
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
}

export interface ServiceModel {
  readonly ports: readonly ServicePort[];
  readonly udpPorts: readonly UdpServicePort[];
  readonly sharedPorts: readonly SharedPort[];
}

/** A port of a Service with the endpoints to which this node sends its traffic. */
export interface ServicePort extends ProxiedPort {
  /** The addresses in `nodeIPs` that this node has. */
  readonly ownIPs: readonly string[];
  /** Whether any node has a usable endpoint. */
  readonly hasEndpoints: boolean;
  /** Whether the port has endpoints, and a NodePort or an address for clients outside the cluster. */
  readonly servesExternal: boolean;
  /** The endpoints for the traffic policy Cluster. Empty if no traffic has this policy. */
  readonly clusterEndpoints: readonly ProxyEndpoint[];
  /** The endpoints for the traffic policy Local. Empty if no traffic has this policy. */
  readonly localEndpoints: readonly ProxyEndpoint[];
  /** The endpoints for both policies, without duplicates. */
  readonly endpoints: readonly ProxyEndpoint[];
}

/**
 * A load balancer port at an address of this node. Traffic goes to the Service while no process of the host uses the
 * port.
 */
export interface SharedPort {
  readonly protocol: PortProtocol;
  readonly address: string;
  readonly port: number;
}

/**
 * The addresses and endpoints of a UDP port of a Service. As long as the Service does not change, the object stays the
 * same.
 */
export interface UdpServicePort {
  /** All addresses of the Service: cluster IP, external IPs and load balancer addresses. */
  readonly addresses: readonly string[];
  readonly port: number;
  readonly nodePort?: number | undefined;
  /** The endpoints that receive traffic, as address:port. */
  readonly endpoints: readonly string[];
}

/** @param lost entrances at external IPs that belong to other Services */
export function serviceModel(view: ServiceView, config: ProxyConfig, lost: ReadonlySet<Entrance>): ServiceModel {
  const ports = proxiedPorts(view.service, config.family).map((port): ServicePort => {
    const { cluster, local } = selectUsableEndpoints(endpointsOfPort(port, view.slices, config), config);
    const externalIPs = port.externalIPs.filter((address) => !lost.has(entranceOf(port, address)));
    const ownIPs = port.nodeIPs.filter((ip) => config.ownAddresses?.includes(ip));
    const isExternal = port.nodePort !== undefined || externalIPs.length + port.balancerIPs.length + ownIPs.length > 0;
    const hasEndpoints = cluster.length > 0;
    const servesExternal = isExternal && hasEndpoints;
    // Pods and this node reach all endpoints through external addresses, even with externalTrafficPolicy Local.
    const clusterEndpoints = !port.internalLocal || servesExternal ? cluster : [];
    const localEndpoints = port.internalLocal || (servesExternal && port.externalLocal) ? local : [];
    const endpoints = [...new Set([...clusterEndpoints, ...localEndpoints])];
    return { ...port, externalIPs, ownIPs, hasEndpoints, servesExternal, clusterEndpoints, localEndpoints, endpoints };
  });
  return {
    ports,
    udpPorts: ports.filter(({ protocol }) => protocol === 'udp').map(udpPort),
    sharedPorts: ports.flatMap(({ servesExternal, ownIPs, protocol, port }) =>
      servesExternal ? ownIPs.map((address) => ({ protocol, address, port })) : [],
    ),
  };
}

function udpPort({
  clusterIP,
  externalIPs,
  balancerIPs,
  nodeIPs,
  port,
  nodePort,
  endpoints,
}: ServicePort): UdpServicePort {
  const addresses = [clusterIP, ...externalIPs, ...balancerIPs, ...nodeIPs];
  return { addresses, port, nodePort, endpoints: endpoints.map(endpointText) };
}
