import { PlainHistogram } from '../request/plain-histogram.ts';

const pluginBuckets = [0.005, 0.025, 0.1, 0.5, 1, 2.5];
const webhookBuckets = [...pluginBuckets, 10, 25];
/** Webhooks come and go with their configurations. Above this number, the oldest series is removed. */
const maxSeries = 2_000;

interface AdmissionCall {
  /** The name of the plugin or webhook. A step has none. */
  readonly name?: string;
  readonly operation: string;
  /** As in upstream, plugins and steps have the type `validate`, but webhooks `validating`. */
  readonly type: 'admit' | 'validate' | 'validating';
}

interface Series {
  readonly labels: Readonly<Record<string, string>>;
  readonly histogram: PlainHistogram;
}

/** The durations of admission, for upstream's metrics `apiserver_admission_*_admission_duration_seconds`. */
export class AdmissionDurations {
  /** All mutating or all validating plugins of a request. */
  readonly step = new CallDurations(pluginBuckets);
  /** Single plugins. */
  readonly controller = new CallDurations(pluginBuckets);
  readonly webhook = new CallDurations(webhookBuckets);
}

class CallDurations {
  readonly series = new Map<string, Series>();
  readonly #buckets: readonly number[];

  constructor(buckets: readonly number[]) {
    this.#buckets = buckets;
  }

  /** Runs `work` and records its duration. An error counts as a rejection, and is thrown again. */
  async measure<T>(call: AdmissionCall, work: () => T | Promise<T>): Promise<T> {
    const beganMs = performance.now();
    let isRejected = true;
    try {
      const result = await work();
      isRejected = false;
      return result;
    } finally {
      this.#histogramOf(call, isRejected).observe((performance.now() - beganMs) / 1_000);
    }
  }

  #histogramOf(call: AdmissionCall, isRejected: boolean): PlainHistogram {
    const key = `${call.name ?? ''} ${call.operation} ${call.type} ${isRejected}`;
    const known = this.series.get(key);
    if (known !== undefined) return known.histogram;
    if (this.series.size === maxSeries) this.series.delete(this.series.keys().next().value!);
    const histogram = new PlainHistogram(this.#buckets);
    this.series.set(key, { labels: { ...call, rejected: String(isRejected) }, histogram });
    return histogram;
  }
}
