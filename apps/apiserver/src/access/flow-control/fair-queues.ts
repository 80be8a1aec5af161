/** The limits of one priority level. */
export interface PriorityLevelLimits {
  /** The number of requests that can run at the same time, without borrowed seats. */
  readonly seats: number;
  /** The number of seats that other levels can borrow while they are free. */
  readonly lendable: number;
  /** The number of seats that this level can borrow. */
  readonly borrowable: number;
  /** The queues of the level. If absent, requests are rejected when no seat is free. */
  readonly queuing?:
    | { readonly queues: number; readonly handSize: number; readonly queueLengthLimit: number }
    | undefined;
}

/** A request that waits for a seat. */
export interface WaitingRequest {
  readonly run: () => void;
}

interface Queue {
  readonly waiting: WaitingRequest[];
  /**
   * Start of the next request of this queue, in the virtual time of fair queuing. Each request that leaves the queue
   * adds 1. The queue with the earliest start is served first.
   */
  start: number;
}

/**
 * The seats and queues of one priority level. Each flow uses only a few of the queues (shuffle sharding), so that a few
 * busy flows cannot fill all queues. A request enters the shortest queue of its flow, and the queues take turns. This
 * class has no clock and no I/O.
 */
export class FairQueues {
  readonly #queues: Queue[];
  #limits: PriorityLevelLimits;
  #inUse = 0;
  #waiting = 0;
  /** The start of the request that was served last. A queue that was empty continues here, and so saves up no turns. */
  #virtualTime = 0;

  constructor(limits: PriorityLevelLimits) {
    this.#limits = limits;
    this.#queues = makeQueues(limits);
  }

  get limits(): PriorityLevelLimits {
    return this.#limits;
  }
  get inUse(): number {
    return this.#inUse;
  }
  get waiting(): number {
    return this.#waiting;
  }
  /** The number of free seats that other levels can borrow now. */
  get idleLendable(): number {
    return this.#waiting > 0 ? 0 : Math.max(0, Math.min(this.#limits.lendable, this.#limits.seats - this.#inUse));
  }
  get borrowed(): number {
    return Math.max(0, this.#inUse - this.#limits.seats);
  }

  /** Changes the limits for new requests. It does not change the number of queues. For that, create a new instance. */
  configure(limits: PriorityLevelLimits): void {
    this.#limits = limits;
  }

  canRun(idleElsewhere: number): boolean {
    const { seats, borrowable } = this.#limits;
    return this.#inUse < seats || (this.borrowed < borrowable && idleElsewhere > 0);
  }

  /** Takes a seat without waiting. Only call it if canRun returns true and no request waits. */
  take(): void {
    this.#inUse++;
  }

  release(): void {
    this.#inUse--;
  }

  /**
   * Adds a request to the shortest queue of its flow. Returns false if that queue is full, or if the level has no
   * queues.
   */
  enqueue(flowHash: number, waiter: WaitingRequest): boolean {
    const { queuing } = this.#limits;
    if (queuing === undefined || this.#queues.length === 0) return false;
    let shortest: Queue | undefined;
    for (const index of dealQueues(flowHash, this.#queues.length, queuing.handSize)) {
      const queue = this.#queues[index]!;
      if (shortest === undefined || queue.waiting.length < shortest.waiting.length) shortest = queue;
    }
    if (shortest === undefined || shortest.waiting.length >= queuing.queueLengthLimit) return false;
    if (shortest.waiting.length === 0) shortest.start = Math.max(shortest.start, this.#virtualTime);
    shortest.waiting.push(waiter);
    this.#waiting++;
    return true;
  }

  /** Removes a request from its queue. Returns false if it was not waiting. */
  remove(waiter: WaitingRequest): boolean {
    for (const { waiting } of this.#queues) {
      const at = waiting.indexOf(waiter);
      if (at < 0) continue;
      waiting.splice(at, 1);
      this.#waiting--;
      return true;
    }
    return false;
  }

  /** Gives a seat to the next waiting request. Returns this request, or undefined if no request waits. */
  next(): WaitingRequest | undefined {
    let first: Queue | undefined;
    for (const queue of this.#queues) {
      if (queue.waiting.length > 0 && (first === undefined || queue.start < first.start)) first = queue;
    }
    const waiter = first?.waiting.shift();
    if (first === undefined || waiter === undefined) return undefined;
    this.#virtualTime = first.start;
    first.start++;
    this.#waiting--;
    this.#inUse++;
    return waiter;
  }
}

function makeQueues({ queuing }: PriorityLevelLimits): Queue[] {
  return Array.from({ length: queuing?.queues ?? 0 }, () => ({ waiting: [], start: 0 }));
}

/** Returns the indexes of the `handSize` queues of a flow, out of `deckSize` queues (shuffle sharding, KEP-1040). */
export function dealQueues(hash: number, deckSize: number, handSize: number): number[] {
  const hand: number[] = [];
  let rest = hash;
  for (let dealt = 0; dealt < Math.min(handSize, deckSize); dealt++) {
    const left = deckSize - dealt;
    let card = rest % left;
    rest = Math.floor(rest / left);
    // `card` is an index into the queues that are still available. Skip the queues that were already chosen.
    for (const taken of hand.toSorted((a, b) => a - b)) if (taken <= card) card++;
    hand.push(card);
  }
  return hand;
}
