import { Counter, Gauge, Histogram, type Registry } from 'prom-client';

const buckets = [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 1e-3, 0.01, 0.1, 1, 10];

/** Receives the events of one work queue. Pass it to WorkQueue of @wherry/client as `observer`. */
export interface QueueMetrics {
  added(key: string): void;
  started(key: string): void;
  finished(key: string): void;
  retried(): void;
}

/**
 * Registers upstream's metrics of work queues. The returned function creates the observer of the queue with that name.
 */
export function queueMetrics(registry: Registry): (name: string) => QueueMetrics {
  const queues = new Map<string, QueueTimes>();
  const { adds, retries, waited, worked } = registerMetrics(registry, queues);
  return (name) => {
    const times: QueueTimes = { added: new Map(), started: new Map() };
    // A controller that becomes the leader again has a new queue.
    queues.set(name, times);
    const add = adds.labels({ name });
    const retry = retries.labels({ name });
    // As in client-go, all series exist from the start, so that rates include the first event.
    add.inc(0);
    retry.inc(0);
    waited.zero({ name });
    worked.zero({ name });
    const wait = waited.labels({ name });
    const work = worked.labels({ name });
    return {
      added(key) {
        add.inc();
        times.added.set(key, performance.now());
      },
      started(key) {
        observeSince(wait, times.added, key);
        times.started.set(key, performance.now());
      },
      finished: (key) => observeSince(work, times.started, key),
      retried: () => retry.inc(),
    };
  };
}

/** Returns the metrics that the queues must update. The gauges read `queues` when they are scraped. */
function registerMetrics(registry: Registry, queues: ReadonlyMap<string, QueueTimes>) {
  const common = { labelNames: ['name'] as const, registers: [registry] };
  const gauge = (name: string, help: string, read: (times: QueueTimes) => number): void => {
    new Gauge({
      ...common,
      name: `workqueue_${name}`,
      help,
      collect() {
        for (const [queue, times] of queues) this.set({ name: queue }, read(times));
      },
    });
  };
  gauge('depth', 'Current depth of workqueue', ({ added }) => added.size);
  const adds = new Counter({
    ...common,
    name: 'workqueue_adds_total',
    help: 'Total number of adds handled by workqueue',
  });
  const waited = new Histogram({
    ...common,
    name: 'workqueue_queue_duration_seconds',
    help: 'How long in seconds an item stays in workqueue before being requested.',
    buckets,
  });
  const worked = new Histogram({
    ...common,
    name: 'workqueue_work_duration_seconds',
    help: 'How long in seconds processing an item from workqueue takes.',
    buckets,
  });
  const retries = new Counter({
    ...common,
    name: 'workqueue_retries_total',
    help: 'Total number of retries handled by workqueue',
  });
  gauge('unfinished_work_seconds', 'How many seconds of work are in progress.', ({ started }) =>
    started.values().reduce((sum, sinceMs) => sum + secondsSince(sinceMs), 0),
  );
  gauge(
    'longest_running_processor_seconds',
    'How many seconds the longest running processor for workqueue has been running.',
    ({ started }) => Math.max(0, ...started.values().map(secondsSince)),
  );
  return { adds, retries, waited, worked };
}

/** The times at which keys were added to a queue, and at which their processing began. */
interface QueueTimes {
  readonly added: Map<string, number>;
  readonly started: Map<string, number>;
}

function observeSince(histogram: { observe(seconds: number): void }, times: Map<string, number>, key: string): void {
  const sinceMs = times.get(key);
  if (sinceMs === undefined) return;
  times.delete(key);
  histogram.observe(secondsSince(sinceMs));
}

function secondsSince(sinceMs: number): number {
  return (performance.now() - sinceMs) / 1000;
}
