import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

/** The limit only ends tests that fail, so it is long enough for a busy machine. */
export const waitMs: number = 1_000 * Number(process.env['WHERRY_WAIT_SECONDS'] ?? 120);
const maxPauseMs = 250;

type Probe<T> = () => T | Promise<T>;
/** A probe that never returns `undefined`, or always does. For other probes, this type is `never`. */
type Check<T> = Probe<T | false> &
  (unknown extends T ? unknown : [T] extends [void] ? unknown : undefined extends T ? never : unknown);

/**
 * Calls `probe` again while it throws or returns `false`, and returns its first other result. The types reject a probe
 * that only sometimes returns a value, because `undefined` ends the wait: write `?? false`.
 *
 * @example
 * await eventually(async () => expect(await phase()).toBe('Running'));
 * const pod = await eventually('a pod exists', async () => (await list()).items[0] ?? false);
 */
export function eventually<T>(probe: Check<T>, timeoutMs?: number): Promise<Exclude<T, false>>;
export function eventually<T>(what: string, probe: Check<T>, timeoutMs?: number): Promise<Exclude<T, false>>;
export async function eventually(...args: unknown[]): Promise<unknown> {
  const all = typeof args[0] === 'string' ? args : ['the condition', ...args];
  const [what, probe, timeoutMs = waitMs] = all as [string, Probe<unknown>, number?];
  const failure = new Error(`not within ${timeoutMs / 1_000} s: ${what}`);
  const startedMs = performance.now();
  for (;;) {
    // An attempt begins after the deadline, because the state may have changed during a slow attempt.
    const elapsedMs = performance.now() - startedMs;
    try {
      const result = await probe();
      if (result !== false) return result;
      delete failure.cause;
    } catch (error) {
      failure.cause = error;
    }
    if (elapsedMs >= timeoutMs) throw failure;
    await sleep(Math.min(2 + elapsedMs / 10, maxPauseMs));
  }
}

/** Waits until a value is as wanted, and returns it. A failure shows the last value. */
export async function until<T>(read: Probe<T>, isWanted: (value: T) => boolean): Promise<T> {
  const found = await eventually(String(isWanted), async () => {
    const value = await read();
    if (!isWanted(value)) throw new Error(inspect(value, { depth: 6 }));
    return { value };
  });
  return found.value;
}
