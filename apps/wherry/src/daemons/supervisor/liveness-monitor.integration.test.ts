import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { hangs, startHangingDaemon } from '@wherry/harness/hanging-daemon';
import { LivenessMonitor } from './liveness-monitor.ts';

/** Checks a daemon with a simulated clock. Returns the seconds until it counts as hanging, if it does within an hour. */
async function hangsAfter(daemon: { pid: number; url: string }, stepSeconds = 1): Promise<number | undefined> {
  const monitor = new LivenessMonitor();
  for (let seconds = 0; seconds <= 3_600; seconds += stepSeconds) {
    if (monitor.findHanging([{ name: 'daemon', ...daemon }], seconds * 1_000).length > 0) return seconds;
    await setImmediate();
  }
  return undefined;
}

test.each(hangs)('finds a daemon within 140 s that never answers because of %s', async (hang) => {
  await using daemon = await startHangingDaemon(hang);
  const seconds = await hangsAfter(daemon);
  expect(seconds).toBeGreaterThanOrEqual(120);
  expect(seconds).toBeLessThan(140);
});

test.each(['a long start', 'a breakpoint'] as const)('does not count %s as a hang', async (hang) => {
  await using daemon = await startHangingDaemon(hang);
  expect(await hangsAfter(daemon)).toBeUndefined();
});

test('does not count the time in which the host was suspended', async () => {
  await using daemon = await startHangingDaemon('SIGSTOP');
  expect(await hangsAfter(daemon, 600)).toBeUndefined();
});
