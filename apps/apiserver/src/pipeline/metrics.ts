import { Gauge, type Registry } from '@wherry/daemon/metrics';
import type { InFlightLimiter } from '../access/flow-control/in-flight-limiter.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import type { ServedResources } from '../registry/served-resources.ts';
import type { PlainHistogram } from '../request/plain-histogram.ts';
import { formatLabels, metricHeader, histogramLines } from './metric-text.ts';
import { RequestSeries } from './request-series.ts';

export interface GaugeSources {
  inFlight: InFlightLimiter;
  watchers(): Iterable<{ group: string; version: string; kind: string; count: number }>;
  levels(): Iterable<{ name: string; inUse: number; waiting: number; seats: number }>;
  objects(): Iterable<{ resource: string; count: number }>;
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
      help: 'Requests being processed.',
      labelNames: ['request_kind'],
      registers,
      collect() {
        this.set({ request_kind: 'readOnly' }, sources.inFlight.reading);
        this.set({ request_kind: 'mutating' }, sources.inFlight.mutating);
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
    yield metricHeader('apiserver_storage_objects', 'Stored objects by resource.', 'gauge');
    // All versions of a resource share the same objects, which are counted once.
    const written = new Set<string>();
    for (const { resource, count } of this.#sources.objects()) {
      if (!written.has(resource)) yield `apiserver_storage_objects{${formatLabels({ resource })}} ${count}\n`;
      written.add(resource);
    }
  }
}

type Figure = 'inUse' | 'waiting' | 'seats';
