import type { Node } from '@wherry/api';
import { expect, test } from 'vitest';
import { grantEvictions } from './zones.ts';

test('nodes with the label exclude-disruption do not count for the health of the cluster', () => {
  const node = (name: string, status: string, labels = {}): Node => ({
    metadata: { name, labels },
    spec: {},
    status: { conditions: [{ type: 'Ready', status }] },
  });
  const rates = { rate: 0.1, secondaryRate: 0.01, unhealthyThreshold: 0.55, largeZone: 50 };
  const evicted = (labels: Record<string, string>) =>
    grantEvictions([node('control-plane', 'True', labels), node('worker', 'Unknown')], rates, {}, 0).granted;
  expect(evicted({})).toEqual(new Set(['worker']));
  expect(evicted({ 'node.kubernetes.io/exclude-disruption': '' })).toEqual(new Set());
});
