import { createLogger, Health } from '@wherry/daemon';
import { expect, onTestFinished, test, vi } from 'vitest';
import { addStoreChecks, LeaderWatch, waitForLeader } from './leader-watch.ts';

function fakeMember() {
  return {
    leader: 1,
    term: 1,
    notify: (): void => undefined,
    onLeaderChange(listener: () => void) {
      this.notify = listener;
    },
    status() {
      return { leader: this.leader, term: this.term };
    },
    linearize() {
      return this.leader === 0 ? Promise.reject(new Error('etcdserver: no leader')) : Promise.resolve();
    },
  };
}
const log = createLogger('test');
log.level = 'silent';

test('a missing leader is reported after five seconds, and a new leader immediately', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const member = fakeMember();
  using watch = new LeaderWatch(member);
  const told: boolean[] = [];
  watch.onReachable((reachable) => told.push(reachable));
  member.leader = 0;
  member.notify();
  vi.advanceTimersByTime(4_999);
  member.term++;
  member.notify();
  expect(told).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(told).toEqual([false]);
  member.leader = 2;
  member.notify();
  expect(told).toEqual([false, true]);
  expect(vi.getTimerCount()).toBe(0);
});

test('leader changes are counted, including the same leader in a later term', () => {
  const member = fakeMember();
  using watch = new LeaderWatch(member);
  expect(watch.changes).toBe(0);
  for (const [leader, term] of [
    [0, 2],
    [2, 2],
    [2, 2],
    [0, 3],
    [2, 4],
  ] as const) {
    Object.assign(member, { leader, term });
    member.notify();
  }
  expect(watch.changes).toBe(2);
});

test('without a leader, the apiserver is live but not ready', async () => {
  const member = fakeMember();
  const health = new Health();
  addStoreChecks(health, member);
  expect((await health.answer('/readyz'))?.status).toBe(200);
  member.leader = 0;
  expect((await health.answer('/readyz/etcd'))?.body).toContain('etcdserver: no leader');
  expect((await health.answer('/readyz/etcd-readiness'))?.status).toBe(500);
  expect((await health.answer('/livez'))?.status).toBe(200);
});

test('waitForLeader() returns when there is a leader, and can be aborted', async () => {
  const member = fakeMember();
  member.leader = 0;
  const stop = new AbortController();
  const waiting = waitForLeader(member, log, stop.signal);
  stop.abort(new Error('enough'));
  await expect(waiting).rejects.toThrow();
  member.leader = 1;
  await waitForLeader(member, log, new AbortController().signal);
});
