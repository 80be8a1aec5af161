import { expect, test } from 'vitest';
import { clusterPaths } from '../host/paths.ts';
import type { MemberHealth } from './check-store.ts';
import { lostMajorityProblem, recoveryRefusal, quorumProblem } from './majority.ts';

const paths = clusterPaths();
const [gone, alive] = [{}, { term: 2, lag: 0 }];
const members = (states: Partial<MemberHealth>[]): MemberHealth[] =>
  states.map((state, n) => ({
    id: `${n}`,
    name: `h${n}`,
    endpoint: `https://10.0.0.${n}:2379`,
    learner: false,
    ...state,
  }));
const refusal = (states: Partial<MemberHealth>[]) => recoveryRefusal(paths, members(states), 'https://10.0.0.0:2379');

test.each([
  ['the last of three', [alive, gone, gone]],
  ['one of two', [alive, gone]],
  ['a stopped member', [gone, gone, gone]],
  ['a member beside a learner', [alive, { ...alive, learner: true }, gone]],
  ['the newer of two survivors of five', [alive, { ...alive, lag: 3 }, gone, gone, gone]],
])('%s can be recovered', (_, states) => {
  expect(lostMajorityProblem(paths, members(states))).toContain('no majority');
  expect(refusal(states)).toBeUndefined();
});

test.each([
  ['the only member', [alive], 'needs no recovery'],
  ['a member that would complete a majority', [gone, alive, gone], 'wherry restart'],
  ['a member whose peer was recovered', [gone, gone, { ...alive, hasLeader: true }], 'wherry recover --from=10.0.0.2'],
  ['the older of two survivors of five', [{ ...alive, lag: 3 }, alive, gone, gone, gone], 'h1 may have newer data'],
])('%s is not recovered', (_, states, message) => {
  expect(refusal(states)).toContain(message);
});

const member = (name: string, problem?: string, learner = false): MemberHealth => ({
  id: name,
  name,
  endpoint: `https://${name}`,
  learner,
  problem,
});
const problemOf = (...members: MemberHealth[]): string | undefined => quorumProblem(members, 'https://a');

test('allows the restart of a member while the others have a quorum', () => {
  expect(problemOf(member('a'))).toBeUndefined();
  expect(problemOf(member('a'), member('b'), member('c'))).toBeUndefined();
  expect(problemOf(member('a', 'stopped'), member('b'), member('c'))).toBeUndefined();
  const full = 'memberID:1 alarm:NOSPACE ';
  expect(problemOf(member('a', full), member('b', full), member('c', full))).toBeUndefined();
  // Two members have no quorum without each other, so this cannot be avoided.
  expect(problemOf(member('a'), member('b'))).toBeUndefined();
  expect(problemOf(member('a'), member('b', 'slow', true))).toBeUndefined();
});

test('refuses it while another member does not work', () => {
  expect(problemOf(member('a'), member('b', 'stopped'), member('c'))).toBe(
    'the store would lose its quorum while this host restarts, because other members do not work (b: stopped)',
  );
  expect(problemOf(member('a'), member('b', 'stopped'))).toContain('b: stopped');
});
