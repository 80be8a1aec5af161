import { deepEqual, labelSelectorRequirements, matchesLabelSelector, type KubeObject } from '@wherry/apimachinery';
import { isPodReady, podDisruptionBudgets, pods, type Pod, type PodDisruptionBudget } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { keyOf } from '@wherry/client';
import { changeInput, objectInput, type Cache, type Controller, type ViewSources } from '../runner/controller.ts';
import { selectPods } from '../runner/select-pods.ts';
import { countExpectedPods, cachedControllerKinds } from './expected-pods.ts';
import { reconcileDisruption, type DisruptionView } from './reconcile.ts';
import { hasStaleTarget, reconcileStaleTarget } from './stale-target.ts';

/** Prefix of queue keys for pods. Queue keys without it are for PodDisruptionBudgets. */
const podPrefix = 'pod:';

export function disruptionController(workers: number): Controller<DisruptionView | { readonly pod: Pod }> {
  return {
    name: 'disruption-controller',
    component: 'controllermanager',
    workers,
    inputs: [
      objectInput(podDisruptionBudgets, (budget) => [keyOf(budget)]),
      changeInput(pods, (old, pod, cache) => {
        const budgets = new Set([...budgetsOf(old, cache), ...budgetsOf(pod, cache)]);
        return budgets.size > 0 && deepEqual(counted(old), counted(pod)) ? [] : budgets;
      }),
      changeInput(pods, (_, pod) => (pod !== undefined && hasStaleTarget(pod) ? [podPrefix + keyOf(pod)] : [])),
      ...cachedControllerKinds.map((resource) =>
        changeInput(resource, (old, object, cache) =>
          old?.spec.replicas === object?.spec.replicas ? [] : budgetsBeside(object ?? old, cache).map(keyOf),
        ),
      ),
    ],
    outputs: { 'poddisruptionbudgets.policy': ['status'], pods: ['status'] },
    view(key, sources) {
      if (!key.startsWith(podPrefix)) return viewOfBudget(key, sources);
      const pod = sources.cache.get(pods, key.slice(podPrefix.length));
      return pod === undefined ? undefined : { pod };
    },
    reconcile: (view, now) => ('pod' in view ? reconcileStaleTarget(view.pod, now) : reconcileDisruption(view, now)),
  };
}

async function viewOfBudget(key: string, { cache, live }: ViewSources<unknown>): Promise<DisruptionView | undefined> {
  const budget = cache.get(podDisruptionBudgets, key);
  if (budget === undefined) return undefined;
  const selector = labelSelectorRequirements(budget.spec.selector);
  const selected = selector === undefined ? [] : selectPods(cache, budget.metadata.namespace ?? '', selector);
  const expected = await countExpectedPods(budget, selected, cache, live).catch((error: Error) => ({
    error: error.message,
  }));
  return { budget, pods: selected, expected };
}

/** Returns the fields of a pod that matter for budgets. */
function counted(pod: Pod | undefined): unknown {
  if (pod === undefined) return undefined;
  const { uid, labels, deletionTimestamp } = pod.metadata;
  return {
    uid,
    labels,
    leaving: deletionTimestamp !== undefined,
    ready: isPodReady(pod),
    owner: controllerOf(pod)?.uid,
  };
}

function budgetsOf(pod: Pod | undefined, cache: Cache): string[] {
  return budgetsBeside(pod, cache)
    .filter((budget) => matchesLabelSelector(budget.spec.selector, pod?.metadata.labels))
    .map(keyOf);
}

function budgetsBeside(object: KubeObject | undefined, cache: Cache): PodDisruptionBudget[] {
  return cache.byIndex(podDisruptionBudgets, 'namespace', object?.metadata.namespace ?? '');
}
