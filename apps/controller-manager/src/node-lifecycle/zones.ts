import { readyCondition, type Node } from '@wherry/api';
import { evictionTaint } from './taints.ts';

export interface EvictionRates {
  /** Number of nodes per second in a zone that may get a NoExecute taint, which evicts their pods. */
  readonly rate: number;
  /** The rate for large zones in which many nodes are not ready. */
  readonly secondaryRate: number;
  /** A zone is unhealthy if at least this fraction of its nodes is not ready. */
  readonly unhealthyThreshold: number;
  /** Number of nodes above which a zone is large. */
  readonly largeZone: number;
}

/** Times at which the next node may be tainted, by zone, in milliseconds since the epoch. */
export type ZoneLimits = Readonly<Record<string, number>>;

export interface ZoneEvictions {
  /**
   * Whether pods may be evicted at all. False if no node is ready, because the cause is then probably the connection of
   * this controller.
   */
  readonly allowed: boolean;
  /** Names of the nodes that may get a NoExecute taint now. */
  readonly granted: ReadonlySet<string>;
  readonly limits: ZoneLimits;
}

/**
 * Selects the nodes whose pods may be evicted now. Each zone has a rate, which is lower if many of its nodes are not
 * ready.
 */
export function grantEvictions(
  nodes: readonly Node[],
  rates: EvictionRates,
  limits: ZoneLimits,
  now: number,
): ZoneEvictions {
  const zones = Map.groupBy(nodes, zoneOf);
  const counted = nodes.filter(countsForDisruption);
  const anyReady = counted.length === 0 || counted.some((node) => !isUnhealthy(node));
  const granted = new Set<string>();
  const next: Record<string, number> = {};
  for (const [zone, members] of zones) {
    const rate = rateOf(members.filter(countsForDisruption), rates);
    let freeAt = limits[zone] ?? 0;
    for (const node of members) {
      if (!anyReady || rate === 0 || now < freeAt) break;
      if (!isUnhealthy(node) || isTainted(node)) continue;
      granted.add(node.metadata.name);
      freeAt = now + 1000 / rate;
    }
    next[zone] = freeAt;
  }
  return { allowed: anyReady, granted, limits: next };
}

function rateOf(
  members: readonly Node[],
  { rate, secondaryRate, unhealthyThreshold, largeZone }: EvictionRates,
): number {
  const ill = members.filter(isUnhealthy).length;
  const unhealthy = ill > 2 && ill < members.length && ill / members.length >= unhealthyThreshold;
  if (!unhealthy) return rate;
  return members.length > largeZone ? secondaryRate : 0;
}

/** Nodes with this label do not count when the controller decides whether a zone or the cluster is unhealthy. */
function countsForDisruption({ metadata }: Node): boolean {
  return metadata.labels?.['node.kubernetes.io/exclude-disruption'] === undefined;
}

function isUnhealthy(node: Node): boolean {
  return evictionTaint(readyCondition(node)?.status) !== undefined;
}

function isTainted(node: Node): boolean {
  const wanted = evictionTaint(readyCondition(node)?.status);
  return node.spec.taints?.some((taint) => taint.effect === 'NoExecute' && taint.key === wanted) === true;
}

export function zoneOf({ metadata: { labels } }: Node): string {
  const region = labels?.['topology.kubernetes.io/region'] ?? '';
  const zone = labels?.['topology.kubernetes.io/zone'] ?? '';
  return region === '' && zone === '' ? '' : `${region}:\u0000:${zone}`;
}
