import { parseQuantity } from '@wherry/apimachinery';
import type { HorizontalPodAutoscaler, HPAScalingRules, MetricStatus, Scale } from '@wherry/api';
import { hasScaledToZero } from '@wherry/api/pod-logic';
import { formatTime } from '@wherry/client';
import type { Plan, UpdateStep } from '../runner/plan.ts';
import { initialScalingHistory, addReplicaChange, confirmLastChange, type ScalingHistory } from './history.ts';
import { limitReplicas } from './limit-replicas.ts';
import type { PodStartPeriods } from './pod-groups.ts';
import { proposeReplicas, type MetricFailure, type ReplicasProposal } from './propose-replicas.ts';
import type { ScaleTargetState, ScalingTolerances } from './replicas.ts';
import { AutoscalerReport } from './report.ts';
import { replicasWithoutMetrics, type AutoscalerView, type ScaleTarget, type PodUsage } from './view.ts';

export interface AutoscalerOptions {
  readonly syncPeriodMs: number;
  readonly tolerance: number;
  readonly downscaleStabilizationMs: number;
  readonly periods: PodStartPeriods;
}

/** Scales the target according to its metrics. Reports the result in conditions and Events with upstream's messages. */
export function reconcileAutoscaler(
  view: AutoscalerView,
  options: AutoscalerOptions,
  now: number,
): Plan<ScalingHistory> {
  const { autoscaler, target, failure } = view;
  const report = new AutoscalerReport(autoscaler, now);
  const requeueAfterMs = options.syncPeriodMs;
  const before = { ...autoscaler.status, desiredReplicas: autoscaler.status?.desiredReplicas ?? 0 };
  if ('error' in target) {
    report.warn('FailedGetScale', target.error);
    const message = `the HPA controller was unable to get the target's current scale: ${target.error}`;
    report.condition('AbleToScale', false, { reason: 'FailedGetScale', message });
    return { ...report.plan(before), remember: view.history, requeueAfterMs };
  }
  const gotScale = "the HPA controller was able to get the target's current scale";
  report.condition('AbleToScale', true, { reason: 'SucceededGetScale', message: gotScale });

  const current = target.scale.spec.replicas ?? 0;
  const decision = decide(view, target, report, options, now);
  const { replicas, history, currentMetrics } = decision;
  const { desiredReplicas, lastScaleTime } = before;
  const status = { currentReplicas: current, desiredReplicas, lastScaleTime, currentMetrics };
  if (replicas === undefined) return { ...report.plan(status), remember: history, requeueAfterMs };
  if (replicas === current) {
    if (hasScaledToZero(autoscaler)) report.scaledToZero(current === 0);
    return { ...report.plan({ ...status, desiredReplicas: current }), remember: history, requeueAfterMs };
  }
  if (failure !== undefined) {
    const message = `the HPA controller was unable to update the target scale: ${failure.message}`;
    report.condition('AbleToScale', false, { reason: 'FailedUpdateScale', message });
    return { ...report.plan(status), remember: history, requeueAfterMs };
  }
  report.scaledToZero(replicas === 0);
  // The condition is stored first. Otherwise a crash between the two writes would leave the target at zero for ever.
  if (replicas === 0 && !hasScaledToZero(autoscaler))
    return { ...report.plan(status), remember: history, requeueAfterMs };
  const message = `the HPA controller was able to update the target scale to ${replicas}`;
  report.condition('AbleToScale', true, { reason: 'SucceededRescale', message });
  return {
    scale: [rescale(autoscaler, target, replicas, decision.why)],
    ...report.plan({ ...status, desiredReplicas: replicas, lastScaleTime: formatTime(now) }),
    remember: { ...addReplicaChange(history, autoscaler.spec.behavior, replicas - current, now), scaledFrom: current },
    requeueAfterMs,
  };
}

function rescale(
  about: HorizontalPodAutoscaler,
  { resource, scale }: ScaleTarget,
  replicas: number,
  why: string,
): UpdateStep {
  const message = `New size: ${replicas}; reason: ${why}`;
  const done = { reason: 'SuccessfulRescale', message };
  const failed = { reason: 'FailedRescale', message: `${message}; error: {error}` };
  const object: Scale = { ...scale, spec: { replicas } };
  return { resource, object, announce: { about, done, failed } };
}

interface Decision {
  /** The wanted number of replicas. Undefined if it cannot be computed. */
  readonly replicas: number | undefined;
  readonly why: string;
  readonly currentMetrics: MetricStatus[] | undefined;
  readonly history: ScalingHistory;
}

function decide(
  { autoscaler, usage, history: known }: AutoscalerView,
  { scale }: ScaleTarget,
  report: AutoscalerReport,
  options: AutoscalerOptions,
  now: number,
): Decision {
  const current = scale.spec.replicas ?? 0;
  const history = known ? confirmLastChange(known, current) : initialScalingHistory(current, now);
  const fixed = replicasWithoutMetrics(autoscaler, current);
  if (fixed !== undefined) {
    if (fixed.replicas === 0) {
      const message = 'scaling is disabled since the replica count of the target is zero';
      report.condition('ScalingActive', false, { reason: 'ScalingDisabled', message });
    }
    return { ...fixed, currentMetrics: undefined, history };
  }
  if (usage === undefined) throw new Error('the metrics decide, but were not read');
  if ('error' in usage) {
    report.warn(usage.event, usage.error);
    report.condition('ScalingActive', false, usage);
    report.warn('FailedComputeMetricsReplicas', usage.error);
    return { replicas: undefined, why: '', currentMetrics: undefined, history };
  }
  const situation = {
    namespace: autoscaler.metadata.namespace ?? '',
    replicas: current,
    observedReplicas: scale.status?.replicas ?? 0,
    pods: usage.pods,
    tolerances: tolerancesOf(autoscaler, options.tolerance),
    periods: options.periods,
    now,
  };
  const answers = proposals(autoscaler, usage, situation);
  // The entries have the same order as in the spec, also if some metrics have failed.
  const currentMetrics = answers.map((answer) => ('status' in answer ? answer.status : { type: '' }));
  const highest = highestOf(answers, current, report);
  if (highest === undefined) return { replicas: undefined, why: '', currentMetrics, history };
  const held = limitReplicas(
    autoscaler.spec,
    current,
    highest.replicas,
    history,
    options.downscaleStabilizationMs,
    now,
  );
  const ready = { reason: 'ReadyForNewScale', message: 'recommended size matches current size' };
  report.condition('AbleToScale', true, held.stabilized ?? ready);
  report.condition('ScalingLimited', held.limited, held.limit);
  const why = reasonOf(highest, current);
  return { replicas: held.replicas, why, currentMetrics, history: held.history };
}

function proposals(
  { spec }: HorizontalPodAutoscaler,
  usage: PodUsage,
  situation: ScaleTargetState,
): (ReplicasProposal | MetricFailure)[] {
  return (spec.metrics ?? []).map((metric, index) => {
    const measured = usage.metrics[index];
    if (measured === undefined) throw new Error(`metric ${index} was not read`);
    return proposeReplicas(metric, measured, situation);
  });
}

/** Returns the proposal with the most replicas. If a metric is unknown, the target is not scaled down. */
function highestOf(
  answers: readonly (ReplicasProposal | MetricFailure)[],
  current: number,
  report: AutoscalerReport,
): ReplicasProposal | undefined {
  const failures = answers.filter((answer) => 'summary' in answer);
  const found = answers.filter((answer) => 'status' in answer);
  for (const { reason, message } of failures) report.warn(reason, message);
  const [first] = failures;
  const highest = found.toSorted((a, b) => b.replicas - a.replicas)[0];
  if (first !== undefined && (highest === undefined || highest.replicas < current)) {
    const message = `the HPA was unable to compute the replica count: ${first.message}`;
    report.condition('ScalingActive', false, { reason: first.reason, message });
    const count = `${failures.length} invalid out of ${answers.length}`;
    report.warn('FailedComputeMetricsReplicas', `invalid metrics (${count}), first error is: ${first.summary}`);
    return undefined;
  }
  if (highest !== undefined) {
    const message = `the HPA was able to successfully calculate a replica count from ${highest.metric}`;
    report.condition('ScalingActive', true, { reason: 'ValidMetricFound', message });
  }
  return highest;
}

function reasonOf({ replicas, metric }: ReplicasProposal, current: number): string {
  if (replicas === current) return '';
  return replicas > current ? `${metric} above target` : 'All metrics below target';
}

function tolerancesOf({ spec: { behavior } }: HorizontalPodAutoscaler, fallback: number): ScalingTolerances {
  const own = (rules: HPAScalingRules | undefined): number =>
    rules?.tolerance === undefined ? fallback : Number(parseQuantity(rules.tolerance).nano) / 1e9;
  return { down: own(behavior?.scaleDown), up: own(behavior?.scaleUp) };
}
