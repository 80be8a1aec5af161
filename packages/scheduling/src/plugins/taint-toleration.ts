import type { Toleration } from '@wherry/api';
import { findUntoleratedTaint, toleratesTaint } from '@wherry/api/pod-logic';
import { createStateKey } from '../framework/cycle-state.ts';
import type { Plugin, PodRejection } from '../framework/plugin.ts';
import { normalizeScores } from '../framework/normalize.ts';

const rejectingEffects = ['NoSchedule', 'NoExecute'];
const rejection: PodRejection = { unresolvable: true, reasons: ['node(s) had untolerated taint(s)'] };
const preferNoScheduleTolerations = createStateKey<readonly Toleration[]>('TaintToleration');

/**
 * Rejects nodes with taints that the pod does not tolerate. Prefers nodes with few untolerated PreferNoSchedule taints.
 */
export const taintToleration: Plugin = {
  name: 'TaintToleration',
  filter(_cycle, info, node) {
    const { taints } = node;
    if (taints === undefined) return undefined;
    return findUntoleratedTaint(taints, info.pod.spec.tolerations, rejectingEffects) === undefined
      ? undefined
      : rejection;
  },
  preScore(cycle, info) {
    const tolerations = info.pod.spec.tolerations ?? [];
    cycle.write(
      preferNoScheduleTolerations,
      tolerations.filter(({ effect }) => !effect || effect === 'PreferNoSchedule'),
    );
    return undefined;
  },
  score(cycle, _info, node) {
    const tolerations = cycle.read(preferNoScheduleTolerations) ?? [];
    let count = 0;
    for (const taint of node.taints ?? []) {
      if (taint.effect === 'PreferNoSchedule' && !tolerations.some((toleration) => toleratesTaint(toleration, taint)))
        count++;
    }
    return count;
  },
  normalizeScores: (_cycle, scores) => normalizeScores(scores, true),
  mayHelp(event, info) {
    if (event.type === 'node-updated' && !event.changes.has('taints')) return false;
    if (event.type !== 'node-added' && event.type !== 'node-updated') return false;
    return findUntoleratedTaint(event.node.taints, info.pod.spec.tolerations, rejectingEffects) === undefined;
  },
};
