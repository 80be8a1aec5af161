import { formatQuantity, quantityFromValue, type ListMeta, type ObjectMeta } from '@wherry/apimachinery';
import { formatDuration } from '@wherry/basics';
import { formatTime } from '@wherry/client';
import type { MeasuredUsage } from './usage.ts';
import type { ContainerUsage } from './usage-store.ts';

export const metricsGroup = 'metrics.k8s.io';
/** The served versions, with the preferred one first. Their objects have the same fields. */
export const metricsVersions: readonly string[] = ['v1', 'v1beta1'];

type ResourceUsage = Readonly<Record<'cpu' | 'memory', string>>;
type Metadata = Pick<ObjectMeta, 'name' | 'namespace' | 'labels' | 'creationTimestamp'>;

interface Measured {
  /** Undefined for the items of a list, which have neither kind nor apiVersion. */
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly metadata: Metadata;
  readonly timestamp: string;
  /** The time over which the usage was measured, in Go's format, such as `1m0s`. */
  readonly window: string;
}

export interface NodeMetrics extends Measured {
  readonly usage: ResourceUsage;
}

export interface PodMetrics extends Measured {
  readonly containers: readonly { readonly name: string; readonly usage: ResourceUsage }[];
}

export type MetricsObject = NodeMetrics | PodMetrics;

export interface MetricsList<T extends MetricsObject = MetricsObject> {
  readonly kind: 'NodeMetricsList' | 'PodMetricsList';
  readonly apiVersion: string;
  readonly metadata: ListMeta;
  readonly items: readonly T[];
}

type Identity = Pick<ObjectMeta, 'name' | 'namespace' | 'labels'>;

export function nodeMetrics(identity: Identity, usage: MeasuredUsage, nowMs: number): NodeMetrics {
  return { ...measured(identity, usage, nowMs), usage: resourceUsage(usage) };
}

/** Creates the metrics of a pod. As in upstream, their timestamp is that of the container that was measured first. */
export function podMetrics(identity: Identity, containers: readonly ContainerUsage[], nowMs: number): PodMetrics {
  const first = containers.reduce((earliest, one) => (one.atMs < earliest.atMs ? one : earliest));
  const usages = containers.map((container) => ({ name: container.name, usage: resourceUsage(container) }));
  return { ...measured(identity, first, nowMs), containers: usages };
}

function measured({ name, namespace, labels }: Identity, { atMs, windowMs }: MeasuredUsage, nowMs: number): Measured {
  const metadata = {
    name,
    ...(namespace === undefined ? {} : { namespace }),
    creationTimestamp: formatTime(nowMs),
    ...(labels === undefined ? {} : { labels }),
  };
  return { metadata, timestamp: formatTime(atMs), window: formatDuration(windowMs) };
}

function resourceUsage({ cpuCores, memoryBytes }: MeasuredUsage): ResourceUsage {
  return {
    cpu: formatQuantity({ nano: BigInt(Math.floor(cpuCores * 1e9)), format: 'DecimalSI' }),
    memory: formatQuantity(quantityFromValue(Math.floor(memoryBytes), 'BinarySI')),
  };
}
