import { isNodeReady, type Endpoint, type Node, type Service } from '@wherry/api';
import { quantityMilliValue } from '@wherry/apimachinery';
import { hasAutoTopology } from '../runner/indexes.ts';
import { endpointKey, zoneLabel } from './endpoint.ts';

export interface Hints {
  /** The endpoints that are missing get no hints. */
  readonly byEndpoint: ReadonlyMap<Endpoint, Endpoint['hints']>;
  /** Upstream's reason why the annotation topology-mode has no effect. */
  readonly problem?: string;
}

/** An endpoint may receive this multiple of its fair share of the traffic. */
const maxOverload = 1.2;

/**
 * Chooses the zones and nodes whose clients should use each ready endpoint.
 * @param nodes all nodes; needed only for the annotation
 */
export function hintsFor(service: Service, endpoints: readonly Endpoint[], nodes: readonly Node[]): Hints {
  const ready = endpoints.filter(({ conditions }) => conditions?.ready === true);
  if (hasAutoTopology(service)) return divideBetweenZones(ready, nodes);
  const { trafficDistribution } = service.spec;
  const hinted = (trafficDistribution ? ready : []).flatMap((endpoint) => {
    const { zone, nodeName } = endpoint;
    const hints = {
      ...(zone && { forZones: [{ name: zone }] }),
      ...(nodeName && trafficDistribution === 'PreferSameNode' && { forNodes: [{ name: nodeName }] }),
    };
    return Object.keys(hints).length === 0 ? [] : [[endpoint, hints] as const];
  });
  return { byEndpoint: new Map(hinted) };
}

/** Returns the zone and the CPU of a node that is expected to send traffic, or undefined for other nodes. */
export function weightOf(node: Node | undefined): { zone: string | undefined; cpuMilli: number } | undefined {
  const labels = node?.metadata.labels ?? {};
  const isControlPlane = ['control-plane', 'master'].some((role) => `node-role.kubernetes.io/${role}` in labels);
  if (isControlPlane || !isNodeReady(node)) return undefined;
  return { zone: labels[zoneLabel], cpuMilli: quantityMilliValue(node?.status?.allocatable?.['cpu'] ?? '0') };
}

/** Gives each zone a share of the endpoints that matches its share of the CPU. Endpoints stay in their zone if they can. */
function divideBetweenZones(endpoints: readonly Endpoint[], nodes: readonly Node[]): Hints {
  const counts = endpoints.every(({ zone }) => zone)
    ? countsByZone(endpoints.length, nodes)
    : 'One or more endpoints do not have a zone specified';
  if (typeof counts === 'string') return { byEndpoint: new Map(), problem: counts };
  const byEndpoint = new Map<Endpoint, Endpoint['hints']>();
  const assign = (endpoint: Endpoint, name: string): boolean => {
    const free = counts.get(name) ?? 0;
    if (free === 0) return false;
    counts.set(name, free - 1);
    byEndpoint.set(endpoint, { forZones: [{ name }] });
    return true;
  };
  const sorted = endpoints.toSorted((a, b) => (endpointKey(a) < endpointKey(b) ? -1 : 1));
  const surplus = sorted.filter((endpoint) => !assign(endpoint, endpoint.zone ?? ''));
  for (const endpoint of surplus) counts.keys().some((zone) => assign(endpoint, zone));
  return { byEndpoint };
}

/** Returns the number of endpoints for each zone, or the reason why they cannot be divided fairly. */
function countsByZone(total: number, nodes: readonly Node[]): Map<string, number> | string {
  const weights = nodes.flatMap((node) => weightOf(node) ?? []);
  if (weights.length === 0 || weights.some(({ zone, cpuMilli }) => !zone || cpuMilli === 0))
    return 'Insufficient Node information: allocatable CPU or zone not specified on one or more nodes';
  const cpuOf = (list: typeof weights): number => list.reduce((sum, { cpuMilli }) => sum + cpuMilli, 0);
  const zones = [...Map.groupBy(weights, ({ zone }) => zone ?? '')]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, own]) => ({ name, fair: (total * cpuOf(own)) / cpuOf(weights), count: 0 }));
  if (zones.length < 2) return 'Nodes only ready in one zone';
  const numbers = `(${total} endpoints, ${zones.length} zones)`;
  if (total < zones.length) return `Insufficient number of endpoints ${numbers}`;
  for (const zone of zones) zone.count = Math.ceil(zone.fair / maxOverload);
  let rest = total - zones.reduce((sum, { count }) => sum + count, 0);
  if (rest < 0)
    return `Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${numbers}`;
  for (; rest > 0; rest--) zones.reduce((a, b) => (b.fair - b.count > a.fair - a.count ? b : a)).count++;
  return new Map(zones.map(({ name, count }) => [name, count]));
}
