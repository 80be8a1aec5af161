import { Counter, Gauge, Histogram } from '@wherry/daemon/metrics';
import type { Registry } from '@wherry/daemon/metrics';
import type { QueueName, SchedulingQueueMetrics } from './framework/scheduling-queue.ts';

const buckets = Array.from({ length: 15 }, (_, i) => 0.001 * 2 ** i);

/** Highest value of the label `attempts`. Pods with more attempts are in the same series. */
const maxAttemptsLabel = 15;

export type AttemptResult = 'scheduled' | 'unschedulable' | 'error';

/** Records the metrics of the scheduler. They have upstream's names. */
export interface SchedulerMetrics extends SchedulingQueueMetrics {
  /** Records an attempt to schedule a pod. `profile` is the schedulerName of its profile. */
  attempted(result: AttemptResult, seconds: number, profile: string): void;
  /** Records the time until a node was chosen, or until none was found. */
  decided(seconds: number): void;
  /** Records the number of attempts for a bound pod, and the time since the scheduler first saw it. */
  bound(attempts: number, sinceFirstSeconds: number): void;
  /** Records a search for a preemption. `victims` is the number of pods to evict, or 0 if no preemption is possible. */
  searchedVictims(victims: number): void;
}

export function createSchedulerMetrics(
  registry: Registry,
  pending: () => Readonly<Record<QueueName, number>>,
): SchedulerMetrics {
  const registers = [registry];
  const attempts = new Counter({
    name: 'scheduler_schedule_attempts_total',
    help: 'Number of attempts to schedule pods, by the result.',
    labelNames: ['result', 'profile'],
    registers,
  });
  const duration = new Histogram({
    name: 'scheduler_scheduling_attempt_duration_seconds',
    help: 'Scheduling attempt latency in seconds (scheduling algorithm + binding).',
    labelNames: ['result', 'profile'],
    buckets,
    registers,
  });
  const algorithm = new Histogram({
    name: 'scheduler_scheduling_algorithm_duration_seconds',
    help: 'Scheduling algorithm latency in seconds',
    buckets,
    registers,
  });
  const tries = new Histogram({
    name: 'scheduler_pod_scheduling_attempts',
    help: 'Number of attempts to successfully schedule a pod.',
    buckets: [1, 2, 4, 8, 16],
    registers,
  });
  const sli = new Histogram({
    name: 'scheduler_pod_scheduling_sli_duration_seconds',
    help: 'E2e latency for a pod being scheduled, from the time the pod enters the scheduling queue.',
    labelNames: ['attempts'],
    buckets: Array.from({ length: 20 }, (_, i) => 0.01 * 2 ** i),
    registers,
  });
  const searchedVictims = registerPreemptionMetrics(registry);
  new Gauge({
    name: 'scheduler_pending_pods',
    help: 'Number of pending pods, by the queue type.',
    labelNames: ['queue'],
    registers,
    collect() {
      for (const [queue, count] of Object.entries(pending())) this.set({ queue }, count);
    },
  });
  return {
    attempted(result, seconds, profile) {
      attempts.inc({ result, profile });
      duration.observe({ result, profile }, seconds);
    },
    decided: (seconds) => algorithm.observe(seconds),
    bound(count, seconds) {
      tries.observe(count);
      sli.observe({ attempts: count < maxAttemptsLabel ? String(count) : `${maxAttemptsLabel}+` }, seconds);
    },
    searchedVictims,
    queued: registerIncomingPods(registry),
    stopwatch: registerExtensionPoints(registry),
  };
}

function registerPreemptionMetrics(registry: Registry): SchedulerMetrics['searchedVictims'] {
  const registers = [registry];
  const preemptions = new Counter({
    name: 'scheduler_preemption_attempts_total',
    help: 'Total preemption attempts in the cluster till now.',
    registers,
  });
  const victims = new Histogram({
    name: 'scheduler_preemption_victims',
    help: 'Number of selected preemption victims.',
    buckets: [1, 2, 4, 8, 16, 32, 64],
    registers,
  });
  return (count) => {
    preemptions.inc();
    if (count > 0) victims.observe(count);
  };
}

function registerIncomingPods(registry: Registry): SchedulerMetrics['queued'] {
  const incoming = new Counter({
    name: 'scheduler_queue_incoming_pods_total',
    help: 'Number of pods that have entered a queue, by the cause.',
    labelNames: ['queue', 'event'],
    registers: [registry],
  });
  // Upstream keeps gated pods among the unschedulable ones.
  return (queue, event) => incoming.inc({ queue: queue === 'gated' ? 'unschedulable' : queue, event });
}

function registerExtensionPoints(registry: Registry): SchedulerMetrics['stopwatch'] {
  const duration = new Histogram({
    name: 'scheduler_framework_extension_point_duration_seconds',
    help: 'Time in seconds that the plugins of an extension point take together.',
    labelNames: ['extension_point', 'status', 'profile'],
    buckets: Array.from({ length: 12 }, (_, i) => 0.0001 * 2 ** i),
    registers: [registry],
  });
  return (profile) => {
    let lastMs = performance.now();
    return {
      lap(point, status) {
        const nowMs = performance.now();
        duration.observe({ extension_point: point, status, profile }, (nowMs - lastMs) / 1000);
        lastMs = nowMs;
      },
    };
  };
}
