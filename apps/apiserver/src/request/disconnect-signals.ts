import { isResponseClosed } from './connection.ts';
import type { Response } from './context.ts';

/** All signals share their reason, because creating an error with its stack is slow. */
const disconnected = new DOMException('This operation was aborted', 'AbortError');

/**
 * Creates the signals that tell requests that their client has disconnected or that the server stops. The signals do
 * not listen to `stopping` one by one: Node searches all listeners to add or remove one, and thousands of requests and
 * watches can be open.
 */
export class DisconnectSignals {
  readonly #stopping: AbortSignal;
  readonly #open = new Set<AbortController>();

  constructor(stopping: AbortSignal) {
    this.#stopping = stopping;
    const abortAll = (): void => {
      for (const controller of this.#open) controller.abort(disconnected);
    };
    stopping.addEventListener('abort', abortAll, { once: true });
  }

  of(response: Response): AbortSignal {
    if (this.#stopping.aborted || isResponseClosed(response)) return AbortSignal.abort(disconnected);
    const controller = new AbortController();
    this.#open.add(controller);
    response.once('close', () => {
      this.#open.delete(controller);
      controller.abort(disconnected);
    });
    return controller.signal;
  }
}
