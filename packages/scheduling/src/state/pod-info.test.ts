import type { Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import { createPodInfo } from './pod-info.ts';

test('a pod that is being resized to less keeps its room until its containers have the new limits', () => {
  const sized = (cpu: string) => ({ requests: { cpu, memory: '1Mi' } });
  const status = {
    observedGeneration: 2,
    conditions: [{ type: 'PodResizeInProgress', status: 'True' }],
    containerStatuses: [{ name: 'c', image: '', imageID: '', ready: true, restartCount: 0, resources: sized('2') }],
  };
  const pod: Pod = {
    metadata: { name: 'p', namespace: 'default', generation: 2 },
    spec: { containers: [{ name: 'c', resources: sized('500m') }] },
    status,
  };
  expect(createPodInfo(pod).requests.cpuMilli).toBe(2000);
  expect(createPodInfo(pod).nonZero.cpuMilli).toBe(2000);
  expect(createPodInfo({ ...pod, status: { ...status, conditions: [] } }).requests.cpuMilli).toBe(500);
});
