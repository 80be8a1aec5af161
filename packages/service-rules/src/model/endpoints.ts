import type { Endpoint, EndpointSlice } from '@wherry/api';
import { joinHostPort } from '@wherry/basics/ip';
import { addressToNumber, compareAddresses } from '@wherry/network-policy';
import type { ProxyConfig } from './config.ts';
import { addressIn, familyName } from './family.ts';
import type { ProxiedPort } from './service-ports.ts';

/** An endpoint of a Service port. */
export interface ProxyEndpoint {
  readonly address: string;
  readonly port: number;
  readonly ready: boolean;
  readonly serving: boolean;
  readonly terminating: boolean;
  /** True if the endpoint is on this node. */
  readonly local: boolean;
  readonly hints?: Endpoint['hints'];
}

/**
 * The endpoints that receive traffic with the traffic policy Cluster, and those that receive it with the policy Local.
 */
export interface UsableEndpoints {
  readonly cluster: readonly ProxyEndpoint[];
  readonly local: readonly ProxyEndpoint[];
}

/**
 * Returns the endpoints of one port from the slices of its Service, without duplicates and sorted by address and port.
 */
export function endpointsOfPort(
  port: ProxiedPort,
  slices: readonly EndpointSlice[],
  { nodeName, family }: Pick<ProxyConfig, 'nodeName' | 'family'>,
): ProxyEndpoint[] {
  const found = new Map<string, ProxyEndpoint>();
  for (const slice of slices) {
    if (slice.addressType !== familyName(family)) continue;
    for (const slicePort of slice.ports ?? []) {
      const sameProtocol = (slicePort.protocol ?? 'TCP').toLowerCase() === port.protocol;
      if ((slicePort.name ?? '') !== port.portName || !sameProtocol || !isPortNumber(slicePort.port)) continue;
      for (const { addresses, conditions, nodeName: node, hints } of slice.endpoints ?? []) {
        // Only the first address is used, because the API defines all addresses of an endpoint as equivalent.
        const address = addressIn(family, addresses[0]);
        if (address === undefined) continue;
        const ready = conditions?.ready ?? true;
        const endpoint: ProxyEndpoint = {
          address,
          port: slicePort.port,
          ready,
          serving: conditions?.serving ?? ready,
          terminating: conditions?.terminating ?? false,
          local: node !== undefined && node === nodeName,
          hints,
        };
        const key = endpointText(endpoint);
        const other = found.get(key);
        // An endpoint can be in two slices for a short time while its controller moves it. The ready entry has
        // priority.
        if (other === undefined || (!other.ready && endpoint.ready)) found.set(key, endpoint);
      }
    }
  }
  return Array.from(found.values(), (endpoint) => ({ endpoint, rank: addressToNumber(endpoint.address) }))
    .toSorted((a, b) => compareAddresses(a.rank, b.rank) || a.endpoint.port - b.endpoint.port)
    .map(({ endpoint }) => endpoint);
}

/**
 * Selects the ready endpoints. If there are none, selects those that are terminating but still serving (KEP-1669).
 * With the policy Cluster, close endpoints are preferred.
 */
export function selectUsableEndpoints(
  endpoints: readonly ProxyEndpoint[],
  { nodeName, zone }: ProxyConfig,
): UsableEndpoints {
  const close = hinted(endpoints, 'forNodes', nodeName) ?? hinted(endpoints, 'forZones', zone);
  return { cluster: close ?? usable(endpoints), local: usable(endpoints.filter((endpoint) => endpoint.local)) };
}

/** Returns `10.0.0.1:80` or `[fd00::1]:80`. */
export function endpointText({ address, port }: ProxyEndpoint): string {
  return joinHostPort(address, port);
}

/** The API accepts any number as the port of a slice, and one impossible port would make the whole sync fail. */
function isPortNumber(port: number | undefined): port is number {
  return port !== undefined && port >= 1 && port <= 65_535;
}

/** Returns the ready endpoints for a node or zone. Incomplete hints are ignored, because they could overload an endpoint. */
function hinted(
  endpoints: readonly ProxyEndpoint[],
  kind: 'forNodes' | 'forZones',
  place: string | undefined,
): ProxyEndpoint[] | undefined {
  const ready = endpoints.filter((endpoint) => endpoint.ready);
  if (!ready.every(({ hints }) => hints?.[kind]?.length)) return undefined;
  const close = ready.filter(({ hints }) => hints?.[kind]?.some(({ name }) => name === place));
  return close.length > 0 ? close : undefined;
}

function usable(endpoints: readonly ProxyEndpoint[]): readonly ProxyEndpoint[] {
  const ready = endpoints.filter((endpoint) => endpoint.ready);
  return ready.length > 0 ? ready : endpoints.filter((endpoint) => endpoint.serving && endpoint.terminating);
}
