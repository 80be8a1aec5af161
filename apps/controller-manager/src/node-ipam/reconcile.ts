import type { Node } from '@wherry/api';
import { addressAt, cidrSize, cidrsOverlap, formatCidr, mustParseCidr, networkOf, type Cidr } from '@wherry/basics';
import type { PatchStep, Plan, PlannedEvent } from '../runner/plan.ts';

export interface NodeIpamView {
  readonly nodes: readonly Node[];
  /** The cluster CIDRs, at most one for each IP family, and the mask size of node CIDRs in each. */
  readonly ranges: readonly { readonly range: Cidr; readonly nodePrefix: number }[];
  /**
   * The node whose patch has failed in the last plan. That patch may still be committed, so the node comes first: a new
   * patch for the same resource version either replaces it, or fails and ends the plan.
   */
  readonly failedNode?: string | undefined;
}

/**
 * Assigns a subnet of each cluster CIDR to every node that has no pod CIDR. One reconcile processes all nodes, which
 * prevents duplicates.
 */
export function reconcileNodeIpam({ nodes, ranges, failedNode }: NodeIpamView): Plan<never> {
  const used: Cidr[] = [];
  const waiting: Node[] = [];
  for (const node of nodes) {
    const own = cidrsOf(node);
    for (const text of own) used.push(mustParseCidr(text));
    if (own.length === 0 && node.metadata.deletionTimestamp === undefined) waiting.push(node);
  }
  const patch: PatchStep[] = [];
  const events: PlannedEvent[] = [];
  const rank = ({ metadata }: Node): number => (metadata.name === failedNode ? 0 : 1);
  for (const node of waiting.toSorted((a, b) => rank(a) - rank(b) || byAge(a, b))) {
    const parts = ranges.map(({ range, nodePrefix }) => firstFreeSubnet(range, nodePrefix, used));
    const found = parts.filter((part) => part !== undefined);
    if (found.length < parts.length) {
      events.push(exhausted(node));
      continue;
    }
    used.push(...found);
    patch.push(allocation(node, found.map(formatCidr)));
  }
  return { patch, events };
}

/** Returns the first subnet with the given prefix length that overlaps no used range, or undefined if there is none. */
function firstFreeSubnet(range: Cidr, prefix: number, used: readonly Cidr[]): Cidr | undefined {
  const ofFamily = used.filter(({ family }) => family === range.family);
  const { small = [], large = [] } = Object.groupBy(ofFamily, (one) => (one.prefix >= prefix ? 'small' : 'large'));
  const taken = new Set(small.map((one) => networkOf({ ...one, prefix }).value));
  for (let position = 0n; position < cidrSize(range); position += cidrSize({ ...range, prefix })) {
    const subnet = { ...addressAt(range, position), prefix };
    if (!taken.has(subnet.value) && !large.some((one) => cidrsOverlap(one, subnet))) return subnet;
  }
  return undefined;
}

function cidrsOf({ spec: { podCIDR, podCIDRs } }: Node): string[] {
  if (podCIDRs !== undefined && podCIDRs.length > 0) return podCIDRs;
  return podCIDR === undefined || podCIDR === '' ? [] : [podCIDR];
}

function byAge(a: Node, b: Node): number {
  const text = ({ metadata }: Node): string => `${metadata.creationTimestamp ?? ''} ${metadata.name}`;
  return text(a) < text(b) ? -1 : 1;
}

/**
 * Returns the patch with the pod CIDRs of a node. It fails if the node has changed, because it contains the resource
 * version.
 */
function allocation({ metadata: { name, uid, resourceVersion } }: Node, podCIDRs: string[]): PatchStep {
  const patch = { metadata: { uid, resourceVersion }, spec: { podCIDR: podCIDRs[0], podCIDRs } };
  return { resource: 'nodes', namespace: undefined, name, uid, type: 'merge', patch };
}

function exhausted(node: Node): PlannedEvent {
  const message = `Node ${node.metadata.name} status is now: CIDRNotAvailable`;
  return { about: node, type: 'Normal', reason: 'CIDRNotAvailable', message };
}
