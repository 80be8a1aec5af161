import { labelToIp } from './addresses.ts';
import type { EndpointSet, EndpointView, PortView, ServiceView, ClusterSnapshot } from './cluster-index.ts';
import type { ZoneConfig } from './zone.ts';

/** The object behind a name in the cluster domain. */
export type NameTarget =
  | { readonly kind: 'none' }
  /** A name without records that exists because there are names below it. */
  | { readonly kind: 'empty' }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'external'; readonly target: string }
  | {
      readonly kind: 'addresses';
      readonly ips: readonly string[];
      readonly ports: readonly PortView[];
      readonly target: string;
    }
  | {
      readonly kind: 'endpoints';
      readonly v4: readonly EndpointView[];
      readonly v6: readonly EndpointView[];
      /** Whether a port matches the port name in the question. Undefined if the question names no port. */
      readonly matches: ((port: PortView) => boolean) | undefined;
      readonly service: string;
    };

/** Version of the Kubernetes DNS specification. */
const dnsSchemaVersion = '1.1.0';
const none: NameTarget = { kind: 'none' };
const empty: NameTarget = { kind: 'empty' };

/** Finds the object for a name. @param labelsInZone labels of the name without the cluster domain */
export function findNameTarget(
  labelsInZone: readonly string[],
  snapshot: ClusterSnapshot,
  zone: ZoneConfig,
): NameTarget {
  const kind = labelsInZone.at(-1);
  if (kind === undefined) return empty;
  const namespace = labelsInZone.at(-2);
  if (kind === 'svc' || kind === 'pod') {
    if (namespace === undefined) return empty;
    if (labelsInZone.length === 2) return snapshot.hasNamespace(namespace) ? empty : none;
    return kind === 'svc'
      ? findService(labelsInZone, namespace, snapshot, zone)
      : findPod(labelsInZone, namespace, snapshot, zone);
  }
  if (labelsInZone.length === 1 && kind === 'dns-version') return { kind: 'text', text: dnsSchemaVersion };
  if (kind === 'dns' && labelsInZone.length === 1) return empty;
  if (kind === 'dns' && labelsInZone.length === 2 && namespace === 'ns') {
    return { kind: 'addresses', ips: zone.ownAddresses, ports: [], target: `ns.dns.${zone.domain}` };
  }
  return none;
}

function findPod(
  [label = '', ...others]: readonly string[],
  namespace: string,
  snapshot: ClusterSnapshot,
  zone: ZoneConfig,
): NameTarget {
  if (others.length !== 2 || zone.pods === 'disabled' || !snapshot.hasNamespace(namespace)) return none;
  const ip = labelToIp(label);
  if (ip === undefined || (zone.pods === 'verified' && !snapshot.hasPod(namespace, ip))) return none;
  return { kind: 'addresses', ips: [ip], ports: [], target: '' };
}

/** Finds a name of the form [_port._protocol. | endpoint.]name.namespace.svc. */
function findService(
  labelsInZone: readonly string[],
  namespace: string,
  snapshot: ClusterSnapshot,
  zone: ZoneConfig,
): NameTarget {
  const name = labelsInZone.at(-3) ?? '';
  const labelsBelow = labelsInZone.slice(0, -3);
  const service = snapshot.service(namespace, name);
  if (service === undefined || labelsBelow.length > 2) return none;
  if (service.kind === 'external') return labelsBelow.length === 0 ? service : none;
  const fullName = `${name}.${namespace}.svc.${zone.domain}`;
  const [first = '', second] = labelsBelow;
  if (labelsBelow.length === 1) {
    const endpoints = snapshot.endpoints(namespace, name);
    if (first.startsWith('_')) return findProtocolName(first, service, endpoints);
    const namedEndpoints = endpoints.byLabel.get(first) ?? [];
    const v4 = namedEndpoints.filter(({ ip }) => !ip.includes(':'));
    const v6 = namedEndpoints.filter(({ ip }) => ip.includes(':'));
    return namedEndpoints.length === 0 ? none : { kind: 'endpoints', v4, v6, matches: undefined, service: fullName };
  }
  const matches = second === undefined ? undefined : portMatcher(first, second);
  if (service.kind === 'clusterIp') {
    const ports = matches === undefined ? service.ports : service.ports.filter(matches);
    if (matches !== undefined && ports.length === 0) return none;
    return { kind: 'addresses', ips: service.ips, ports, target: fullName };
  }
  const { v4, v6 } = snapshot.endpoints(namespace, name);
  const hasMatchingPort = ({ ports }: EndpointView): boolean => matches === undefined || ports.some(matches);
  return v4.some(hasMatchingPort) || v6.some(hasMatchingPort)
    ? { kind: 'endpoints', v4, v6, matches, service: fullName }
    : none;
}

/** Finds a name such as `_tcp.name`. It has no records, but exists if the Service has a port with this protocol. */
function findProtocolName(label: string, service: ServiceView, { v4, v6 }: EndpointSet): NameTarget {
  const hasProtocol = ({ protocol }: PortView): boolean => `_${protocol}` === label;
  if (service.kind === 'clusterIp') return service.ports.some(hasProtocol) ? empty : none;
  return [v4, v6].some((list) => list.some(({ ports }) => ports.some(hasProtocol))) ? empty : none;
}

function portMatcher(port: string, protocol: string): (view: PortView) => boolean {
  const withoutUnderscore = (label: string): string => (label.startsWith('_') ? label.slice(1) : label);
  const portName = withoutUnderscore(port);
  const protocolName = withoutUnderscore(protocol);
  return (view) => view.name === portName && view.protocol === protocolName;
}
