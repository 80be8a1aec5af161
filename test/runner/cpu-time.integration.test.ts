import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { takeCpuSecondsOfChildren } from './cpu-time.ts';

test.runIf(process.platform === 'linux')('the CPU time of a child is counted once', () => {
  takeCpuSecondsOfChildren();
  const busy = 'let used; do used = process.cpuUsage(); while (used.user + used.system < 300_000);';
  execFileSync(process.execPath, ['--eval', busy]);
  expect(takeCpuSecondsOfChildren()).toBeGreaterThan(0.25);
  expect(takeCpuSecondsOfChildren()).toBe(0);
});
