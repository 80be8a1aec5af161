import { setImmediate as nextTurn } from 'node:timers/promises';
import { poll } from '@wherry/basics';
import { isResting, isTimeSliceOver } from '../event-loop/time-slices.ts';

/**
 * Waits until no earlier test affects the time slices, whose state all test files of a process share. Returns the time
 * at which a fake clock must start, because that state contains times of the real clock.
 */
export async function waitUntilRested(): Promise<number> {
  await nextTurn();
  if (!(await poll(() => !isResting() && isTimeSliceOver(), { timeoutMs: 50_000 })))
    throw new Error('an earlier test still has paused tasks');
  return Math.ceil(performance.now());
}
