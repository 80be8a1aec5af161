import { getCondition } from '@wherry/api';
import type {
  NodeInfo,
  Plugin,
  PodInfo,
  PodRejection,
  PreemptionCandidate,
  SchedulingAttempt,
  SchedulingDiagnosis,
} from '@wherry/scheduling';
import { fitErrorMessage } from '../framework/diagnosis.ts';
import { selectPreemptionCandidate, selectVictims } from './preemption-victims.ts';

const notHelpful: PodRejection = { unresolvable: true, reasons: ['Preemption is not helpful for scheduling'] };

export interface PreemptionOptions {
  /** Percentage of the nodes that must be found as candidates before the search ends. */
  readonly minCandidateNodesPercentage: number;
  /** Minimum number of candidates that must be found before the search ends. */
  readonly minCandidateNodesAbsolute: number;
}

/**
 * Finds the node on which a preemption does the least harm: the fewest and least important pods of lower priority must
 * leave.
 */
export function defaultPreemption(options: PreemptionOptions): Plugin {
  return {
    name: 'DefaultPreemption',
    postFilter(attempt, diagnosis, random) {
      const why = ineligible(attempt, diagnosis);
      if (why !== undefined) return { message: `preemption: not eligible due to ${why}.` };
      const { candidates, rejections } = findCandidates(attempt, diagnosis, random, options);
      const best = selectPreemptionCandidate(candidates);
      if (best !== undefined) return { best, candidates };
      const message = fitErrorMessage({ ...diagnosis, rejections, absent: notHelpful, preFilterMessage: undefined });
      return { message: `preemption: ${message}`, nominated: false };
    },
  };
}

function ineligible({ info, view }: SchedulingAttempt, diagnosis: SchedulingDiagnosis): string | undefined {
  if (info.pod.spec.preemptionPolicy === 'Never') return 'preemptionPolicy=Never';
  const nominated = view.node(view.nominations.nodeOf(info.key) ?? '');
  if (nominated === undefined || isUnresolvable(diagnosis, nominated)) return undefined;
  for (const other of nominated.pods.values()) {
    if (other.priority < info.priority && isPreempted(other)) return 'a terminating pod on the nominated node';
  }
  return undefined;
}

function isUnresolvable({ rejections, absent }: SchedulingDiagnosis, { name }: NodeInfo): boolean {
  return (rejections.get(name) ?? absent)?.unresolvable ?? true;
}

function isPreempted({ preempted, pod: { metadata, status } }: PodInfo): boolean {
  if (preempted === true) return true;
  if (metadata.deletionTimestamp === undefined) return false;
  const condition = getCondition(status?.conditions, 'DisruptionTarget');
  return condition?.status === 'True' && condition.reason === 'PreemptionByScheduler';
}

function findCandidates(
  attempt: SchedulingAttempt,
  diagnosis: SchedulingDiagnosis,
  random: number,
  { minCandidateNodesPercentage, minCandidateNodesAbsolute }: PreemptionOptions,
) {
  const nodes = attempt.view.nodes.filter((node) => !isUnresolvable(diagnosis, node));
  const enough = Math.max(minCandidateNodesAbsolute, Math.trunc((nodes.length * minCandidateNodesPercentage) / 100));
  const budgets = [...attempt.view.disruptionBudgets.values()];
  const offset = Math.floor(random * nodes.length);
  const candidates: PreemptionCandidate[] = [];
  const rejections = new Map<string, PodRejection>();
  for (let i = 0; i < nodes.length; i++) {
    const node = nodes[(offset + i) % nodes.length] as NodeInfo;
    const found = selectVictims(attempt, node, budgets);
    if ('reasons' in found) rejections.set(node.name, found);
    else candidates.push(found);
    if (candidates.length >= enough && candidates.some(({ violations }) => violations === 0)) break;
  }
  return { candidates, rejections };
}
