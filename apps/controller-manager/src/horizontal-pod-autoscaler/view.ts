import type { HorizontalPodAutoscaler, Pod, Scale } from '@wherry/api';
import { hasScaledToZero } from '@wherry/api/pod-logic';
import type { StepFailure } from '../runner/plan.ts';
import type { ScalingHistory } from './history.ts';
import type { MetricResult } from './metric-result.ts';
import type { TargetSelectorError } from './selectors.ts';

export interface AutoscalerView {
  readonly autoscaler: HorizontalPodAutoscaler;
  readonly target: ScaleTarget | { readonly error: string };
  /**
   * The pods of the scale target and their metrics, or the error if the pods cannot be determined. Undefined if the
   * replicas do not depend on metrics.
   */
  readonly usage: PodUsage | TargetSelectorError | undefined;
  readonly history: ScalingHistory | undefined;
  /** The failure of the last attempt to scale. */
  readonly failure: StepFailure | undefined;
}

/** The object that an autoscaler scales, such as a Deployment. */
export interface ScaleTarget {
  /** Name of the resource, such as `deployments.apps`. */
  readonly resource: string;
  readonly scale: Scale;
}

export interface PodUsage {
  readonly pods: readonly Pod[];
  /** The metrics in the order of spec.metrics. */
  readonly metrics: readonly MetricResult[];
}

/**
 * Returns the replicas for a target that is scaled regardless of its metrics, with the reason. Returns undefined if the
 * metrics decide.
 */
export function replicasWithoutMetrics(
  autoscaler: HorizontalPodAutoscaler,
  current: number,
): { readonly replicas: number; readonly why: string } | undefined {
  const { minReplicas = 1, maxReplicas } = autoscaler.spec;
  // A user has disabled the autoscaling by setting 0 replicas.
  if (current === 0 && !hasScaledToZero(autoscaler)) return { replicas: 0, why: '' };
  if (current > maxReplicas) return { replicas: maxReplicas, why: 'Current number of replicas above Spec.MaxReplicas' };
  if (current < minReplicas) return { replicas: minReplicas, why: 'Current number of replicas below Spec.MinReplicas' };
  return undefined;
}
