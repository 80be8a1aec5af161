import { expect, test } from 'vitest';
import { clusterPaths } from '../host/paths.ts';
import type { MemberHealth } from './check-store.ts';
import { lostMajorityProblem, recoveryRefusal } from './majority.ts';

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
