import { expect, test } from 'vitest';
import type { MemberHealth } from './check-store.ts';
import { quorumProblem } from './quorum.ts';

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
