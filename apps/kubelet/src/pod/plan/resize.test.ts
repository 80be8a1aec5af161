import { expect, test } from 'vitest';
import { checkResize } from './resize.ts';

test('a resize beyond the whole node is infeasible', () => {
  const containers = [{ name: 'app', resources: { requests: { memory: '2G' } } }];
  expect(checkResize({ metadata: { name: 'p' }, spec: { containers } }, [], { cpu: '1', memory: '1G' })).toEqual({
    reason: 'Infeasible',
    message: "Node didn't have enough capacity: memory, requested: 2000000000, capacity: 1000000000",
  });
});
