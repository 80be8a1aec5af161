import { expect, test } from 'vitest';
import type { Cell, TableRow } from '../client/table.ts';
import { countObjects } from './counts.ts';

const column = (name: string) => ({ name, type: 'string', priority: 0 });
const row = (name: string, ...cells: Cell[]): TableRow => ({ cells: [name, ...cells], object: { metadata: { name } } });
const count = (titles: string[], ...items: TableRow[]) =>
  countObjects({ columns: ['Name', ...titles].map(column), items }, ({ metadata }) =>
    metadata.name === 'broken' ? 'CrashLoop' : undefined,
  );

test('a pod that runs without being ready is not well, and a finished pod is', () => {
  const pods = [
    row('new', '0/1', 'ContainerCreating'),
    row('unready', '0/1', 'Running'),
    row('broken', '0/1', 'CrashLoopBackOff'),
    row('web', '1/1', 'Running'),
    row('done', '0/1', 'Completed'),
  ];
  expect(count(['Ready', 'Status'], ...pods)).toEqual({ all: 5, broken: 1, waiting: 2 });
});

test('a workload is not well while it has fewer pods than it wants', () => {
  expect(count(['Ready'], row('web', '1/3'), row('api', '3/2'), row('off', '0/0')).waiting).toBe(1);
  expect(count(['Desired', 'Current', 'Ready'], row('agent', 2, 2, 1)).waiting).toBe(1);
});

test('a Service is well unless a finding affects it', () => {
  expect(count(['Type'], row('web', 'ClusterIP'), row('broken', 'ClusterIP'))).toEqual({
    all: 2,
    broken: 1,
    waiting: 0,
  });
});
