import { Counter, Gauge, Histogram, type Registry } from '@wherry/daemon/metrics';
import { familyName, type IpFamily } from '@wherry/service-rules';

/**
 * Upper bounds of the histogram buckets in seconds, as in upstream: steps of 1 second up to 60, of 5 seconds up to 115,
 * and of 30 seconds from 120 on.
 */
const programmingBuckets = [0.25, 0.5, ...steps(1, 1, 60), ...steps(65, 5, 11), ...steps(120, 30, 7)];

function steps(first: number, width: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => first + width * i);
}

/** The metrics of kube-proxy, with the same names as in upstream. */
export class ProxyMetrics {
  readonly serviceChanges: Counter;
  readonly endpointChanges: Counter;
  readonly #duration: Histogram;
  readonly #fullDuration: Histogram;
  readonly #partialDuration: Histogram;
  readonly #programming: Histogram;
  readonly #lastQueued: Gauge;
  readonly #lastSync: Gauge;

  constructor(registry: Registry) {
    const registers = [registry];
    const labelNames = ['ip_family'];
    const name = (suffix: string): string => `kubeproxy_sync_proxy_rules_${suffix}`;
    // 1 ms, 2 ms, ... 16.384 s
    const buckets = Array.from({ length: 15 }, (_, power) => 0.001 * 2 ** power);
    const histogram = (full: string, help: string, of: number[] = buckets): Histogram =>
      new Histogram({ name: full, help, buckets: of, labelNames, registers });
    const counter = (suffix: string, help: string): Counter => new Counter({ name: name(suffix), help, registers });
    this.#duration = histogram(name('duration_seconds'), 'SyncProxyRules latency in seconds');
    this.#fullDuration = histogram(
      'kubeproxy_sync_full_proxy_rules_duration_seconds',
      'SyncProxyRules latency in seconds for full resyncs',
    );
    this.#partialDuration = histogram(
      'kubeproxy_sync_partial_proxy_rules_duration_seconds',
      'SyncProxyRules latency in seconds for partial resyncs',
    );
    this.#programming = histogram(
      'kubeproxy_network_programming_duration_seconds',
      'In Cluster Network Programming Latency in seconds',
      programmingBuckets,
    );
    this.#lastQueued = new Gauge({
      name: name('last_queued_timestamp_seconds'),
      help: 'The last time a sync of proxy rules was queued',
      labelNames,
      registers,
    });
    this.#lastSync = new Gauge({
      name: name('last_timestamp_seconds'),
      help: 'The last time proxy rules were successfully synced',
      labelNames,
      registers,
    });
    this.serviceChanges = counter('service_changes_total', 'Cumulative proxy rules Service changes');
    this.endpointChanges = counter('endpoint_changes_total', 'Cumulative proxy rules Endpoint changes');
  }

  queued(family: IpFamily): void {
    this.#lastQueued.setToCurrentTime({ ip_family: familyName(family) });
  }

  synced(family: IpFamily, full: boolean, durationSeconds: number, programmingSeconds: readonly number[]): void {
    const labels = { ip_family: familyName(family) };
    this.#duration.observe(labels, durationSeconds);
    (full ? this.#fullDuration : this.#partialDuration).observe(labels, durationSeconds);
    this.#lastSync.setToCurrentTime(labels);
    for (const seconds of programmingSeconds) this.#programming.observe(labels, seconds);
  }
}
