import { expect, test } from 'vitest';
import { drain } from './drain.ts';
import { drainFlags, planDrain } from './drain-plan.ts';

const pod = (name, { kind = 'ReplicaSet', volumes = [], phase = 'Running', annotations = {} } = {}) => ({
  metadata: { name, uid: name, annotations, ownerReferences: kind ? [{ kind, controller: true }] : [] },
  spec: { volumes },
  status: { phase },
});
const names = (pods) => pods.map(({ metadata }) => metadata.name);

test('a plan tells which pods go, which stay and what is lost', () => {
  const plan = planDrain([
    pod('web'),
    pod('agent', { kind: 'DaemonSet' }),
    pod('static', { kind: 'Node', annotations: { 'kubernetes.io/config.mirror': 'x' } }),
    pod('alone', { kind: '' }),
    pod('cache', { volumes: [{ name: 'tmp', emptyDir: {} }] }),
    pod('done', { kind: '', phase: 'Succeeded', volumes: [{ emptyDir: {} }] }),
  ]);
  expect(names(plan.evict)).toEqual(['web', 'alone', 'cache', 'done']);
  expect([names(plan.stay), names(plan.losesPod), names(plan.losesData)]).toEqual([['agent'], ['alone'], ['cache']]);
  expect(drainFlags(plan)).toEqual(['--ignore-daemonsets', '--delete-emptydir-data', '--force']);
  expect(drainFlags(planDrain([pod('web')]))).toEqual([]);
});

/** Drains pods of a node that are gone one round after their eviction. `answers` are per pod, the last one repeats. */
async function run(pods, answers, { maxRounds = 10 } = {}) {
  const present = new Set(names(pods));
  const leaving = [];
  const states = [];
  await drain({
    pods,
    evict: async ({ metadata }) => {
      const queue = answers[metadata.name] ?? [{ result: 'accepted' }];
      const answer = queue.length > 1 ? queue.shift() : queue[0];
      if (answer.result === 'accepted') leaving.push(metadata.name);
      return answer;
    },
    listUids: async () => new Set(present),
    onProgress: (progress) =>
      states.push(progress.map(({ state, message }) => (message ? `${state}: ${message}` : state)).join()),
    pause: async () => leaving.splice(0).forEach((name) => present.delete(name)),
    signal: new AbortController().signal,
    maxRounds,
  });
  return states;
}

test('a pod that its budget protects is evicted when the budget allows it', async () => {
  const blocked = { result: 'blocked', message: 'budget' };
  const states = await run([pod('a'), pod('b')], { b: [blocked, blocked, { result: 'accepted' }] });
  expect(states).toEqual([
    'waiting,waiting',
    'leaving,blocked: budget',
    'gone,blocked: budget',
    'gone,blocked: budget',
    'gone,blocked: budget',
    'gone,leaving',
    'gone,gone',
  ]);
});

test('an eviction that fails does not stop the others, and the drain ends after a bounded time', async () => {
  const states = await run(
    [pod('a'), pod('b'), pod('c')],
    { a: [{ result: 'failed', message: 'forbidden' }], b: [{ result: 'blocked', message: 'budget' }] },
    { maxRounds: 2 },
  );
  expect(states.at(-1)).toBe('failed: forbidden,failed: budget,gone');
});

test('a drain without pods ends at once', async () => {
  expect(await run([], {})).toEqual(['']);
});
