import { labelSelectorRequirements, matchesLabelRequirements } from '@wherry/apimachinery';
import type { PodDisruptionBudget } from '@wherry/api';
import { ascending } from '@wherry/basics/compare';
import type { NodeInfo, PodInfo, PodRejection, PreemptionCandidate, SchedulingAttempt } from '@wherry/scheduling';

const noVictims: PodRejection = { unresolvable: true, reasons: ['No preemption victims found for incoming pod'] };

/**
 * Returns the fewest pods that must leave a node so that the new pod fits. Removes all pods of lower priority from a
 * copy of the node, and then adds as many of them again as possible.
 */
export function selectVictims(
  attempt: SchedulingAttempt,
  node: NodeInfo,
  budgets: readonly PodDisruptionBudget[],
): PreemptionCandidate | PodRejection {
  const lower = [...node.pods.values()].filter((other) => other.priority < attempt.info.priority);
  if (lower.length === 0) return noVictims;
  const trial = node.copy();
  for (const other of lower) attempt.removePod(other, trial);
  const rejected = attempt.reject(trial);
  const chosen = rejected === undefined ? reprieve(attempt, trial, lower, budgets) : { victims: lower, violations: 0 };
  for (const other of chosen.victims) attempt.addPod(other, trial);
  if (rejected !== undefined) return rejected.rejection;
  return chosen.victims.length === 0 ? noVictims : { node: node.name, ...chosen };
}

/**
 * Adds pods to the node again as long as the new pod still fits: first those that a PodDisruptionBudget protects, then
 * the others by importance. Returns the pods for which there is no room.
 */
function reprieve(
  attempt: SchedulingAttempt,
  trial: NodeInfo,
  pods: readonly PodInfo[],
  budgets: readonly PodDisruptionBudget[],
): Omit<PreemptionCandidate, 'node'> {
  const { violating, others } = splitByBudget(pods.toSorted(byImportance), budgets);
  const mustLeave = (other: PodInfo): boolean => {
    attempt.addPod(other, trial);
    if (attempt.reject(trial) === undefined) return false;
    attempt.removePod(other, trial);
    return true;
  };
  const against = violating.filter(mustLeave);
  const victims = [...against, ...others.filter(mustLeave)].toSorted(byImportance);
  return { victims, violations: against.length };
}

/** Compares pods by priority, and then by age. The most important pod is first. */
function byImportance(a: PodInfo, b: PodInfo): number {
  if (a.priority !== b.priority) return b.priority - a.priority;
  return ascending(startTime(a), startTime(b));
}

/** Returns the start time of a pod as text. Pods that have not started are sorted last. */
function startTime({ pod }: PodInfo): string {
  return pod.status?.startTime ?? '~';
}

function splitByBudget(pods: readonly PodInfo[], budgets: readonly PodDisruptionBudget[]) {
  const left = budgets.map(({ status }) => status?.disruptionsAllowed ?? 0);
  const violating: PodInfo[] = [];
  const others: PodInfo[] = [];
  for (const info of pods) {
    let violates = false;
    for (const [i, budget] of budgets.entries()) {
      if (!protects(budget, info)) continue;
      left[i] = (left[i] as number) - 1;
      violates ||= (left[i] as number) < 0;
    }
    (violates ? violating : others).push(info);
  }
  return { violating, others };
}

function protects({ metadata, spec, status }: PodDisruptionBudget, { pod }: PodInfo): boolean {
  const { name, namespace, labels } = pod.metadata;
  // disruptionsAllowed has already been reduced for the pods in disruptedPods.
  if (metadata.namespace !== namespace || status?.disruptedPods?.[name] !== undefined) return false;
  const requirements = labelSelectorRequirements(spec.selector) ?? [];
  return requirements.length > 0 && labels !== undefined && matchesLabelRequirements(requirements, labels);
}

/**
 * Returns the best candidate for a preemption. The criteria are, in this order: the number of violated
 * PodDisruptionBudgets, the highest priority of a victim, the sum of the priorities, the number of victims, and the age
 * of the most important victim.
 */
export function selectPreemptionCandidate(candidates: readonly PreemptionCandidate[]): PreemptionCandidate | undefined {
  return candidates.toSorted(
    (a, b) =>
      a.violations - b.violations ||
      highestPriority(a) - highestPriority(b) ||
      prioritySum(a) - prioritySum(b) ||
      a.victims.length - b.victims.length ||
      ascending(firstStart(b), firstStart(a)),
  )[0];
}

function highestPriority({ victims }: PreemptionCandidate): number {
  return victims[0]?.priority ?? 0;
}
/**
 * Returns the sum of the priorities. Each one is made positive, because otherwise more victims with negative priorities
 * would give a lower sum.
 */
function prioritySum({ victims }: PreemptionCandidate): number {
  return victims.reduce((sum, { priority }) => sum + priority + 2 ** 31, 0);
}
function firstStart({ victims }: PreemptionCandidate): string {
  return victims[0] === undefined ? '' : startTime(victims[0]);
}
