import type { RequestInfo } from '../../request/request-info.ts';
import { overloadError } from './overload-error.ts';
import { PeakCount } from './peak-count.ts';

const mutatingVerbs = new Set(['create', 'update', 'patch', 'delete', 'deletecollection']);

/** Limits the number of running requests (--max-requests-inflight and --max-mutating-requests-inflight). */
export class InFlightLimiter {
  readonly #limits: { reading: number; mutating: number };
  readonly #running = { reading: new PeakCount(), mutating: new PeakCount() };

  constructor(limits: { reading: number; mutating: number }) {
    this.#limits = limits;
  }

  get reading(): number {
    return this.#running.reading.value;
  }

  get mutating(): number {
    return this.#running.mutating.value;
  }

  /** Returns the most requests that ran at once in the last second. */
  lastPeak(kind: 'reading' | 'mutating'): number {
    return this.#running[kind].lastPeak(performance.now());
  }

  /** Counts a request until it is released. Throws 429 if the limit is reached. */
  enter({ verb }: RequestInfo): { release(): void } {
    const kind = mutatingVerbs.has(verb) ? 'mutating' : 'reading';
    const running = this.#running[kind];
    if (this.#limits[kind] > 0 && running.value >= this.#limits[kind]) throw overloadError();
    running.add(1, performance.now());
    return { release: () => running.add(-1, performance.now()) };
  }
}
