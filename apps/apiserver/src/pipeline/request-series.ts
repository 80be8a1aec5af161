import { apiVersionOf, type Resource } from '@wherry/api';
import { formatLabels, metricHeader, type MetricLabels } from '@wherry/daemon/metric-text';
import { PlainHistogram } from '../request/plain-histogram.ts';
import { isLongRunning, type RequestInfo } from '../request/request-info.ts';
import { histogramLines } from './metric-text.ts';

const durationBuckets = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
];
/** Buckets of the service level indicator, which begin at 50 ms. */
const sliBuckets = durationBuckets.slice(2);
const sizeBuckets = [1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9];

/** A finished request. */
export interface MeasuredRequest {
  readonly info: RequestInfo;
  readonly code: number;
  /** Whether the request has passed authentication and authorization. */
  readonly isAllowed: boolean;
  readonly durationMs: number;
  /** The size of the response's body. */
  readonly sizeBytes: number;
  /** The part of the duration for which the request waited for flow control or for webhooks. */
  readonly waitedMs: number;
  /** Whether a patch is a server-side apply. */
  readonly isApply: boolean;
  /** The value of the parameter dryRun: empty, All or invalid. */
  readonly dryRun: '' | 'All' | 'invalid';
}

interface Series {
  readonly labels: string;
  requests: number;
  readonly histograms: Histograms;
}

/** The histograms of one label set. Only `duration` has the label dry_run, and the others stay empty for dry runs. */
interface Histograms {
  readonly labels: string;
  readonly labelsWithDryRun: string;
  readonly duration: PlainHistogram;
  readonly sli: PlainHistogram;
  readonly size: PlainHistogram;
}

/** The properties of a served resource that the metrics need. */
export type MeasuredResource = Pick<Resource, 'subresources' | 'deprecation'>;

type FindResource = (group: string, version: string, plural: string) => MeasuredResource | undefined;

/**
 * Metrics of requests, with upstream's names, labels and buckets. Label values come from served resources, never from
 * client input, and the series of a resource are removed with it. The text is created line by line, because there may
 * be thousands of lines.
 */
export class RequestSeries {
  /** The series of served resources, by group-version and plural. */
  readonly #resources = new Map<string, Map<string, SeriesSet>>();
  /** The series of non-resource URLs, of unknown resources and subresources, and of requests that were not allowed. */
  readonly #others = new SeriesSet(undefined);
  readonly #find: FindResource;

  /** @param find returns a served resource */
  constructor(find: FindResource) {
    this.#find = find;
  }

  observe(request: MeasuredRequest): void {
    const { info, code, durationMs } = request;
    const set = request.isAllowed ? this.#setOf(info) : this.#others;
    const series = set.seriesOf(request);
    series.requests++;
    const { duration, sli, size } = series.histograms;
    duration.observe(durationMs / 1_000);
    // On a quiet cluster, a tenth of the reads are scrapes of /metrics, which give way to other work. They must not use
    // up the error budget.
    const hasObjective = info.isResource || probeOf(info) !== '';
    if (hasObjective && request.dryRun === '') sli.observe((durationMs - request.waitedMs) / 1_000);
    if (isRead(info)) size.observe(request.sizeBytes);
    if (code === 504) set.terminated(info, code);
  }

  /** Counts a long-running request until the result is disposed. */
  openStream(info: RequestInfo): Disposable {
    const set = this.#setOf(info);
    const labels = formatLabels(labelsOf(info, verbOf(info, false), set.owner !== undefined));
    const streams = entryOf(set.streams, labels, () => ({ open: 0 }));
    streams.open++;
    return { [Symbol.dispose]: () => void streams.open-- };
  }

  /** Counts a request that the apiserver has rejected or aborted to protect itself. */
  terminated(info: RequestInfo, code: number): void {
    this.#setOf(info).terminated(info, code);
  }

  /** Removes the series of resources that a group-version does not serve any more. */
  removeUnserved(groupVersion: string): void {
    const sets = this.#resources.get(groupVersion);
    if (sets === undefined) return;
    for (const [plural, { owner }] of sets)
      if (this.#find(owner!.group, owner!.version, plural) === undefined) sets.delete(plural);
    if (sets.size === 0) this.#resources.delete(groupVersion);
  }

  *lines(): Iterable<string> {
    const sets = [this.#others, ...this.#resources.values().flatMap((byPlural) => byPlural.values())];
    yield metricHeader('apiserver_request_total', requestsHelp, 'counter');
    for (const { series } of sets)
      for (const { labels, requests } of series.values()) yield `apiserver_request_total{${labels}} ${requests}\n`;
    const histograms = sets.flatMap((set) => [...set.histograms.values()]);
    yield metricHeader(durationsMetric, 'Response latency distribution in seconds.', 'histogram');
    for (const { labelsWithDryRun, duration } of histograms)
      yield histogramLines(durationsMetric, labelsWithDryRun, duration);
    yield metricHeader(
      slisMetric,
      'Response latency distribution in seconds, without waiting for webhooks and seats.',
      'histogram',
    );
    for (const { labels, sli } of histograms) yield histogramLines(slisMetric, labels, sli);
    yield metricHeader(sizesMetric, 'Sizes of the responses to reads in bytes.', 'histogram');
    for (const { labels, size } of histograms) yield histogramLines(sizesMetric, labels, size);
    yield metricHeader(streamsMetric, 'Number of open watches, logs and other streams.', 'gauge');
    for (const { streams } of sets)
      for (const [labels, { open }] of streams) yield `${streamsMetric}{${labels}} ${open}\n`;
    yield metricHeader(terminationsMetric, 'Number of requests which apiserver terminated in self-defense.', 'counter');
    for (const { terminations } of sets)
      for (const [labels, count] of terminations) yield `${terminationsMetric}{${labels}} ${count}\n`;
    yield metricHeader(deprecatedMetric, 'Gauge of deprecated APIs that have been requested.', 'gauge');
    for (const { deprecated } of sets) for (const labels of deprecated) yield `${deprecatedMetric}{${labels}} 1\n`;
  }

  #setOf(info: RequestInfo): SeriesSet {
    const { group, version, resource, subresource } = info;
    const served = info.isResource ? this.#find(group, version, resource) : undefined;
    if (served === undefined || (subresource !== '' && !served.subresources.includes(subresource))) return this.#others;
    const sets = entryOf(this.#resources, apiVersionOf(info), () => new Map<string, SeriesSet>());
    const set = entryOf(sets, resource, () => new SeriesSet({ group, version }));
    if (served.deprecation !== undefined)
      set.deprecated.add(formatLabels({ group, version, resource, subresource, removed_release: '' }));
    return set;
  }
}

/** The series of one served resource, or those without a resource. */
class SeriesSet {
  /** The group and version of the resource. */
  readonly owner: Pick<Resource, 'group' | 'version'> | undefined;
  /** The series by the attributes of a request, so that labels are not formatted for each request. */
  readonly series = new Map<string, Series>();
  readonly histograms = new Map<string, Histograms>();
  readonly streams = new Map<string, { open: number }>();
  readonly terminations = new Map<string, number>();
  readonly deprecated = new Set<string>();

  constructor(owner: SeriesSet['owner']) {
    this.owner = owner;
  }

  seriesOf({ info, code, isApply, dryRun }: MeasuredRequest): Series {
    const verb = verbOf(info, isApply);
    const isServed = this.owner !== undefined;
    const place = isServed ? `${info.subresource} ${scopeOf(info)}` : probeOf(info);
    return entryOf(this.series, `${verb} ${code} ${place} ${dryRun}`, () => {
      const where = labelsOf(info, verb, isServed);
      const labels = formatLabels({ ...where, dry_run: dryRun, code: `${code}` });
      return { labels, requests: 0, histograms: this.#histogramsOf(where, dryRun) };
    });
  }

  terminated(info: RequestInfo, code: number): void {
    const labels = formatLabels({ ...labelsOf(info, verbOf(info, false), this.owner !== undefined), code: `${code}` });
    this.terminations.set(labels, (this.terminations.get(labels) ?? 0) + 1);
  }

  #histogramsOf(where: MetricLabels, dryRun: string): Histograms {
    const labelsWithDryRun = formatLabels({ ...where, dry_run: dryRun });
    return entryOf(this.histograms, labelsWithDryRun, () => ({
      labels: formatLabels(where),
      labelsWithDryRun,
      duration: new PlainHistogram(durationBuckets),
      sli: new PlainHistogram(sliBuckets),
      size: new PlainHistogram(sizeBuckets),
    }));
  }
}

function entryOf<V>(map: Map<string, V>, key: string, create: () => V): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}

const component = 'apiserver';
const nowhere = { group: '', version: '', resource: '', subresource: '', scope: '', component };

function labelsOf(info: RequestInfo, verb: string, isServed: boolean): MetricLabels {
  if (!isServed) {
    const probe = probeOf(info);
    return probe === '' ? { verb, ...nowhere } : { verb, ...nowhere, subresource: probe, component: '' };
  }
  const { group, version, resource, subresource } = info;
  return { verb, group, version, resource, subresource, scope: scopeOf(info), component };
}

/**
 * Returns the path of a health check for the metrics, such as `/healthz`. As in upstream, the text is empty for all
 * other non-resource URLs.
 */
function probeOf({ path }: RequestInfo): string {
  return /^\/(?:healthz|livez|readyz)(?=\/|$)/.exec(path)?.[0] ?? '';
}

const requestsHelp = 'Counter of apiserver requests by verb, resource, scope and code.';
const durationsMetric = 'apiserver_request_duration_seconds';
const slisMetric = 'apiserver_request_sli_duration_seconds';
const sizesMetric = 'apiserver_response_sizes';
const streamsMetric = 'apiserver_longrunning_requests';
const terminationsMetric = 'apiserver_request_terminations_total';
const deprecatedMetric = 'apiserver_requested_deprecated_apis';

const methods = new Map(Object.entries({ create: 'POST', update: 'PUT', deletecollection: 'DELETE' }));
const otherVerbs = new Set(['get', 'list', 'watch', 'patch', 'delete', 'post', 'put', 'head']);

/** Returns the verb for metrics, as in upstream: the HTTP method, except for lists, streams and server-side apply. */
function verbOf(info: RequestInfo, isApply: boolean): string {
  const { verb } = info;
  if (verb !== 'watch' && isLongRunning(info)) return 'CONNECT';
  if (isApply) return 'APPLY';
  if (verb === 'head') return 'GET';
  return methods.get(verb) ?? (otherVerbs.has(verb) ? verb.toUpperCase() : 'other');
}

/** Whether upstream measures the size of the response. */
function isRead(info: RequestInfo): boolean {
  const { verb, subresource } = info;
  if (verb === 'get') return subresource === 'log' || !isLongRunning(info);
  return verb === 'list' || verb === 'watch';
}

function scopeOf({ name, namespace, verb }: RequestInfo): string {
  // A list has a name if it selects one object.
  if ((name !== '' && verb !== 'list') || verb === 'create') return 'resource';
  return namespace === '' ? 'cluster' : 'namespace';
}
