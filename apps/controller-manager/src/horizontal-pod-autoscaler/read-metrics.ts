import {
  formatLabelRequirements,
  labelSelectorRequirements,
  quantityMilliValue,
  StatusError,
  type LabelSelector,
} from '@wherry/apimachinery';
import type { CrossVersionObjectReference, MetricSpec } from '@wherry/api';
import { mustParseDuration } from '@wherry/basics';
import type { LiveReader } from '../runner/controller.ts';
import { resourceName } from '../runner/resource-name.ts';
import type { MetricResult, PodMetric } from './metric-result.ts';
import { pathSegment } from '@wherry/client';

/** A PodMetricsList of the API metrics.k8s.io/v1beta1. */
interface PodMetricsList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly timestamp: string;
    readonly window: string;
    readonly containers: readonly { readonly name: string; readonly usage: Readonly<Record<string, string>> }[];
  }[];
}

/** A list of values from the APIs custom.metrics.k8s.io and external.metrics.k8s.io. */
interface MetricValueList {
  readonly items: readonly {
    readonly describedObject: { readonly name: string };
    readonly timestamp: string;
    /** The measured time window. Its name in v1beta1 is `window`. */
    readonly windowSeconds?: number | undefined;
    readonly window?: number | undefined;
    readonly value: string;
  }[];
}

const customGroup = 'custom.metrics.k8s.io';
const knownCustomVersions = [`${customGroup}/v1beta2`, `${customGroup}/v1beta1`];
/** The assumed time window of a custom metric that has none. */
const defaultWindowMs = 60_000;

/**
 * Reads all metrics of an autoscaler from the metrics APIs, in the order of `metrics`. If a metric cannot be read, its
 * entry contains the error. The requests run one after another, because the number of metrics has no limit.
 */
export async function readMetrics(
  metrics: readonly MetricSpec[],
  namespace: string,
  podSelector: string,
  live: LiveReader,
): Promise<MetricResult[]> {
  let usage: Promise<PodMetricsList> | undefined;
  const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${pathSegment(namespace)}/pods`;
  const usageOfPods = (): Promise<PodMetricsList> => (usage ??= live.read(path, { labelSelector: podSelector }));
  const read = ({ resource, containerResource, pods, object, external }: MetricSpec): Promise<MetricResult> => {
    if (resource !== undefined || containerResource !== undefined) {
      const { name = '' } = resource ?? containerResource ?? {};
      return tried('resource', 'pods.metrics.k8s.io', async () =>
        ofResource(await usageOfPods(), name, containerResource?.container),
      );
    }
    if (pods !== undefined) {
      const { name, selector } = pods.metric;
      return tried('custom', `pods.${customGroup} *`, async () => {
        const query = { labelSelector: podSelector, metricLabelSelector: queryOf(selector) };
        return ofPods(await live.read(await customPath(live, namespace, ['pods', '*', name]), query));
      });
    }
    if (object !== undefined) {
      const { describedObject, metric } = object;
      return tried('custom', `${describedObject.kind}.${customGroup} ${describedObject.name}`, async () => {
        const parts = [...(await pathOf(describedObject, live)), metric.name];
        const query = { metricLabelSelector: queryOf(metric.selector) };
        return ofObject(await live.read(await customPath(live, namespace, parts), query));
      });
    }
    const { name = '', selector } = external?.metric ?? {};
    return tried('external', `${name}.external.metrics.k8s.io`, async () => {
      const inside = `namespaces/${pathSegment(namespace)}/${pathSegment(name)}`;
      const query = { labelSelector: queryOf(selector) };
      return ofSeries(await live.read(`/apis/external.metrics.k8s.io/v1beta1/${inside}`, query));
    });
  };
  const results: MetricResult[] = [];
  for (const metric of metrics) results.push(await read(metric));
  return results;
}

async function tried(api: string, asked: string, read: () => Promise<MetricResult | undefined>): Promise<MetricResult> {
  try {
    return (await read()) ?? { error: `no metrics returned from ${api} metrics API` };
  } catch (error) {
    return { error: `unable to fetch metrics from ${api} metrics API: ${messageOf(error as Error, asked)}` };
  }
}

/** Returns the message of an error. Like client-go, adds the request if the server responded without a Status. */
function messageOf(error: Error, asked: string): string {
  if (!(error instanceof StatusError) || !error.message.startsWith('the server ')) return error.message;
  return `${error.message.replace(/:.*/s, '')} (get ${asked})`;
}

async function customPath(live: LiveReader, namespace: string, parts: readonly string[]): Promise<string> {
  const served = await live.versionsOf(customGroup);
  if (served.length === 0) throw new Error(`no custom metrics API (${customGroup}) registered`);
  const version = served.find((one) => knownCustomVersions.includes(one));
  if (version === undefined) throw new Error('no known available metric versions found');
  return `/apis/${version}/namespaces/${[namespace, ...parts].map(pathSegment).join('/')}`;
}

/**
 * Returns the path segments of the object that a metric describes, relative to the namespace of the autoscaler. For a
 * Namespace, this is always the namespace of the autoscaler, regardless of the name.
 */
async function pathOf({ apiVersion, kind, name }: CrossVersionObjectReference, live: LiveReader): Promise<string[]> {
  if (kind === 'Namespace' && (apiVersion ?? 'v1') === 'v1') return ['metrics'];
  return [resourceName(await live.resourceOf(apiVersion ?? 'v1', kind)), name];
}

function queryOf(selector: LabelSelector | undefined): string | undefined {
  const text = formatLabelRequirements(labelSelectorRequirements(selector) ?? []);
  return text === '' ? undefined : text;
}

/** Returns the usage of a resource by pod. Omits pods that have a container without a value for the resource. */
function ofResource(
  { items }: PodMetricsList,
  resource: string,
  container: string | undefined,
): MetricResult | undefined {
  if (items.length === 0) return undefined;
  const pods = new Map<string, PodMetric>();
  for (const { metadata, timestamp, window, containers } of items) {
    const counted = containers.filter(({ name }) => container === undefined || name === container);
    const amounts = counted.flatMap(({ usage }) => usage[resource] ?? []).map(quantityMilliValue);
    if (amounts.length === 0 || amounts.length < counted.length) continue;
    const amount = amounts.reduce((sum, one) => sum + one, 0);
    pods.set(metadata.name, { amount, atMs: Date.parse(timestamp), windowMs: mustParseDuration(window) });
  }
  return { pods };
}

function ofPods({ items }: MetricValueList): MetricResult | undefined {
  if (items.length === 0) return undefined;
  const metrics = items.map(({ describedObject, timestamp, windowSeconds, window, value }) => {
    const seconds = windowSeconds ?? window;
    const windowMs = seconds === undefined ? defaultWindowMs : seconds * 1000;
    const metric: PodMetric = { amount: quantityMilliValue(value), atMs: Date.parse(timestamp), windowMs };
    return [describedObject.name, metric] as const;
  });
  return { pods: new Map(metrics) };
}

function ofObject({ items }: MetricValueList): MetricResult {
  const [only, ...more] = items;
  if (only !== undefined && more.length === 0) return { amount: quantityMilliValue(only.value) };
  throw new Error(`the custom metrics API server returned ${items.length} results when we asked for exactly one`);
}

function ofSeries({ items }: MetricValueList): MetricResult | undefined {
  if (items.length === 0) return undefined;
  return { amount: items.reduce((sum, { value }) => sum + quantityMilliValue(value), 0) };
}
