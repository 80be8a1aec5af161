import { expect, test } from 'vitest';
import { limitChanges } from './limit-changes.ts';

test.each([
  { gib: 0.5, cpus: 4, atOnce: 2 },
  { gib: 24, cpus: 2, atOnce: 4 },
  { gib: 24, cpus: 16, atOnce: 16 },
])('a host with $gib GiB and $cpus CPUs changes $atOnce containers at once', async ({ gib, cpus, atOnce }) => {
  const limit = limitChanges(gib * 2 ** 30, cpus);
  let begun = 0;
  const changes = Array.from({ length: 30 }, () => limit.run(async () => begun++));
  expect(begun).toBe(atOnce);
  await Promise.all(changes);
});
