import { tooManyRequests } from '@wherry/apimachinery';
import { ConcurrencyLimit } from '@wherry/basics';
import type { RequestContext } from '../request/context.ts';

/** A write that has its turn can still lose against new requests, and against other apiservers. */
const maxRetries = 64;
/** After this time the next write starts too, because a webhook may hang, or wait for a write in the same queue. */
const turnMs = 1_000;

/**
 * Repeats writes that have failed because another write was faster. Writes that compete take turns. If they all tried
 * again at once, only one would succeed in each round, and the work would grow with the square of their number. The
 * limit of requests in flight bounds the queues.
 */
export class WriteRetries {
  readonly #queues = new Map<string, { readonly turns: ConcurrencyLimit; writes: number }>();

  /**
   * Calls `attempt` until it returns a result. The first call never waits. Returns undefined if all attempts fail.
   * @param key is equal for writes that compete
   * @throws {StatusError} 429 if the request has ended before a retry
   */
  async run<T>(
    key: string,
    context: Pick<RequestContext, 'signal'> | undefined,
    attempt: () => Promise<T | undefined>,
  ): Promise<T | undefined> {
    const first = await attempt();
    if (first !== undefined) return first;
    return this.#inTurn(key, async () => {
      let result: T | undefined;
      for (let retry = 0; retry < maxRetries && result === undefined; retry++) {
        if (context?.signal.aborted) throw tooManyRequests('the request ended while it waited for other writes', 1);
        result = await attempt();
      }
      return result;
    });
  }

  async #inTurn<T>(key: string, task: () => Promise<T>): Promise<T> {
    const queue = this.#queues.get(key) ?? { turns: new ConcurrencyLimit(1, turnMs), writes: 0 };
    this.#queues.set(key, queue);
    queue.writes++;
    try {
      return await queue.turns.run(task);
    } finally {
      queue.writes--;
      if (queue.writes === 0) this.#queues.delete(key);
    }
  }
}
