import type { HorizontalPodAutoscalerSpec, HPAScalingRules } from '@wherry/api';
import { addRecommendation, type ScalingHistory } from './history.ts';

/** The number of replicas after all limits of the autoscaler, with the reasons for its conditions. */
export interface LimitedReplicas {
  readonly replicas: number;
  /** The reason why earlier recommendations have changed the result. Undefined if they have not. */
  readonly stabilized: ConditionReason | undefined;
  readonly limited: boolean;
  readonly limit: ConditionReason;
  readonly history: ScalingHistory;
}

export interface ConditionReason {
  readonly reason: string;
  readonly message: string;
}

const withinRange = {
  reason: 'DesiredWithinRange',
  message: 'the desired count is within the acceptable range',
};
const tooMany = {
  reason: 'TooManyReplicas',
  message: 'the desired replica count is more than the maximum replica count',
};
const tooFew = {
  reason: 'TooFewReplicas',
  message: 'the desired replica count is less than the minimum replica count',
};
const tooFastUp = {
  reason: 'ScaleUpLimit',
  message: 'the desired replica count is increasing faster than the maximum scale rate',
};
const tooFastDown = {
  reason: 'ScaleDownLimit',
  message: 'the desired replica count is decreasing faster than the maximum scale rate',
};
const lowerBefore = {
  reason: 'ScaleUpStabilized',
  message: 'recent recommendations were lower than current one, applying the lowest recent recommendation',
};
const higherBefore = {
  reason: 'ScaleDownStabilized',
  message: 'recent recommendations were higher than current one, applying the highest recent recommendation',
};

/** Limits the change from `current` to `wanted` by stabilization windows, policies, minReplicas and maxReplicas. */
export function limitReplicas(
  spec: HorizontalPodAutoscalerSpec,
  current: number,
  wanted: number,
  history: ScalingHistory,
  defaultWindowMs: number,
  now: number,
): LimitedReplicas {
  const { behavior } = spec;
  const up = behavior?.scaleUp ?? {};
  const down = behavior?.scaleDown ?? {};
  const upMs = (up.stabilizationWindowSeconds ?? 0) * 1000;
  const downMs =
    down.stabilizationWindowSeconds === undefined ? defaultWindowMs : down.stabilizationWindowSeconds * 1000;
  const within = (windowMs: number) => [
    wanted,
    ...history.recommendations.filter(({ atMs }) => atMs > now - windowMs).map(({ replicas }) => replicas),
  ];
  const highest = Math.max(...within(downMs));
  // Without `behavior`, the highest recommendation applies, even if it is above the current number of replicas.
  const stable = behavior === undefined ? highest : Math.min(Math.max(current, Math.min(...within(upMs))), highest);
  const limit =
    behavior === undefined
      ? limitOf(spec, current, stable)
      : limitByRules(spec, up, down, current, stable, history, now);
  const whyStabilized = behavior !== undefined && wanted >= current ? lowerBefore : higherBefore;
  return {
    replicas: limit.replicas,
    stabilized: stable === wanted ? undefined : whyStabilized,
    limited: limit.replicas !== stable,
    limit: limit.why,
    history: addRecommendation(history, wanted, Math.max(upMs, downMs), now),
  };
}

interface Limit {
  readonly replicas: number;
  readonly why: ConditionReason;
}

/**
 * Applies the default limits for an autoscaler without `behavior`. One step can double the replicas, or increase them
 * to four if that is more. So a wrong metric does not fill the cluster at once.
 */
function limitOf(
  { minReplicas = 1, maxReplicas }: HorizontalPodAutoscalerSpec,
  current: number,
  wanted: number,
): Limit {
  const fastest = Math.max(2 * current, 4);
  if (wanted < minReplicas) return { replicas: minReplicas, why: tooFew };
  if (wanted <= Math.min(maxReplicas, fastest)) return { replicas: wanted, why: withinRange };
  return maxReplicas > fastest ? { replicas: fastest, why: tooFastUp } : { replicas: maxReplicas, why: tooMany };
}

function limitByRules(
  { minReplicas = 1, maxReplicas }: HorizontalPodAutoscalerSpec,
  up: HPAScalingRules,
  down: HPAScalingRules,
  current: number,
  wanted: number,
  history: ScalingHistory,
  now: number,
): Limit {
  if (wanted > current) {
    const fastest = Math.max(current, policyLimit(up, 1, current, history, now));
    const most = Math.min(maxReplicas, fastest);
    if (wanted > most) return { replicas: most, why: maxReplicas > fastest ? tooFastUp : tooMany };
  }
  if (wanted < current) {
    const fastest = Math.min(current, policyLimit(down, -1, current, history, now));
    const fewest = Math.max(minReplicas, fastest);
    if (wanted < fewest) return { replicas: fewest, why: minReplicas < fastest ? tooFastDown : tooFew };
  }
  return { replicas: wanted, why: withinRange };
}

/**
 * Returns the number of replicas that the policies allow when scaling up (1) or down (-1). Each policy limits the
 * change since the start of its period.
 */
function policyLimit(
  rules: HPAScalingRules,
  direction: 1 | -1,
  current: number,
  history: ScalingHistory,
  now: number,
): number {
  if (rules.selectPolicy === 'Disabled') return current;
  const sizes = (rules.policies ?? []).map(({ type, value, periodSeconds }) => {
    const since = history.changes.filter(({ atMs }) => atMs > now - periodSeconds * 1000);
    const before = current - since.reduce((sum, { by }) => sum + by, 0);
    if (type === 'Pods') return before + direction * value;
    // Rounds away from the earlier number, so that a small percentage of few pods is at least one pod.
    return direction > 0 ? Math.ceil(before * (1 + value / 100)) : Math.trunc(before * (1 - value / 100));
  });
  const farthest = rules.selectPolicy !== 'Min';
  return farthest === direction > 0 ? Math.max(...sizes) : Math.min(...sizes);
}
