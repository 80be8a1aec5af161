import { expect, test } from 'vitest';
import { splitProblem } from './split-problem.ts';
import type { RunningPlane } from './survey.ts';

const membersAt = (...numbers: number[]) => numbers.map((n) => ({ name: `host${n}`, address: `10.0.0.${n}` }));

function plane(id: string | undefined, ...numbers: number[]): RunningPlane {
  return { id, address: `10.0.0.${numbers[0]}`, hasLeader: true, members: membersAt(...numbers) };
}

test('one store is no split, also beside an older apiserver or the store that it has replaced', () => {
  expect(splitProblem([plane('a', 1, 2), plane(undefined, 2, 1)])).toBeUndefined();
  expect(splitProblem([plane('b', 1)], { id: 'a', members: membersAt(1) })).toBeUndefined();
});

test('a split is named with the commands that keep either store', () => {
  const running = [plane('b', 1), plane('a', 2, 1, 3), plane('a', 3, 1, 2)];
  expect(splitProblem(running, undefined, '10.0.0.50')?.split('\n').slice(1)).toEqual([
    'Each of them announces 10.0.0.50, so kubectl may reach either.',
    expect.stringContaining('Choose one store'),
    'To keep the store of 10.0.0.2, 10.0.0.3:',
    '  on 10.0.0.1:  wherry stop apiserver controller-manager scheduler',
    '  on 10.0.0.1:  wherry recover --from=10.0.0.2',
    expect.stringContaining('wherry join 10.0.0.2:6443'),
    'To keep the store of 10.0.0.1:',
    '  on 10.0.0.2, 10.0.0.3:  wherry stop apiserver controller-manager scheduler',
    '  on 10.0.0.2:  wherry recover --from=10.0.0.1',
    '  on 10.0.0.3:  wherry recover --from=10.0.0.1',
    expect.stringContaining('wherry join 10.0.0.1:6443'),
  ]);
});

test('a store that does not answer is started first, or recovered if it has no majority', () => {
  const beside = (...numbers: number[]) => splitProblem([plane('b', 1)], { id: 'a', members: membersAt(...numbers) });
  expect(beside(1, 2, 3)).toContain('on 10.0.0.2, 10.0.0.3:  wherry restart\n');
  expect(beside(1, 2)).toContain('on 10.0.0.2:  wherry recover\n');
});

test('a host whose node name is taken is reset', () => {
  const copy = { ...plane('b', 9), members: [{ name: 'host1', address: '10.0.0.9' }] };
  expect(splitProblem([plane('a', 1), copy])).toContain('on 10.0.0.9:  wherry reset');
});
