import { expect, test } from 'vitest';
import { forecastEvictions } from './eviction-check.ts';

const gib = 2 ** 30;
const disk = (freeGib: number, hasImages = true) => [
  { path: '/d', freeBytes: freeGib * gib, totalBytes: 100 * gib, hasImages },
];
const kubelet = (...args: string[]) => ({ args });

test('announces below which free space the new kubelet evicts pods', () => {
  expect(forecastEvictions(kubelet(), disk(40))).toEqual({
    announcement: '/d has 40.0 GiB free, and below 15.0 GiB the kubelet evicts pods',
    problems: [],
  });
  expect(forecastEvictions(kubelet(), disk(40, false)).announcement).toContain('below 10.0 GiB');
});

test('reports a disk on which the new kubelet would evict pods at once', () => {
  const [problem] = forecastEvictions(kubelet(), disk(12)).problems;
  expect(problem).toMatch(
    /^\/d has 12\.0 GiB free, and below 15\.0 GiB the kubelet evicts pods: free disk space first/,
  );
  expect(forecastEvictions(kubelet(), disk(12, false)).problems).toEqual([]);
});

test("uses the user's thresholds", () => {
  const flag = '--eviction-hard=memory.available<100Mi,nodefs.available<5Gi';
  expect(forecastEvictions(kubelet(flag), disk(12)).problems).toEqual([]);
  expect(forecastEvictions(kubelet(flag), disk(4)).problems).toHaveLength(1);
  const memoryOnly = forecastEvictions(kubelet('--eviction-hard=memory.available<100Mi'), disk(1));
  expect(memoryOnly).toEqual({ announcement: 'the kubelet evicts no pods for it', problems: [] });
});
