import { Counter, Gauge, Histogram, type Registry, storageBuckets } from '@wherry/daemon/metrics';
import { registerTerminations, type CountTerminations } from './termination-metrics.ts';

/** The reason for syncing a pod, as in upstream's label `operation_type`. */
export type PodOperation = 'create' | 'update' | 'sync' | 'kill';

const podStartBuckets = [
  0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700, 3600,
];
/**
 * Histogram buckets for the duration of requests to the runtime: 14 upper bounds in seconds. The first one is 0.005,
 * and each further one is 2.5 times as large.
 */
const runtimeBuckets = Array.from({ length: 14 }, (_, i) => 0.005 * 2.5 ** i);

/** Metrics of the kubelet's own work, with the same names as in upstream. */
export class KubeletMetrics {
  readonly countTerminations: CountTerminations;
  readonly #relistDuration: Histogram;
  readonly #relistInterval: Histogram;
  readonly #lastRelist: Gauge;
  readonly #podStart: Histogram;
  readonly #podWorker: Histogram<'operation_type'>;
  readonly #operations: Counter<'operation_type'>;
  readonly #operationErrors: Counter<'operation_type'>;
  readonly #operationDuration: Histogram<'operation_type'>;
  readonly #storage: Histogram<'volume_plugin' | 'operation_name' | 'status' | 'migrated'>;
  readonly #volumeTotal: Histogram<'plugin_name' | 'operation_name'>;
  readonly #csiCalls: Histogram<'driver_name' | 'method_name' | 'grpc_status_code' | 'migrated'>;
  readonly #evictions: Counter<'eviction_signal'>;
  readonly #removedImages: Counter<'reason'>;
  #lastRelistMs: number | undefined;

  constructor(registry: Registry) {
    const common = (name: string, help: string) => ({ name, help, registers: [registry] });
    const byOperation = { labelNames: ['operation_type'] as const };
    this.countTerminations = registerTerminations(registry);
    this.#relistDuration = new Histogram(
      common('kubelet_pleg_relist_duration_seconds', 'Duration in seconds for relisting pods in PLEG.'),
    );
    this.#relistInterval = new Histogram(
      common('kubelet_pleg_relist_interval_seconds', 'Interval in seconds between relisting in PLEG.'),
    );
    this.#lastRelist = new Gauge(
      common('kubelet_pleg_last_seen_seconds', 'Timestamp in seconds when PLEG was last seen active.'),
    );
    this.#podStart = new Histogram({
      ...common(
        'kubelet_pod_start_duration_seconds',
        'Duration in seconds from kubelet seeing a pod for the first time to the pod starting to run',
      ),
      buckets: podStartBuckets,
    });
    this.#podWorker = new Histogram({
      ...common('kubelet_pod_worker_duration_seconds', 'Duration in seconds to sync a single pod by operation type.'),
      ...byOperation,
    });
    this.#operations = new Counter({
      ...common('kubelet_runtime_operations_total', 'Cumulative number of runtime operations by operation type.'),
      ...byOperation,
    });
    this.#operationErrors = new Counter({
      ...common('kubelet_runtime_operations_errors_total', 'Cumulative number of runtime operation errors by type.'),
      ...byOperation,
    });
    this.#operationDuration = new Histogram({
      ...common('kubelet_runtime_operations_duration_seconds', 'Duration in seconds of runtime operations by type.'),
      ...byOperation,
      buckets: runtimeBuckets,
    });
    this.#storage = new Histogram({
      ...common('storage_operation_duration_seconds', 'Storage operation duration'),
      labelNames: ['volume_plugin', 'operation_name', 'status', 'migrated'],
      buckets: storageBuckets,
    });
    this.#volumeTotal = new Histogram({
      ...common('volume_operation_total_seconds', 'Seconds from the first attempt to mount a volume to its success'),
      labelNames: ['plugin_name', 'operation_name'],
      buckets: storageBuckets,
    });
    this.#csiCalls = new Histogram({
      ...common('csi_operations_seconds', 'Duration in seconds of calls to CSI drivers by gRPC status code'),
      labelNames: ['driver_name', 'method_name', 'grpc_status_code', 'migrated'],
      buckets: storageBuckets,
    });
    this.#evictions = new Counter({
      ...common('kubelet_evictions', 'Cumulative number of pod evictions by eviction signal'),
      labelNames: ['eviction_signal'],
    });
    this.#removedImages = new Counter({
      ...common('kubelet_image_garbage_collected_total', 'Total number of images garbage collected by the kubelet.'),
      labelNames: ['reason'],
    });
  }

  /** Runs a full listing of the containers, and records its duration. */
  async relist(list: () => Promise<void>, now: () => number): Promise<void> {
    const beganMs = now();
    if (this.#lastRelistMs !== undefined) this.#relistInterval.observe((beganMs - this.#lastRelistMs) / 1000);
    this.#lastRelistMs = beganMs;
    await list();
    this.#relistDuration.observe((now() - beganMs) / 1000);
    this.#lastRelist.set(now() / 1000);
  }

  podStarted(seconds: number): void {
    this.#podStart.observe(seconds);
  }

  podSynced(type: PodOperation, seconds: number): void {
    this.#podWorker.observe({ operation_type: type }, seconds);
  }

  /** Records a request to the runtime. */
  runtimeOperation(type: string, seconds: number, hasFailed: boolean): void {
    this.#operations.inc({ operation_type: type });
    if (hasFailed) this.#operationErrors.inc({ operation_type: type });
    this.#operationDuration.observe({ operation_type: type }, seconds);
  }

  /**
   * Records an attempt to set up a volume.
   * @param kind the type of the volume, such as empty-dir
   */
  volumeMounted(kind: string, seconds: number, hasFailed: boolean, totalSeconds?: number): void {
    const status = hasFailed ? 'fail-unknown' : 'success';
    const labels = {
      volume_plugin: `kubernetes.io/${kind}`,
      operation_name: 'volume_mount',
      status,
      migrated: 'false',
    };
    this.#storage.observe(labels, seconds);
    if (totalSeconds === undefined) return;
    const total = { plugin_name: labels.volume_plugin, operation_name: 'overall_volume_mount' };
    this.#volumeTotal.observe(total, totalSeconds);
  }

  csiCalled(driver: string, method: string, status: string, seconds: number): void {
    const labels = { driver_name: driver, method_name: method, grpc_status_code: status, migrated: 'false' };
    this.#csiCalls.observe(labels, seconds);
  }

  podEvicted(signal: string): void {
    this.#evictions.inc({ eviction_signal: signal });
  }

  imageRemoved(reason: string): void {
    this.#removedImages.inc({ reason });
  }
}
