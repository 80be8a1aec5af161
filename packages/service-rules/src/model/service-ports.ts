import type { Service } from '@wherry/api';
import { loadBalancerSource } from '@wherry/api/load-balancer';
import type { PortProtocol } from '@wherry/network-policy';
import { addressesIn, addressIn, cidrsIn, type IpFamily } from './family.ts';

export type { PortProtocol };

/** A port of a Service whose traffic kube-proxy routes. */
export interface ProxiedPort {
  /** namespace/name:port, or namespace/name if the port has no name. */
  readonly title: string;
  /** Name of the port in the Service and its EndpointSlices; '' if it has none. */
  readonly portName: string;
  readonly protocol: PortProtocol;
  readonly clusterIP: string;
  readonly port: number;
  readonly nodePort?: number | undefined;
  /** spec.externalIPs of the Service. Administrators must route them to the nodes. */
  readonly externalIPs: readonly string[];
  /** Load balancer addresses with the ipMode VIP. Packets reach the node with this destination address. */
  readonly balancerIPs: readonly string[];
  /**
   * Addresses of nodes that serve as load balancer addresses of the Service. Processes of the host have priority at
   * their ports.
   */
  readonly nodeIPs: readonly string[];
  /** CIDR ranges of the clients that may use the load balancer; undefined for all clients. */
  readonly sourceRanges?: readonly string[] | undefined;
  /** Time for which a client keeps its endpoint after its last new connection (sessionAffinity ClientIP). */
  readonly affinitySeconds?: number | undefined;
  /** Whether internalTrafficPolicy is Local. */
  readonly internalLocal: boolean;
  /** Whether externalTrafficPolicy is Local. */
  readonly externalLocal: boolean;
}

const defaultAffinitySeconds = 10_800;

/**
 * Returns the ports of a Service that kube-proxy routes in a family. Headless and ExternalName Services have none, and neither
 * do Services with the label service.kubernetes.io/service-proxy-name.
 */
export function proxiedPorts(service: Service, family: IpFamily): ProxiedPort[] {
  const spec = service.spec;
  const clusterIP = clusterIPOf(service, family);
  if (spec === undefined || clusterIP === undefined || spec.type === 'ExternalName') return [];
  if (service.metadata?.labels?.['service.kubernetes.io/service-proxy-name'] !== undefined) return [];
  const external = spec.type === 'NodePort' || spec.type === 'LoadBalancer';
  const externalIPs = addressesIn(family, spec.externalIPs ?? []);
  const ingress = spec.type === 'LoadBalancer' ? (service.status?.loadBalancer?.ingress ?? []) : [];
  const sharesNodes = loadBalancerSource(service) === 'nodes';
  const vips = ingress.flatMap(({ ip, ipMode }) => (ip !== undefined && ipMode !== 'Proxy' ? [ip] : []));
  const nodeIPs = sharesNodes
    ? addressesIn(
        family,
        ingress.map(({ ip }) => ip),
      )
    : [];
  const ports: ProxiedPort[] = [];
  for (const port of spec.ports ?? []) {
    const protocol = toProtocol(port.protocol);
    if (protocol === undefined) continue;
    const name = `${service.metadata?.namespace ?? ''}/${service.metadata?.name ?? ''}`;
    ports.push({
      title: port.name === undefined || port.name === '' ? name : `${name}:${port.name}`,
      portName: port.name ?? '',
      protocol,
      clusterIP,
      port: port.port,
      nodePort: external && port.nodePort ? port.nodePort : undefined,
      externalIPs,
      balancerIPs: sharesNodes ? [] : addressesIn(family, vips),
      // For SCTP, it is not possible to check whether a process of the host uses the port.
      nodeIPs: protocol === 'sctp' ? [] : nodeIPs,
      sourceRanges: spec.type === 'LoadBalancer' ? sourceRanges(service, family) : undefined,
      affinitySeconds:
        spec.sessionAffinity === 'ClientIP'
          ? (spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? defaultAffinitySeconds)
          : undefined,
      internalLocal: spec.internalTrafficPolicy === 'Local',
      externalLocal: (external || externalIPs.length > 0) && spec.externalTrafficPolicy === 'Local',
    });
  }
  return ports;
}

/** Returns the cluster IP of a Service in a family, or undefined if the Service does not have this family. */
export function clusterIPOf({ spec }: Service, family: IpFamily): string | undefined {
  return addressIn(family, spec?.clusterIP) ?? addressesIn(family, spec?.clusterIPs ?? [])[0];
}

/** Returns the load balancer addresses of a family that a Service has from the pool. */
export function poolAddressesOf(service: Service, family: IpFamily): string[] {
  if (loadBalancerSource(service) !== 'pool') return [];
  // A Service that has changed from node addresses to the pool can still have addresses of nodes, with the ipMode Proxy.
  const ingress = (service.status?.loadBalancer?.ingress ?? []).filter(({ ipMode }) => ipMode !== 'Proxy');
  return addressesIn(
    family,
    ingress.map(({ ip }) => ip),
  );
}

/**
 * Returns the ranges of a family in loadBalancerSourceRanges, or undefined if all clients are allowed. As in upstream,
 * each family of a dual-stack Service is restricted only by its own ranges. If no range has a family of the Service, the
 * result is empty, which allows no client.
 */
function sourceRanges(service: Service, family: IpFamily): readonly string[] | undefined {
  // The annotation is the older form of the field.
  const annotation = service.metadata.annotations?.['service.beta.kubernetes.io/load-balancer-source-ranges']?.trim();
  const ranges = service.spec.loadBalancerSourceRanges ?? (annotation ? annotation.split(',') : undefined);
  if (ranges === undefined || ranges.length === 0) return undefined;
  const cidrs = cidrsIn(family, ranges);
  const other = family === 4 ? 6 : 4;
  if (cidrs.length === 0 && clusterIPOf(service, other) !== undefined && cidrsIn(other, ranges).length > 0)
    return undefined;
  return cidrs.some((cidr) => cidr.endsWith('/0')) ? undefined : cidrs;
}

function toProtocol(protocol: string | undefined): PortProtocol | undefined {
  const lower = (protocol ?? 'TCP').toLowerCase();
  return lower === 'tcp' || lower === 'udp' || lower === 'sctp' ? lower : undefined;
}
