import { Counter, Gauge, Histogram, Registry, collectDefaultMetrics } from 'prom-client';
import { versionInfo } from '../version.ts';
import { sampleLagWhileScraped } from './event-loop-lag.ts';

export { Counter, Gauge, Histogram, Registry };
export { queueMetrics, type QueueMetrics } from './queue-metrics.ts';

/** Creates a registry with the metrics that all daemons have. */
export function createMetrics(): Registry {
  const registry = new Registry();
  collectProcessMetrics(registry);
  const { major, minor, gitVersion, platform } = versionInfo;
  new Gauge({
    name: 'kubernetes_build_info',
    help: "A metric with a constant '1' value labeled by the version and the platform it runs on.",
    labelNames: ['major', 'minor', 'git_version', 'platform'],
    registers: [registry],
  }).set({ major, minor, git_version: gitVersion, platform }, 1);
  return registry;
}

/**
 * Registers metrics for requests to apiservers. Pass the result to RestClient as `observe`. `code` is 0 for a request
 * without a response.
 */
export function requestMetrics(
  registry: Registry,
): (method: string, code: number, seconds: number, host: string) => void {
  const registers = [registry];
  const total = new Counter({
    name: 'rest_client_requests_total',
    help: 'Number of HTTP requests, partitioned by status code, method, and host.',
    labelNames: ['code', 'method', 'host'],
    registers,
  });
  const duration = new Histogram({
    name: 'rest_client_request_duration_seconds',
    help: 'Request latency in seconds, until the response headers arrive. Broken down by verb, and host.',
    labelNames: ['verb', 'host'],
    buckets: [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60],
    registers,
  });
  return (method, code, seconds, host) => {
    total.inc({ code: code === 0 ? '<error>' : String(code), method, host });
    duration.observe({ verb: method, host }, seconds);
  };
}

/**
 * Registers a metric that is 1 while this process is the leader for the Lease with that name, and 0 otherwise. The
 * returned function sets it.
 */
export function leaderMetric(registry: Registry, name: string): (leads: boolean) => void {
  const gauge = new Gauge({
    name: 'leader_election_master_status',
    help: 'Gauge of if the reporting system is master of the relevant lease, 0 indicates backup, 1 indicates master.',
    labelNames: ['name'],
    registers: [registry],
  });
  gauge.set({ name }, 0);
  return (leads) => gauge.set({ name }, leads ? 1 : 0);
}

function collectProcessMetrics(registry: Registry): void {
  // prom-client's own sampling cannot be turned off, so it gets a period of a day.
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 86_400_000 });
  sampleLagWhileScraped(registry);
  // No dashboard shows these metrics, and some of them are gauges with the names of counters.
  for (const { name } of registry.getMetricsAsArray())
    if (/^nodejs_(active|heap_space)_/.test(name)) registry.removeSingleMetric(name);
  // Dashboards show this metric for all daemons, to detect work that piles up. Node has no goroutines, but the same
  // work keeps its event loop busy.
  new Gauge({
    name: 'go_goroutines',
    help: 'Number of active timers, requests and connections of the event loop, which correspond to goroutines.',
    registers: [registry],
    collect() {
      this.set(process.getActiveResourcesInfo().length);
    },
  });
  new Counter({
    name: 'wherry_event_loop_busy_seconds_total',
    help: 'Total time in which the event loop was not waiting for events.',
    registers: [registry],
    collect() {
      this.reset();
      this.inc(performance.eventLoopUtilization().active / 1000);
    },
  });
}

/** Upstream's buckets for the durations of operations on volumes, in seconds. */
export const storageBuckets = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600];
