import type { Response } from './context.ts';

/**
 * Long responses are written in chunks of this size. Each needs about two iterations of the event loop, and those of a
 * busy server take tens of milliseconds. With small chunks, a large list would then take minutes.
 */
export const chunkBytes = 1024 * 1024;

/** Whether the client has disconnected or the response has ended. */
export function isResponseClosed(response: Response): boolean {
  return response.writableEnded || response.destroyed;
}

/**
 * Closes the response immediately and discards unsent data. The client cannot know whether its request was processed.
 */
export function abortResponse(response: Response): void {
  response.destroy();
}

/** Resolves when the response accepts more data or is closed. */
export function waitForDrain(response: Response): Promise<void> {
  return new Promise((resolve) => {
    if (isResponseClosed(response)) {
      resolve();
      return;
    }
    const done = () => {
      response.off('drain', done);
      response.off('close', done);
      resolve();
    };
    response.once('drain', done);
    response.once('close', done);
  });
}
