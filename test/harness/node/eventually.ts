import { retry } from '@wherry/basics';

const timeoutMs = Number(process.env['WHERRY_WAIT_MS'] ?? 240_000);

/** Repeats `attempt` after errors, such as those of `expect`, up to a time limit. */
export function eventually<T>(what: string, attempt: () => T | Promise<T>): Promise<T> {
  return retry(attempt, { timeoutMs, intervalMs: 200 }).catch((error: unknown) => {
    throw new Error(`not in time: ${what}`, { cause: error });
  });
}
