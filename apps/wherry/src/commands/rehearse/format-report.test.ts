import { expect, test } from 'vitest';
import { formatOverview } from './format-report.ts';

test('a node with an unknown verdict is not called safe, and names from the cluster cannot control the terminal', () => {
  const forecast = {
    object: { kind: 'Deployment', name: 'web', namespace: 'shop' },
    verdict: 'unknown',
    dependsOn: ['the scheduler \x1b[2J'],
    pods: { before: 1, lowest: 1, after: 1 },
  };
  const scenarios = [
    { nodes: ['a'], forecasts: [forecast], volumes: [] },
    { nodes: ['b'], forecasts: [], volumes: [] },
  ];
  const lists = { notRehearsed: ['c'], brokenBefore: [], gaps: [], assumptions: [] };
  const text = formatOverview({ copied: { nodes: 3, pods: 1 }, scenarios, ...lists } as never);
  expect(text).toMatch(/^a +shop +deployment\/web +unknown +depends on the scheduler \\u\{1b\}/m);
  expect(text).toContain('No single point of failure: b.');
  expect(text).toContain('Not rehearsed, because --timeout expired: c.');
});
