import type { Metric } from 'prom-client';
import type { Registry } from './metric-types.ts';

/**
 * A histogram for code that runs with every request. observe() takes only a few nanoseconds. The text for Prometheus is
 * created when the metrics are read.
 */
export class PlainHistogram {
  /** The upper limits of the buckets, in ascending order. */
  readonly buckets: readonly number[];
  /** The number of values in each bucket, not cumulative. The last element counts the values above all limits. */
  readonly counts: number[];
  sum = 0;

  constructor(buckets: readonly number[]) {
    this.buckets = buckets;
    this.counts = Array.from({ length: buckets.length + 1 }, () => 0);
  }

  observe(value: number): void {
    const { buckets } = this;
    let bucket = 0;
    while (bucket < buckets.length && value > buckets[bucket]!) bucket++;
    this.counts[bucket]!++;
    this.sum += value;
  }
}

type Labels = Readonly<Record<string, string>>;

interface HistogramSource {
  readonly name: string;
  readonly help: string;
  /** Returns the histograms with their labels, for one scrape. */
  read(): Iterable<readonly [labels: Labels, histogram: PlainHistogram]>;
}

/** Registers histograms under one metric name. They are read at each scrape. */
export function registerHistograms(registry: Registry, { name, help, read }: HistogramSource): void {
  const get = async () => ({ name, help, type: 'histogram', aggregator: 'sum', values: [...samples(name, read())] });
  // The registry uses only these properties of a metric.
  registry.registerMetric({ name, get, reset: () => undefined } as unknown as Metric<string>);
}

interface HistogramSample {
  readonly metricName: string;
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
}

function* samples(name: string, histograms: ReturnType<HistogramSource['read']>): Iterable<HistogramSample> {
  for (const [labels, { buckets, counts, sum }] of histograms) {
    let count = 0;
    for (const [i, more] of counts.entries()) {
      count += more;
      yield { metricName: `${name}_bucket`, labels: { le: buckets[i] ?? '+Inf', ...labels }, value: count };
    }
    yield { metricName: `${name}_sum`, labels, value: sum };
    yield { metricName: `${name}_count`, labels, value: count };
  }
}
