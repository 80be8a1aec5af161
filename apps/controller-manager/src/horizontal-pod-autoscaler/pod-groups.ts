import { readyCondition, type Pod } from '@wherry/api';
import type { PodMetric, PodMetrics } from './metric-result.ts';

/** Periods after the start of a pod during which its CPU metrics may be ignored. */
export interface PodStartPeriods {
  readonly cpuInitializationMs: number;
  readonly initialReadinessMs: number;
}

export interface PodGroups {
  /** Number of pods whose metrics are used. */
  readonly counted: number;
  /** Pods whose metrics are ignored because they are starting or not ready. */
  readonly unready: ReadonlySet<string>;
  /** Pods without metrics. */
  readonly missing: ReadonlySet<string>;
  /** Pods that have ended or are being deleted. */
  readonly gone: ReadonlySet<string>;
}

export function groupPodsByMetrics(
  pods: readonly Pod[],
  metrics: PodMetrics,
  resource: string | undefined,
  periods: PodStartPeriods,
  now: number,
): PodGroups {
  const unready = new Set<string>();
  const missing = new Set<string>();
  const gone = new Set<string>();
  let counted = 0;
  for (const pod of pods) {
    const { name, deletionTimestamp } = pod.metadata;
    const metric = metrics.get(name);
    if (deletionTimestamp !== undefined || pod.status?.phase === 'Failed') gone.add(name);
    else if (pod.status?.phase === 'Pending') unready.add(name);
    else if (metric === undefined) missing.add(name);
    else if (resource === 'cpu' && isStarting(pod, metric, periods, now)) unready.add(name);
    else counted++;
  }
  return { counted, unready, missing, gone };
}

/** Whether a pod is still starting. Its CPU usage is then higher than usual, so it is ignored. */
function isStarting(pod: Pod, metric: PodMetric, periods: PodStartPeriods, now: number): boolean {
  const ready = readyCondition(pod);
  const startedAt = pod.status?.startTime;
  if (ready === undefined || startedAt === undefined) return true;
  const startedMs = Date.parse(startedAt);
  const changedMs = ready.lastTransitionTime === undefined ? 0 : Date.parse(ready.lastTransitionTime);
  if (startedMs + periods.cpuInitializationMs > now) {
    return ready.status === 'False' || metric.atMs < changedMs + metric.windowMs;
  }
  // The pod is not ready and has never been ready.
  return ready.status === 'False' && startedMs + periods.initialReadinessMs > changedMs;
}
