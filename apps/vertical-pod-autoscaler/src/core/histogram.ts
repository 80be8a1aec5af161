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
  const bucket = bucketOf(resource, amount);
  const kept = decay(histogram.referenceMs);
  const added = weight * decay(atMs);
  const weights = histogram.weights.map((old, index) => old * kept + (index === bucket ? added : 0));
  return { resource, referenceMs, weights };
}

/** Returns the end of the bucket that contains a percentile, or undefined without samples. */
export function percentile({ resource, weights }: Histogram, fraction: number): number | undefined {
  const total = sum(weights);
  if (total === 0) return undefined;
  let cumulative = 0;
  for (const [bucket, weight] of weights.entries()) {
    cumulative += weight;
    if (cumulative >= fraction * total) return bucketStart(resource, Math.min(bucket + 1, bucketCount - 1));
  }
  return 0;
}

/** The sizes of the buckets are a geometric series, so a bucket starts at the sum of the terms before it. */
function bucketStart(resource: ResourceName, bucket: number): number {
  return Math.floor((firstBucketSize[resource] * (growth ** bucket - 1)) / (growth - 1));
}

/** The inverse of `bucketStart`. The last bucket also takes all larger amounts. */
function bucketOf(resource: ResourceName, amount: number): number {
  const position = Math.log((Math.max(0, amount) * (growth - 1)) / firstBucketSize[resource] + 1) / Math.log(growth);
  return clamp(Math.floor(position), 0, bucketCount - 1);
}
