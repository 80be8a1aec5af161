import type { Pod, PodDisruptionBudget } from '@wherry/api';
import { isPodActive, isPodReady } from '@wherry/api/pod-logic';
import { append, type ClusterView } from '../cluster-view.ts';
import { faultOf, symptomOf, type Fault, type Observation } from '../finding.ts';
import { commandOn } from '../repairs/commands.ts';
import { afterSaving } from '../repairs/recreate.ts';
import { countOf, listNames, namesOf, titleOf } from '../wording.ts';

/** Explains why pods cannot be evicted from cordoned nodes. The API has no other sign of a drain. */
export function* checkDrains(view: ClusterView): Iterable<Observation> {
  const nodeOf = ({ spec }: Pod) => view.get('Node', spec.nodeName ?? '');
  const isDrained = (pod: Pod): boolean =>
    nodeOf(pod)?.spec?.unschedulable === true && view.ownerOf(pod)?.kind !== 'DaemonSet';
  if (!view.list('Node').some(({ spec }) => spec?.unschedulable)) return;
  const budgetsOfPod = new Map<string, PodDisruptionBudget[]>();
  for (const budget of view.list('PodDisruptionBudget')) {
    const pods = view.selectPods(budget.metadata.namespace, budget.spec?.selector).filter(isPodActive);
    const drained = pods.filter(isDrained);
    const [first] = drained;
    if (first === undefined) continue;
    for (const node of new Set(drained.map(nodeOf))) if (node !== undefined) yield symptomOf(node, budget);
    for (const { metadata } of drained) append(budgetsOfPod, metadata.uid ?? '', budget);
    const [other] = budgetsOfPod.get(first.metadata.uid ?? '') ?? [];
    if (other !== undefined && other !== budget) yield overlap(first, other, budget);
    const { disruptionsAllowed = 0, desiredHealthy = 0, expectedPods = 0 } = budget.status ?? {};
    if (disruptionsAllowed > 0 || expectedPods === 0) continue;
    if (desiredHealthy >= expectedPods) yield allowsNothing(budget, drained);
    else yield* pods.filter((pod) => !isPodReady(pod)).map((pod) => symptomOf(budget, pod));
  }
}

function allowsNothing(budget: PodDisruptionBudget, drained: readonly Pod[]): Fault {
  const nodes = [...new Set(drained.map(({ spec }) => spec.nodeName ?? ''))];
  const { expectedPods = 0 } = budget.status ?? {};
  const patch = JSON.stringify({ spec: { minAvailable: null, maxUnavailable: 1 } });
  return faultOf(budget, {
    reason: 'BudgetBlocksDrain',
    cause: `Node ${listNames(nodes)} cannot be drained, because ${titleOf(budget)} allows no eviction. It covers ${countOf(expectedPods, 'pod')}, and requires all to be available.`,
    evidence: [`Pods on cordoned nodes: ${listNames(namesOf(drained))}.`],
    repair: commandOn('patch', budget, '--type=merge', '-p', patch),
  });
}

function overlap(pod: Pod, first: PodDisruptionBudget, second: PodDisruptionBudget): Fault {
  return faultOf(second, {
    reason: 'OverlappingBudgets',
    cause: `Node ${pod.spec.nodeName} cannot be drained, because ${titleOf(pod)} has two PodDisruptionBudgets, ${listNames(namesOf([first, second]))}.`,
    evidence: ['The apiserver refuses to evict a pod that more than one budget selects.'],
    repair: afterSaving(second, commandOn('delete', second)),
  });
}
