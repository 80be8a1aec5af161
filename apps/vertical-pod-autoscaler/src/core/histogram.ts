import { clamp, sum, type ResourceName } from './amounts.ts';

/**
 * Counts samples in buckets that grow by 5 %. The weight of a sample halves each day. The buckets are upstream's, so
 * that its checkpoints can be read.
 */
export interface Histogram {
  readonly resource: ResourceName;
  /** The time at which the weights apply. */
  readonly referenceMs: number;
  readonly weights: readonly number[];
}

export const dayMs = 86_400_000;
/** Enough buckets for 1,000 cores and for 1 TB. */
export const bucketCount = 176;
const halfLifeMs = dayMs;
const growth = 1.05;
const firstBucketSize = { cpu: 10, memory: 1e7 } as const;

export function emptyHistogram(resource: ResourceName): Histogram {
  return { resource, referenceMs: 0, weights: Array.from({ length: bucketCount }, () => 0) };
}

export function withSample(histogram: Histogram, amount: number, weight: number, atMs: number): Histogram {
  const { resource } = histogram;
  // The reference is the newest time, so that weights only shrink and cannot overflow.
  const referenceMs = Math.max(histogram.referenceMs, atMs);
  const decay = (sinceMs: number): number => 2 ** ((sinceMs - referenceMs) / halfLifeMs);
  const position = Math.log((Math.max(0, amount) * (growth - 1)) / firstBucketSize[resource] + 1) / Math.log(growth);
  const bucket = clamp(Math.floor(position), 0, bucketCount - 1);
  const kept = decay(histogram.referenceMs);
  const added = weight * decay(atMs);
  const weights = histogram.weights.map((old, index) => old * kept + (index === bucket ? added : 0));
  return { resource, referenceMs, weights };
}

/** Returns the end of the bucket that contains a percentile, or undefined without samples. */
export function percentile({ resource, weights }: Histogram, fraction: number): number | undefined {
  const total = sum(weights);
  if (total === 0) return undefined;
  let below = 0;
  const bucket = weights.findIndex((weight) => (below += weight) >= fraction * total);
  const next = Math.min(bucket + 1, bucketCount - 1);
  return Math.floor((firstBucketSize[resource] * (growth ** next - 1)) / (growth - 1));
}
