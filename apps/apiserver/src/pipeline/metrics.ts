import { formatLabels, metricHeader } from '@wherry/daemon/metric-text';
import { Gauge, type Registry } from '@wherry/daemon/metrics';
import type { InFlightLimiter } from '../access/flow-control/in-flight-limiter.ts';
import type { AdmissionDurations } from '../admission/durations.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import type { ServedResources } from '../registry/served-resources.ts';
import type { PlainHistogram } from '../request/plain-histogram.ts';
import { histogramLines } from './metric-text.ts';
import { RequestSeries } from './request-series.ts';

interface ObjectCount {
  group: string;
  resource: string;
  count: number;
}

export interface GaugeSources {
  inFlight: InFlightLimiter;
  watchers(): Iterable<{ group: string; version: string; kind: string; count: number }>;
  levels(): Iterable<{ name: string; inUse: number; waiting: number; seats: number }>;
  objects(): Iterable<ObjectCount>;
  admission: AdmissionDurations;
  /** Histogram of the remaining lifetimes of client certificates, in seconds. */
  certificateLifetimes: PlainHistogram;
}

/**
 * The metrics of the apiserver, with upstream's names. Metrics with a line for each resource are formatted here, with
 * pauses: prom-client would block the event loop if there are thousands of lines.
 */
export class ApiserverMetrics {
  readonly requests: RequestSeries;
  readonly #registry: Registry;
  #sources: GaugeSources | undefined;

  constructor(registry: Registry, served: ServedResources) {
    this.#registry = registry;
    this.requests = new RequestSeries(
      (group, version, plural) => served.get(`${group}/${version}/${plural}`)?.resource,
    );
    served.observe((groupVersion) => this.requests.removeUnserved(groupVersion));
  }

  addGauges(sources: GaugeSources): void {
    this.#sources = sources;
    const registers = [this.#registry];
    new Gauge({
      name: 'apiserver_current_inflight_requests',
      help: 'Highest number of requests that were processed at once in the last second.',
      labelNames: ['request_kind'],
      registers,
      collect() {
        this.set({ request_kind: 'readOnly' }, sources.inFlight.lastPeak('reading'));
        this.set({ request_kind: 'mutating' }, sources.inFlight.lastPeak('mutating'));
      },
    });
    const ofLevels = (name: string, help: string, value: (level: { [K in Figure]: number }) => number): void => {
      new Gauge({
        name: `apiserver_flowcontrol_${name}`,
        help,
        labelNames: ['priority_level'],
        registers,
        collect() {
          this.reset();
          for (const level of sources.levels()) this.set({ priority_level: level.name }, value(level));
        },
      });
    };
    ofLevels('current_executing_requests', 'Requests being processed, by priority level.', ({ inUse }) => inUse);
    ofLevels('current_inqueue_requests', 'Requests waiting in queues, by priority level.', ({ waiting }) => waiting);
    ofLevels('nominal_limit_seats', 'Number of seats for requests of each priority level.', ({ seats }) => seats);
  }

  /** Returns all metrics in the text format of Prometheus. */
  async text(): Promise<string> {
    const parts = [await this.#registry.metrics()];
    for (const line of this.#lines()) {
      parts.push(line);
      if (isTimeSliceOver()) await nextTimeSlice();
    }
    return parts.join('');
  }

  *#lines(): Iterable<string> {
    yield* this.requests.lines();
    if (this.#sources === undefined) return;
    const lifetimes = 'apiserver_client_certificate_expiration_seconds';
    const help = 'Distribution of the remaining lifetime on the certificate used to authenticate a request.';
    yield metricHeader(lifetimes, help, 'histogram');
    yield histogramLines(lifetimes, '', this.#sources.certificateLifetimes);
    yield metricHeader('apiserver_registered_watchers', 'Open watches by kind.', 'gauge');
    for (const { count, ...labels } of this.#sources.watchers())
      yield `apiserver_registered_watchers{${formatLabels(labels)}} ${count}\n`;
    yield* objectLines(this.#sources.objects());
    yield* admissionLines(this.#sources.admission);
  }
}

function* objectLines(counts: Iterable<ObjectCount>): Iterable<string> {
  // All versions of a resource share the same objects, which are counted once.
  const byName = new Map<string, ObjectCount>();
  for (const one of counts) byName.set(one.group === '' ? one.resource : `${one.resource}.${one.group}`, one);
  yield metricHeader('apiserver_storage_objects', 'Stored objects by resource.', 'gauge');
  for (const [resource, { count }] of byName)
    yield `apiserver_storage_objects{${formatLabels({ resource })}} ${count}\n`;
  yield metricHeader('apiserver_resource_objects', 'Stored objects by group and resource.', 'gauge');
  for (const { count, ...labels } of byName.values())
    yield `apiserver_resource_objects{${formatLabels(labels)}} ${count}\n`;
}

function* admissionLines(durations: AdmissionDurations): Iterable<string> {
  for (const kind of ['step', 'controller', 'webhook'] as const) {
    const name = `apiserver_admission_${kind}_admission_duration_seconds`;
    yield metricHeader(name, `Duration of each admission ${kind} in seconds.`, 'histogram');
    for (const { labels, histogram } of durations[kind].series.values())
      yield histogramLines(name, formatLabels(labels), histogram);
  }
}

type Figure = 'inUse' | 'waiting' | 'seats';
