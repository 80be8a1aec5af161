import { RaftError } from '../core/errors.ts';

interface ReadCall {
  deadlineMs: number;
  resolve(index: number): void;
  reject(error: RaftError): void;
}

/** Calls of RaftRunner.readIndex() that wait for the same confirmation by the leader. */
interface ReadRound {
  context: number;
  calls: ReadCall[];
  startedMs: number;
}

/** The time limit of a read. */
const callTimeoutMs = 5000;
/** The time after which an unanswered round is repeated, because its messages may be lost. */
const roundTimeoutMs = 500;

/**
 * Pending linearizable reads. All waiting calls share one round, and only one round runs at a time. A call must not
 * join a round that started before it, because the result could be too old.
 */
export class ReadRounds {
  readonly #maxCalls: number;
  #nextContext: number;
  #waiting: ReadCall[] = [];
  #round: ReadRound | undefined;
  /** Calls whose index is confirmed, but not applied on this member yet. */
  #confirmed: { index: number; calls: ReadCall[] }[] = [];

  /**
   * The ids of rounds start at a random number, so that a late reply from before a restart does not match a new round.
   */
  constructor(random: () => number, maxCalls = 100_000) {
    this.#nextContext = Math.floor(random() * 2 ** 32) * 2 ** 20;
    this.#maxCalls = maxCalls;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0 && this.#round === undefined && this.#confirmed.length === 0;
  }

  add(nowMs: number): Promise<number> {
    if (this.#waiting.length >= this.#maxCalls) {
      return Promise.reject(new RaftError('timeout', 'too many reads are waiting'));
    }
    return new Promise((resolve, reject) => {
      this.#waiting.push({ deadlineMs: nowMs + callTimeoutMs, resolve, reject });
    });
  }

  /**
   * Starts a round if calls are waiting and no round is running. `ask` sends the request and returns false if there is
   * no leader.
   */
  startRound(nowMs: number, ask: (context: number) => boolean): void {
    if (this.#round !== undefined || this.#waiting.length === 0) return;
    const context = this.#nextContext;
    if (!ask(context)) return;
    this.#nextContext++;
    this.#round = { context, calls: this.#waiting, startedMs: nowMs };
    this.#waiting = [];
  }

  confirm(context: number, index: number): void {
    if (this.#round?.context !== context) return;
    this.#confirmed.push({ index, calls: this.#round.calls });
    this.#round = undefined;
  }

  applied(index: number): void {
    let done = 0;
    for (const { index: wanted, calls } of this.#confirmed) {
      if (wanted > index) break;
      for (const { resolve } of calls) resolve(wanted);
      done++;
    }
    if (done > 0) this.#confirmed.splice(0, done);
  }

  /** Ends the running round and queues its calls again, because the leader may have changed. */
  retryRound(): void {
    if (this.#round === undefined) return;
    this.#waiting = this.#round.calls.concat(this.#waiting);
    this.#round = undefined;
  }

  tick(nowMs: number, leaderKnown: boolean): void {
    if (this.#round !== undefined && nowMs - this.#round.startedMs >= roundTimeoutMs) this.retryRound();
    const keep = (call: ReadCall): boolean => {
      if (nowMs < call.deadlineMs) return true;
      call.reject(
        leaderKnown
          ? new RaftError('timeout', 'the read was not confirmed by a majority in time')
          : new RaftError('no-leader', 'there is no leader'),
      );
      return false;
    };
    this.#waiting = this.#waiting.filter(keep);
    if (this.#round !== undefined) this.#round.calls = this.#round.calls.filter(keep);
    for (const { calls } of this.#confirmed) calls.splice(0, calls.length, ...calls.filter(keep));
  }

  close(error: RaftError): void {
    this.retryRound();
    for (const { reject } of this.#waiting) reject(error);
    for (const { calls } of this.#confirmed) for (const { reject } of calls) reject(error);
    this.#waiting = [];
    this.#confirmed = [];
  }
}
