import { samplesOf } from './metrics.ts';

interface Shape {
  readonly type: string | undefined;
  /** The sorted names of the labels, for each combination that occurs. */
  readonly labels: readonly string[];
  readonly buckets: readonly number[];
}

type Shapes = Readonly<Record<string, Shape>>;

const request = 'component group resource scope subresource verb version';
const requestBuckets = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
];
const admission = 'operation rejected type';
const admissionBuckets = [0.005, 0.025, 0.1, 0.5, 1, 2.5];
const podResource = 'namespace node pod priority resource scheduler unit';

/** All metrics that have the level STABLE in Kubernetes 1.36, by the endpoint that serves them. */
export const stableMetrics = {
  apiserver: {
    apiserver_admission_controller_admission_duration_seconds: histogram(`name ${admission}`, admissionBuckets),
    apiserver_admission_step_admission_duration_seconds: histogram(admission, admissionBuckets),
    apiserver_admission_webhook_admission_duration_seconds: histogram(`name ${admission}`, [
      ...admissionBuckets,
      10,
      25,
    ]),
    apiserver_current_inflight_requests: gauge('request_kind'),
    apiserver_longrunning_requests: gauge(request),
    apiserver_request_duration_seconds: histogram(`${request} dry_run`, requestBuckets),
    apiserver_request_total: counter(`${request} dry_run code`),
    apiserver_requested_deprecated_apis: gauge('group removed_release resource subresource version'),
    apiserver_response_sizes: histogram(request, [1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9]),
    apiserver_storage_objects: gauge('resource'),
    apiserver_storage_size_bytes: gauge('storage_cluster_id'),
  },
  controllerManager: {
    cronjob_controller_job_creation_skew_duration_seconds: histogram('', doubling(1, 10)),
    job_controller_job_pods_finished_total: counter('completion_mode result'),
    job_controller_job_sync_duration_seconds: histogram('action completion_mode result', doubling(0.004, 15)),
    job_controller_job_syncs_total: counter('action completion_mode result'),
    job_controller_jobs_finished_total: counter('completion_mode reason result'),
    node_collector_evictions_total: counter('zone'),
  },
  scheduler: {
    scheduler_framework_extension_point_duration_seconds: histogram(
      'extension_point profile status',
      doubling(0.0001, 12),
    ),
    scheduler_pending_pods: gauge('queue'),
    scheduler_pod_scheduling_attempts: histogram('', doubling(1, 5)),
    scheduler_preemption_attempts_total: counter(''),
    scheduler_preemption_victims: histogram('', doubling(1, 7)),
    scheduler_queue_incoming_pods_total: counter('event queue'),
    scheduler_schedule_attempts_total: counter('profile result'),
    scheduler_scheduling_attempt_duration_seconds: histogram('profile result', doubling(0.001, 15)),
  },
  /** At /metrics/resources. */
  schedulerResources: {
    kube_pod_resource_limit: gauge(podResource),
    kube_pod_resource_request: gauge(podResource),
  },
  /** At /metrics/resource. */
  kubeletResources: {
    container_cpu_usage_seconds_total: counter('container namespace pod'),
    container_memory_working_set_bytes: gauge('container namespace pod'),
    container_start_time_seconds: gauge('container namespace pod'),
    node_cpu_usage_seconds_total: counter(''),
    node_memory_working_set_bytes: gauge(''),
    pod_cpu_usage_seconds_total: counter('namespace pod'),
    pod_memory_working_set_bytes: gauge('namespace pod'),
    resource_scrape_error: gauge(''),
  },
  /** At /metrics/slis of each daemon. */
  health: {
    kubernetes_healthcheck: gauge('name type'),
    kubernetes_healthchecks_total: counter('name status type'),
  },
} satisfies Record<string, Shapes>;

/** Returns the shapes that the expected metrics have in a daemon's response. A metric without samples never matches. */
export function shapesIn(text: string, expected: Shapes): Shapes {
  return Object.fromEntries(Object.keys(expected).map((name) => [name, shapeOf(text, name)]));
}

function shapeOf(text: string, name: string): Shape {
  const type = new RegExp(`^# TYPE ${name} (\\w+)`, 'm').exec(text)?.[1];
  const samples = samplesOf(text, type === 'histogram' ? `${name}_count` : name);
  const names = samples.map(({ labels }) => Object.keys(labels).sort().join(' '));
  const limits = samplesOf(text, `${name}_bucket`).map(({ labels }) => Number(labels['le']));
  return { type, labels: [...new Set(names)], buckets: [...new Set(limits)].filter(Number.isFinite) };
}

function gauge(labels: string): Shape {
  return { type: 'gauge', labels: [labels.split(' ').sort().join(' ')], buckets: [] };
}

function counter(labels: string): Shape {
  return { ...gauge(labels), type: 'counter' };
}

function histogram(labels: string, buckets: readonly number[]): Shape {
  return { ...gauge(labels), type: 'histogram', buckets };
}

function doubling(first: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => first * 2 ** i);
}
