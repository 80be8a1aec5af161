import type { HPAScalingRules, HorizontalPodAutoscalerBehavior } from '@wherry/api';

/**
 * The recent recommendations and changes of an autoscaler. They cover its stabilization windows and the periods of its
 * policies.
 */
export interface ScalingHistory {
  /** The replicas according to the metrics, before limits were applied. */
  readonly recommendations: readonly { readonly replicas: number; readonly atMs: number }[];
  /** Numbers of added or removed pods. They are positive after scaling up. */
  readonly changes: readonly { readonly by: number; readonly atMs: number }[];
  /** The replicas before the last change. */
  readonly scaledFrom?: number | undefined;
  /** Whether the write of the last change has failed. It may have been committed nevertheless. */
  readonly isUnconfirmed?: boolean | undefined;
}

/** Returns the history of a new autoscaler. Its only recommendation is the current number of replicas. */
export function initialScalingHistory(replicas: number, now: number): ScalingHistory {
  return { recommendations: [{ replicas, atMs: now }], changes: [] };
}

/** Adds a recommendation, and removes those older than `windowMs`. */
export function addRecommendation(
  history: ScalingHistory,
  replicas: number,
  windowMs: number,
  now: number,
): ScalingHistory {
  const recent = history.recommendations.filter(({ atMs }) => atMs >= now - windowMs);
  return { ...history, recommendations: [...recent, { replicas, atMs: now }] };
}

/**
 * Adds a change of the replicas. It is only recorded for an autoscaler with `behavior`, whose policies limit the
 * changes in a period.
 */
export function addReplicaChange(
  history: ScalingHistory,
  behavior: HorizontalPodAutoscalerBehavior | undefined,
  by: number,
  now: number,
): ScalingHistory {
  if (behavior === undefined) return { ...history, changes: [] };
  const windowMs = Math.max(longestPeriodMs(behavior.scaleUp), longestPeriodMs(behavior.scaleDown));
  const recent = history.changes.filter(({ atMs }) => atMs > now - windowMs);
  return { ...history, changes: [...recent, { by, atMs: now }] };
}

/** Removes a change whose write has failed, unless the replicas of the target have changed since. */
export function confirmLastChange(history: ScalingHistory, replicas: number): ScalingHistory {
  if (history.isUnconfirmed !== true) return history;
  const { recommendations, changes, scaledFrom } = history;
  return { recommendations, changes: replicas === scaledFrom ? changes.slice(0, -1) : changes };
}

function longestPeriodMs(rules: HPAScalingRules | undefined): number {
  return Math.max(0, ...(rules?.policies ?? []).map(({ periodSeconds }) => periodSeconds * 1000));
}
