import { semanticEqual } from '@wherry/apimachinery';
import {
  withCondition,
  type HorizontalPodAutoscaler,
  type HorizontalPodAutoscalerCondition,
  type HorizontalPodAutoscalerStatus,
} from '@wherry/api';
import { formatTime } from '@wherry/client';
import type { Plan, PlannedEvent } from '../runner/plan.ts';
import type { ConditionReason } from './limit-replicas.ts';

const scaledToZero = { reason: 'ScaledToZero', message: 'the HPA controller scaled the workload to zero' };
const notScaledToZero = { reason: 'NotScaledToZero', message: 'the HPA controller did not scale the workload to zero' };

/** Collects the conditions and Events of one reconcile of an autoscaler. */
export class AutoscalerReport {
  readonly #autoscaler: HorizontalPodAutoscaler;
  readonly #now: number;
  readonly #events: PlannedEvent[] = [];
  #conditions: readonly HorizontalPodAutoscalerCondition[] | undefined;

  constructor(autoscaler: HorizontalPodAutoscaler, now: number) {
    this.#autoscaler = autoscaler;
    this.#now = now;
    this.#conditions = autoscaler.status?.conditions;
  }

  condition(
    type: 'AbleToScale' | 'ScalingActive' | 'ScalingLimited' | 'ScaledToZero',
    isTrue: boolean,
    { reason, message }: ConditionReason,
  ): void {
    const observedGeneration = this.#autoscaler.metadata.generation;
    const condition = { type, status: isTrue ? 'True' : 'False', reason, message, observedGeneration };
    this.#conditions = withCondition(this.#conditions, condition, formatTime(this.#now));
  }

  scaledToZero(isTrue: boolean): void {
    this.condition('ScaledToZero', isTrue, isTrue ? scaledToZero : notScaledToZero);
  }

  warn(reason: string, message: string): void {
    this.#events.push({ about: this.#autoscaler, type: 'Warning', reason, message });
  }

  /** Writes the status only if it has changed. */
  plan(status: Omit<HorizontalPodAutoscalerStatus, 'conditions'>): Pick<Plan, 'status' | 'events'> {
    const observedGeneration = this.#autoscaler.metadata.generation;
    const next = { ...status, observedGeneration, conditions: [...(this.#conditions ?? [])] };
    const events = this.#events;
    if (semanticEqual(this.#autoscaler.status, next)) return { events };
    const object: HorizontalPodAutoscaler = { ...this.#autoscaler, status: next };
    return { status: [{ resource: 'horizontalpodautoscalers.autoscaling', object }], events };
  }
}
