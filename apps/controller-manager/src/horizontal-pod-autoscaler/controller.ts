import { deepEqual } from '@wherry/apimachinery';
import { horizontalPodAutoscalers, pods, type HorizontalPodAutoscaler, type Scale } from '@wherry/api';
import { hasScaledToZero } from '@wherry/api/pod-logic';
import { keyOf, splitKey } from '@wherry/client';
import { changeInput, type Controller, type LiveReader, type ViewSources } from '../runner/controller.ts';
import { resourceName } from '../runner/resource-name.ts';
import { selectPods } from '../runner/select-pods.ts';
import type { ScalingHistory } from './history.ts';
import { readMetrics } from './read-metrics.ts';
import { reconcileAutoscaler, type AutoscalerOptions } from './reconcile.ts';
import { ambiguousSelector, parseTargetSelector, TargetSelectors, type TargetSelectorError } from './selectors.ts';
import { replicasWithoutMetrics, type AutoscalerView, type ScaleTarget, type PodUsage } from './view.ts';

/**
 * Scales the targets of HorizontalPodAutoscalers, with one reconcile in each sync period. Without autoscalers, it sends
 * no requests.
 */
export function horizontalPodAutoscalerController(
  options: AutoscalerOptions,
  workers: number,
): Controller<AutoscalerView, ScalingHistory> {
  const selectors = new TargetSelectors();
  return {
    name: 'horizontal-pod-autoscaler-controller',
    component: 'horizontal-pod-autoscaler',
    workers,
    inputs: [
      // The controller's own status updates must not start another reconcile before the period ends. The exception is
      // the condition for which a scale to zero waits.
      changeInput(horizontalPodAutoscalers, (old, autoscaler) => {
        const either = autoscaler ?? old;
        const mayScaleToZero = hasScaledToZero(autoscaler) && !hasScaledToZero(old);
        const isDue = mayScaleToZero || !deepEqual(old?.spec, autoscaler?.spec);
        return either !== undefined && isDue ? [keyOf(either)] : [];
      }),
      // Pods are needed in the cache, but their changes start no reconcile.
      changeInput(pods, () => []),
    ],
    outputs: { 'horizontalpodautoscalers.autoscaling': ['status'], '*': ['scale'] },
    reportsFailures: true,
    memoryOwner: horizontalPodAutoscalers,
    memoryAfterFailure: (planned, _before, { verb }) =>
      planned && verb === 'scale' ? { ...planned, isUnconfirmed: true } : planned,
    retryMs: options.syncPeriodMs,
    async view(key, sources) {
      const autoscaler = sources.cache.get(horizontalPodAutoscalers, key);
      if (autoscaler !== undefined) return viewOf(autoscaler, sources, selectors);
      selectors.delete(splitKey(key).namespace, key);
      return undefined;
    },
    reconcile: (view, now) => reconcileAutoscaler(view, options, now),
  };
}

async function viewOf(
  autoscaler: HorizontalPodAutoscaler,
  sources: ViewSources<ScalingHistory>,
  selectors: TargetSelectors,
): Promise<AutoscalerView> {
  const { memory: history, failure, live } = sources;
  const target = await targetOf(autoscaler, live).catch((error: Error) => ({ error: error.message }));
  const decided =
    'error' in target || replicasWithoutMetrics(autoscaler, target.scale.spec.replicas ?? 0) !== undefined;
  const usage = decided ? undefined : await usageOf(autoscaler, target.scale, sources, selectors);
  return { autoscaler, target, usage, history, failure };
}

async function targetOf({ metadata, spec }: HorizontalPodAutoscaler, live: LiveReader): Promise<ScaleTarget> {
  const { apiVersion = 'v1', kind, name } = spec.scaleTargetRef;
  const resource = await live.resourceOf(apiVersion, kind);
  return { resource: resourceName(resource), scale: await live.scaleOf(resource, metadata.namespace ?? '', name) };
}

async function usageOf(
  autoscaler: HorizontalPodAutoscaler,
  { status }: Scale,
  { cache, live }: ViewSources<ScalingHistory>,
  selectors: TargetSelectors,
): Promise<PodUsage | TargetSelectorError> {
  const { namespace = '' } = autoscaler.metadata;
  const text = status?.selector ?? '';
  const selector = parseTargetSelector(text);
  if ('error' in selector) return selector;
  selectors.set(namespace, keyOf(autoscaler), selector);
  const selected = selectPods(cache, namespace, selector);
  const autoscalers = selectors.following(namespace, selected);
  if (autoscalers.length > 1) return ambiguousSelector(text, autoscalers);
  return { pods: selected, metrics: await readMetrics(autoscaler.spec.metrics ?? [], namespace, text, live) };
}
