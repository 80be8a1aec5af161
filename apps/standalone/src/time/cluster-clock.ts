import type { Clock, Timer, TimerOptions, Worker } from '@wherry/client';
import { toMilliseconds, type Duration } from './duration.ts';

/** Clock of a cluster. It runs in real time, and tests can advance it. */
export interface ClusterClock extends Clock {
  /** The current time of the cluster, as used in timestamps of objects. */
  now(): Date;
  /**
   * Advances the clock. Timers that become due fire one after another, each at its own time. Resolves when the cluster
   * has processed all resulting work.
   */
  advance(duration: Duration): Promise<void>;
  /** Advances the clock to a date. @throws {Error} for a date in the past */
  advanceTo(date: Date | string): Promise<void>;
}

/** Functions of the cluster that the clock needs to advance. */
export interface ClusterActivity {
  /** Waits until the cluster has no work that is due. */
  waitUntilIdle(): Promise<void>;
  /** Whether periodic checks cannot find a change, so that the clock may skip them. */
  isSteady(): boolean;
}

interface ClusterTimer {
  readonly atMs: number;
  readonly callback: () => void;
  readonly kind: 'due' | 'poll' | 'background';
  timer: NodeJS.Timeout | undefined;
}

/** Longest delay of timers in Node.js. A timer with a longer delay would fire immediately. */
const maxTimerMs = 2 ** 31 - 1;
/** Time added to each advance, because the CronJob controller creates Jobs 100 ms after their scheduled time. */
const extraMs = 110;

export class SimulatedClock implements ClusterClock {
  readonly workers = new Set<Worker>();
  readonly #timers = new Set<ClusterTimer>();
  #offsetMs: number;
  #cluster: ClusterActivity | undefined;
  #isAdvancing = false;
  #frozenAtMs: number | undefined;

  constructor(aheadMs = 0) {
    this.#offsetMs = aheadMs;
  }

  /**
   * Returns a clock that moves only in `advance`, so that measured times do not depend on the speed of the machine. It
   * never stops for a periodic check. Those that are due run whenever it stops for another reason.
   */
  static frozenAt(epochMs: number): SimulatedClock {
    const clock = new SimulatedClock();
    clock.#frozenAtMs = epochMs;
    return clock;
  }

  /** The time by which this clock is ahead of the system's. */
  get aheadMs(): number {
    return this.#offsetMs;
  }

  epochMs(): number {
    return (this.#frozenAtMs ?? Date.now()) + this.#offsetMs;
  }
  monotonicMs(): number {
    return (this.#frozenAtMs ?? performance.now()) + this.#offsetMs;
  }
  now(): Date {
    return new Date(this.epochMs());
  }

  after(delayMs: number, callback: () => void, { isPoll = false }: TimerOptions = {}): Timer {
    return this.#add(delayMs, callback, isPoll ? 'poll' : 'due');
  }

  /**
   * Adds a timer for the store. `advance` does not stop at the time of this timer, and the timer does not keep the
   * process alive.
   */
  afterInBackground(delayMs: number, callback: () => void): Timer {
    return this.#add(delayMs, callback, 'background');
  }

  /** Connects the clock to a started cluster. Before this call, the clock cannot be advanced. */
  connect(cluster: ClusterActivity): void {
    this.#cluster = cluster;
  }

  async advance(duration: Duration): Promise<void> {
    return this.#advance(toMilliseconds(duration));
  }

  async advanceTo(date: Date | string): Promise<void> {
    const untilMs = new Date(date).getTime();
    const delayMs = untilMs - this.epochMs();
    if (Number.isNaN(untilMs)) throw new Error(`${JSON.stringify(date)} is not a date`);
    if (delayMs < 0)
      throw new Error(`${new Date(untilMs).toISOString()} has passed: it is ${this.now().toISOString()}`);
    return this.#advance(delayMs);
  }

  async #advance(durationMs: number): Promise<void> {
    if (this.#cluster === undefined) throw new Error('the cluster has not started yet');
    if (this.#isAdvancing) throw new Error('the clock is being advanced: wait for that first');
    const { waitUntilIdle, isSteady } = this.#cluster;
    this.#isAdvancing = true;
    const endMs = this.monotonicMs() + durationMs + extraMs;
    try {
      await waitUntilIdle();
      for (let isOver = false; !isOver; ) {
        const next = this.#nextTimerMs(endMs, this.#frozenAtMs !== undefined || isSteady());
        isOver = next === undefined;
        // Rounded up to whole milliseconds, because timestamps have no fractions.
        this.#offsetMs += Math.max(0, Math.ceil((next ?? endMs) - this.monotonicMs()));
        this.#callDueTimers();
        await waitUntilIdle();
      }
    } finally {
      this.#isAdvancing = false;
      for (const entry of this.#timers) this.#startTimer(entry);
    }
  }

  /** Returns the time of the next timer, or undefined if there is none until `endMs`. */
  #nextTimerMs(endMs: number, isSteady: boolean): number | undefined {
    let next: number | undefined;
    for (const { atMs, kind } of this.#timers) {
      if (kind === 'background' || (kind === 'poll' && isSteady) || atMs > endMs) continue;
      if (next === undefined || atMs < next) next = atMs;
    }
    return next;
  }

  /** Calls all due timers in the order of their time. */
  #callDueTimers(): void {
    const nowMs = this.monotonicMs();
    const due = [...this.#timers].filter(({ atMs }) => atMs <= nowMs).sort((a, b) => a.atMs - b.atMs);
    for (const entry of due) this.#callTimer(entry);
  }

  #add(delayMs: number, callback: () => void, kind: ClusterTimer['kind']): Timer {
    const entry: ClusterTimer = { atMs: this.monotonicMs() + delayMs, callback, kind, timer: undefined };
    this.#timers.add(entry);
    this.#startTimer(entry);
    return {
      cancel: () => {
        clearTimeout(entry.timer);
        this.#timers.delete(entry);
      },
    };
  }

  #startTimer(entry: ClusterTimer): void {
    if (this.#frozenAtMs !== undefined) return;
    clearTimeout(entry.timer);
    const delayMs = Math.max(0, entry.atMs - this.monotonicMs());
    entry.timer = setTimeout(
      () => {
        // Delays above `maxTimerMs` need several of Node's timers.
        if (entry.atMs - this.monotonicMs() > 1_000) this.#startTimer(entry);
        else this.#callTimer(entry);
      },
      Math.min(delayMs, maxTimerMs),
    );
    if (entry.kind === 'background') entry.timer.unref();
  }

  #callTimer(entry: ClusterTimer): void {
    clearTimeout(entry.timer);
    // A timer that fired at the same time may have cancelled this one.
    if (this.#timers.delete(entry)) entry.callback();
  }
}
