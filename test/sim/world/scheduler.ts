import { drainMicrotasks } from './drain.ts';

/** The lifetime of a process. Its scheduled events are dropped when it is dead, and wait while it is paused. */
export interface Life {
  alive: boolean;
  pausedUntilMs: number;
}

interface Event {
  atMs: number;
  /** Orders events with the same time. */
  order: number;
  life: Life | undefined;
  run: (() => void) | undefined;
}

/** Virtual time. Events are executed one after another, each together with the promises that it resolves. */
export class Scheduler {
  nowMs = 0;
  events = 0;
  #order = 0;
  readonly #heap: Event[] = [];

  after(delayMs: number, life: Life | undefined, run: () => void): { cancel(): void } {
    const event: Event = { atMs: this.nowMs + Math.max(0, delayMs), order: this.#order++, life, run };
    this.#push(event);
    return {
      cancel: () => {
        event.run = undefined;
      },
    };
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, undefined, resolve));
  }

  /** Executes events until `done` returns true, or until virtual time is over. Returns whether `done` returned true. */
  run(done: () => boolean, untilMs: number): boolean {
    drainMicrotasks();
    while (!done()) {
      if (!this.step(untilMs)) return false;
      drainMicrotasks();
    }
    return true;
  }

  /** Executes the next event, without its promises. Returns false if there is none until `untilMs`. */
  step(untilMs = Infinity): boolean {
    for (let event = this.#heap[0]; event && event.atMs <= untilMs; event = this.#heap[0]) {
      this.#pop();
      if (!event.run || event.life?.alive === false) continue;
      if (event.life && event.life.pausedUntilMs > event.atMs) {
        event.atMs = event.life.pausedUntilMs;
        this.#push(event);
        continue;
      }
      this.nowMs = event.atMs;
      this.events++;
      event.run();
      return true;
    }
    return false;
  }

  #push(event: Event): void {
    const heap = this.#heap;
    let at = heap.push(event) - 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!before(event, heap[parent] as Event)) break;
      heap[at] = heap[parent] as Event;
      at = parent;
    }
    heap[at] = event;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (!last || heap.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && before(heap[child + 1] as Event, heap[child] as Event)) child++;
      if (!before(heap[child] as Event, last)) break;
      heap[at] = heap[child] as Event;
      at = child;
    }
    heap[at] = last;
  }
}

function before(a: Event, b: Event): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
}
