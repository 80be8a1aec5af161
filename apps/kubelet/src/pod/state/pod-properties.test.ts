import { expect, test } from 'vitest';
import { networkProcess } from './pod-properties.ts';

test('a running container shows the network of a sandbox that has no process', () => {
  const containers = [
    { state: 'exited', pid: 0 },
    { state: 'running', pid: 8 },
  ];
  const withSandbox = (pid: number) => ({ sandboxes: [{ running: true, networkReady: true, pid }], containers });
  expect([7, 0].map((pid) => networkProcess(withSandbox(pid) as never))).toEqual([7, 8]);
});
