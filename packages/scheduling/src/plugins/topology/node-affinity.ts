import type { Node, NodeAffinity, Pod } from '@wherry/api';
import { matchesNodeAffinity, matchesNodeSelectorTerm } from '@wherry/api/pod-logic';
import type { Plugin, PodRejection } from '../../framework/plugin.ts';
import type { PodInfo } from '../../state/pod-info.ts';
import { normalizeScores } from '../../framework/normalize.ts';

const rejection: PodRejection = { unresolvable: true, reasons: ["node(s) didn't match Pod's node affinity/selector"] };
const addedRejection: PodRejection = {
  unresolvable: true,
  reasons: ["node(s) didn't match scheduler-enforced node affinity"],
};

export interface NodeAffinityOptions {
  /** Node affinity that applies to all pods, in addition to their own. */
  readonly addedAffinity?: NodeAffinity | undefined;
}

/**
 * Rejects nodes that do not match the nodeSelector and the required node affinity of the pod. Scores nodes by the
 * preferred node affinity.
 */
export function nodeAffinity({ addedAffinity }: NodeAffinityOptions): Plugin {
  const added = addedAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const matchesAdded = (node: Node): boolean =>
    added === undefined || added.nodeSelectorTerms.some((term) => matchesNodeSelectorTerm(term, node));
  const addedPreferences = addedAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  const preferencesOf = (info: PodInfo) => {
    const own = info.pod.spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
    return addedPreferences.length === 0 ? own : [...own, ...addedPreferences];
  };
  return {
    name: 'NodeAffinity',
    preFilter(_cycle, info) {
      const { affinity, nodeSelector } = info.pod.spec;
      const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
      if (nodeSelector === undefined && required === undefined && added === undefined) return 'skip';
      const nodeNames = requiredNodeNames(info.pod);
      if (nodeNames === undefined) return undefined;
      if (nodeNames.size === 0) return { rejection: { unresolvable: true, reasons: ['pod affinity terms conflict'] } };
      return { nodeNames };
    },
    filter(_cycle, info, { node }) {
      if (node === undefined) return rejection;
      if (!matchesAdded(node)) return addedRejection;
      return matchesNodeAffinity(info.pod, node) ? undefined : rejection;
    },
    preScore: (_cycle, info) => (preferencesOf(info).length === 0 ? 'skip' : undefined),
    score(_cycle, info, { node }) {
      let sum = 0;
      for (const { weight, preference } of preferencesOf(info)) {
        if (node !== undefined && matchesNodeSelectorTerm(preference, node)) sum += weight;
      }
      return sum;
    },
    normalizeScores: (_cycle, scores) => normalizeScores(scores, false),
    mayHelp(event, info) {
      if (event.type === 'node-updated' && !event.changes.has('labels')) return false;
      if (event.type !== 'node-added' && event.type !== 'node-updated') return false;
      const { node } = event.node;
      return node !== undefined && matchesAdded(node) && matchesNodeAffinity(info.pod, node);
    },
  };
}

/**
 * Returns the names of the nodes that can match, if every term of the required node affinity contains node names.
 * Otherwise, returns undefined.
 */
function requiredNodeNames(pod: Pod): ReadonlySet<string> | undefined {
  const terms = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  if (terms === undefined || terms.length === 0) return undefined;
  const names = new Set<string>();
  for (const term of terms) {
    const named = (term.matchFields ?? []).filter(({ key, operator }) => key === 'metadata.name' && operator === 'In');
    const [first, ...rest] = named.map(({ values }) => new Set(values ?? []));
    if (first === undefined) return undefined;
    for (const name of rest.reduce((a, b) => a.intersection(b), first)) names.add(name);
  }
  return names;
}
