import type { Clock, Worker } from '@wherry/client';

/** The real time for which scripts run before the rest of the cluster has its turn. */
const sliceMs = 5;
/** A script runs at full speed while it has credit. It earns this share of the time in which it sleeps or waits. */
const maxCreditMs = 200;
const earnedShare = 0.2;
/** A longer step is mostly a pause of the whole process, which the script has not caused. */
const maxStepMs = 2;
/** In each interval, one of the scripts without credit has a turn. */
const busyIntervalMs = 20;
const busyTurnMs = 3;
const maxSettleTurns = 32;

/** The time that scripts have in one turn of the event loop. */
interface Slice {
  readonly endMs: number;
  lastStepMs: number;
}

/** Shares the one thread of the cluster between scripts, so that endless loops take only a small part of it. */
export class Processor implements Worker {
  readonly #clock: Clock;
  /** The scripts that continue in the next slice. */
  readonly #waiting: (() => void)[] = [];
  /** The scripts without credit, in the order of their turns. */
  readonly #busy: (() => void)[] = [];
  #slice: Slice | undefined;
  #busyTimer: NodeJS.Timeout | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Busy scripts do not count, because the clock could otherwise never advance. */
  get isIdle(): boolean {
    return this.#waiting.length === 0;
  }

  /** Waits until no script has work, but only for a few turns. */
  async settle(): Promise<void> {
    for (let turns = 0; turns < maxSettleTurns; turns++) {
      await new Promise((resolve) => setImmediate(resolve));
      if (this.#slice === undefined) return;
    }
  }

  /**
   * Returns the function that a script awaits at each step.
   * @param setBusy is called when it is slowed down, and afterwards
   */
  createStep(setBusy: (isBusy: boolean) => void): () => Promise<void> | undefined {
    let creditMs = maxCreditMs;
    let lastMs = this.#clock.monotonicMs();
    let lastSlice: Slice | undefined;
    let turn: Promise<void> | undefined;
    const waitForTurn = async (isBusy: boolean): Promise<void> => {
      if (isBusy) setBusy(true);
      await new Promise<void>((resolve) => {
        const queue = isBusy ? this.#busy : this.#waiting;
        queue.push(resolve);
        this.#scheduleBusyTurn();
      });
      if (isBusy) {
        setBusy(false);
        creditMs = busyTurnMs;
      }
      turn = undefined;
      lastSlice = this.#currentSlice();
      lastMs = this.#clock.monotonicMs();
    };
    return () => {
      const slice = this.#currentSlice();
      const realMs = performance.now();
      const nowMs = this.#clock.monotonicMs();
      if (slice !== lastSlice) creditMs = Math.min(maxCreditMs, creditMs + (nowMs - lastMs) * earnedShare);
      // Scripts take turns at every step, so each pays for the time since the last step of any of them.
      creditMs -= Math.min(realMs - slice.lastStepMs, maxStepMs);
      slice.lastStepMs = realMs;
      lastSlice = slice;
      lastMs = nowMs;
      if (creditMs < 0 || realMs > slice.endMs) turn ??= waitForTurn(creditMs < 0);
      return turn;
    };
  }

  #currentSlice(): Slice {
    if (this.#slice !== undefined) return this.#slice;
    setImmediate(() => {
      this.#slice = undefined;
      for (const resume of this.#waiting.splice(0)) resume();
    });
    this.#slice = { endMs: performance.now() + sliceMs, lastStepMs: performance.now() };
    return this.#slice;
  }

  #scheduleBusyTurn(): void {
    if (this.#busy.length === 0 || this.#busyTimer !== undefined) return;
    this.#busyTimer = setTimeout(() => {
      this.#busyTimer = undefined;
      this.#busy.shift()?.();
      this.#scheduleBusyTurn();
    }, busyIntervalMs).unref();
  }
}
