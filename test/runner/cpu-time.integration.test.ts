import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { cpuSeconds } from '../harness/usage.ts';
import { takeCpuSeconds } from './cpu-time.ts';

test.runIf(process.platform === 'linux')('the CPU time of a child is counted once', async () => {
  const startSeconds = await cpuSeconds(process.pid);
  await takeCpuSeconds();
  const busy = 'let used; do used = process.cpuUsage(); while (used.user + used.system < 300_000);';
  execFileSync(process.execPath, ['--eval', busy]);
  const first = (await takeCpuSeconds())!;
  const second = (await takeCpuSeconds())!;
  const totalSeconds = (await cpuSeconds(process.pid)) - startSeconds;
  expect(first).toBeGreaterThan(0.25);
  // The addition only allows for rounding.
  expect(first + second).toBeLessThan(totalSeconds + 0.001);
});
