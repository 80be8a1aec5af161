import type { NodeInfo } from '../state/node-info.ts';
import type { Plugin, PodRejection } from '../framework/plugin.ts';
import type { PodInfo } from '../state/pod-info.ts';
import { createNodeScorer, type ScoringStrategy } from './scoring-strategy.ts';

export interface FitOptions {
  /** Extended resources that Filter does not check. */
  readonly ignoredResources: ReadonlySet<string>;
  /** Prefixes of extended resources, such as `example.com`, that Filter does not check. */
  readonly ignoredResourceGroups: ReadonlySet<string>;
  readonly scoringStrategy: ScoringStrategy;
}

type IsIgnored = (resource: string) => boolean;

/**
 * Rejects nodes without enough free resources for the pod's requests. By default, it prefers the nodes with the most
 * free resources.
 */
export function nodeResourcesFit({ ignoredResources, ignoredResourceGroups, scoringStrategy }: FitOptions): Plugin {
  const isIgnored: IsIgnored = (name) =>
    ignoredResources.has(name) || (name.includes('/') && ignoredResourceGroups.has(name.slice(0, name.indexOf('/'))));
  const scoreNode = createNodeScorer(scoringStrategy);
  return {
    name: 'NodeResourcesFit',
    filter(_cycle, info, node) {
      return fits(info, node, isIgnored) ? undefined : explain(info, node, isIgnored);
    },
    score: scoreNode,
    mayHelp(event, info) {
      switch (event.type) {
        case 'pod-freed':
          return true;
        case 'node-added':
          return fits(info, event.node, isIgnored);
        case 'node-updated':
          return event.changes.has('allocatable') && fits(info, event.node, isIgnored);
        default:
          return false;
      }
    },
  };
}

function fits(info: PodInfo, node: NodeInfo, isIgnored: IsIgnored): boolean {
  if (node.pods.size + 1 > node.allowedPods) return false;
  const { requests } = info;
  const { allocatable, requested } = node;
  if (requests.cpuMilli > 0 && requests.cpuMilli > allocatable.cpuMilli - requested.cpuMilli) return false;
  if (requests.memoryBytes > 0 && requests.memoryBytes > allocatable.memoryBytes - requested.memoryBytes) return false;
  const storage = requests.ephemeralStorageBytes;
  if (storage > 0 && storage > allocatable.ephemeralStorageBytes - requested.ephemeralStorageBytes) return false;
  for (const name in requests.other) {
    const wanted = requests.other[name] ?? 0;
    const free = (allocatable.other[name] ?? 0) - (requested.other[name] ?? 0);
    if (wanted > 0 && wanted > free && !isIgnored(name)) return false;
  }
  return true;
}

/**
 * Returns a rejection with all missing resources, in upstream's order. It is `unresolvable` if even an empty node would
 * be too small.
 */
function explain(info: PodInfo, node: NodeInfo, isIgnored: IsIgnored): PodRejection {
  const reasons: string[] = [];
  let unresolvable = false;
  const check = (name: string, wanted: number, allocatable: number, requested: number): void => {
    if (wanted <= 0 || wanted <= allocatable - requested) return;
    reasons.push(`Insufficient ${name}`);
    unresolvable ||= wanted > allocatable;
  };
  if (node.pods.size + 1 > node.allowedPods) reasons.push('Too many pods');
  const { requests } = info;
  const { allocatable, requested } = node;
  check('cpu', requests.cpuMilli, allocatable.cpuMilli, requested.cpuMilli);
  check('memory', requests.memoryBytes, allocatable.memoryBytes, requested.memoryBytes);
  const storage = requests.ephemeralStorageBytes;
  check('ephemeral-storage', storage, allocatable.ephemeralStorageBytes, requested.ephemeralStorageBytes);
  for (const [name, wanted] of Object.entries(requests.other)) {
    if (!isIgnored(name)) check(name, wanted, allocatable.other[name] ?? 0, requested.other[name] ?? 0);
  }
  return { unresolvable, reasons };
}
