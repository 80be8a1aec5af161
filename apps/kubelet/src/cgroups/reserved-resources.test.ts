import { expect, test } from 'vitest';
import { parseReserved } from './reserved-resources.ts';

test('both reservations are added', () => {
  const options = {
    systemReserved: { cpu: '200m', memory: '1Ki', pid: '100' },
    kubeReserved: { cpu: '1', 'ephemeral-storage': '2Ki' },
  };
  expect(parseReserved(options)).toEqual({ cpuMilli: 1200, memoryBytes: 1024, diskBytes: 2048, pids: 100 });
});

test.each([
  [{ gpu: '1' }, 'cannot reserve "gpu" resource'],
  [{ memory: 'much' }, 'invalid quantity "much" for "memory"'],
  [{ memory: '-1Mi' }, 'resource quantity for "memory" cannot be negative'],
  [
    { cpu: '1500m' },
    'nothing is left for pods, because resource "cpu" has a reservation of 2500m, but a capacity of 2000m',
  ],
])('the reservation %j is refused', (kubeReserved, message) => {
  expect(() => parseReserved({ systemReserved: { cpu: '1' }, kubeReserved }, { cpuMilli: 2000 })).toThrow(
    `kubeReserved (--kube-reserved): ${message}`,
  );
});
