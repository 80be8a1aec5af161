import type { RequestInfo } from '../../request/request-info.ts';
import { overloadError } from './overload-error.ts';

const mutatingVerbs = new Set(['create', 'update', 'patch', 'delete', 'deletecollection']);

/** Limits the number of running requests (--max-requests-inflight and --max-mutating-requests-inflight). */
export class InFlightLimiter {
  readonly #limits: { reading: number; mutating: number };
  readonly #running = { reading: 0, mutating: 0 };

  constructor(limits: { reading: number; mutating: number }) {
    this.#limits = limits;
  }

  get reading(): number {
    return this.#running.reading;
  }

  get mutating(): number {
    return this.#running.mutating;
  }

  /** Counts a request until it is released. Throws 429 if the limit is reached. */
  enter({ verb }: RequestInfo): { release(): void } {
    const kind = mutatingVerbs.has(verb) ? 'mutating' : 'reading';
    if (this.#limits[kind] > 0 && this.#running[kind] >= this.#limits[kind]) throw overloadError();
    this.#running[kind]++;
    return { release: () => this.#running[kind]-- };
  }
}
