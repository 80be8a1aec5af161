import type { FaultRequest } from '@wherry/apiserver';
import type { Fault, FaultStage } from './fault.ts';
import { matchesClient, matchesRequest, programOfUserAgent, type FaultTarget } from './target.ts';

const defaultTimeoutMs = 30_000;
const maxOtherClients = 10;

/**
 * An injected fault. It ends after `times` hits, after `end()`, or at the end of the block if declared with `using`.
 */
export interface InjectedFault extends Disposable {
  /** Number of affected requests, watches or watch events. */
  readonly hits: number;
  /** Waits for the given number of hits, by default 1. @throws {Error} after `timeoutMs`, by default 30 seconds */
  waitForHit(options?: { readonly times?: number; readonly timeoutMs?: number }): Promise<void>;
  /** Ends the fault and releases delayed requests and events. */
  end(): void;
}

/** Selects the fault for a request or event. `subject` identifies the object. */
export type ChooseFault = (stage: FaultStage, verb: string, subject: string) => Fault | undefined;

export class ActiveFault implements InjectedFault {
  readonly target: FaultTarget;
  readonly #chooseFault: ChooseFault;
  readonly #onEnd: (fault: ActiveFault) => void;
  readonly #ended = Promise.withResolvers<void>();
  readonly #waitingChecks = new Set<() => void>();
  /** Clients whose requests match the target except for its `client`. The error message of `waitForHit` lists them. */
  readonly #otherClients = new Set<string>();
  #hasEnded = false;
  #hits = 0;
  #matches = 0;

  constructor(target: FaultTarget, chooseFault: ChooseFault, onEnd: (fault: ActiveFault) => void) {
    this.target = target;
    this.#chooseFault = chooseFault;
    this.#onEnd = onEnd;
  }

  get hits(): number {
    return this.#hits;
  }
  /** Resolves when the fault has ended. */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  /** Returns the fault for a request and counts a hit. @returns undefined if the request does not match the target */
  hit(stage: FaultStage, request: FaultRequest, subject: string): Fault | undefined {
    if (this.#hasEnded || this.#isExhausted || !matchesRequest(this.target, request)) return undefined;
    if (!matchesClient(this.target.client, request)) {
      const { user, userAgent } = request;
      if (this.#otherClients.size < maxOtherClients && matchesClient(undefined, request))
        this.#otherClients.add(`${user} (${programOfUserAgent(userAgent)})`);
      return undefined;
    }
    const fault = this.#chooseFault(stage, request.info.verb, subject);
    if (fault === undefined || ++this.#matches <= (this.target.skip ?? 0)) return undefined;
    this.#hits++;
    for (const check of this.#waitingChecks) check();
    // A fault that delays requests until its end must be ended by the test.
    const holds = 'delayMs' in fault && fault.delayMs === undefined;
    if (this.#isExhausted && !holds) queueMicrotask(() => this.end());
    return fault;
  }

  async waitForHit({ times = 1, timeoutMs = defaultTimeoutMs } = {}): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const fail = (why: string): void => {
      const hitCount = `the fault has happened ${this.#hits} times, not ${times}`;
      const otherClients =
        this.#otherClients.size === 0 ? '' : `; other clients: ${[...this.#otherClients].join(', ')}`;
      reject(new Error(`${hitCount}, ${why}: ${JSON.stringify(this.target)}${otherClients}`));
    };
    const check = (): void => {
      if (this.#hits >= times) resolve();
      else if (this.#hasEnded) fail('before it ended');
    };
    const timer = setTimeout(() => fail(`within ${timeoutMs} ms`), timeoutMs);
    this.#waitingChecks.add(check);
    check();
    try {
      await promise;
    } finally {
      clearTimeout(timer);
      this.#waitingChecks.delete(check);
    }
  }

  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#onEnd(this);
    this.#ended.resolve();
    for (const check of this.#waitingChecks) check();
  }

  [Symbol.dispose](): void {
    this.end();
  }

  get #isExhausted(): boolean {
    return this.#hits >= (this.target.times ?? Infinity);
  }
}
