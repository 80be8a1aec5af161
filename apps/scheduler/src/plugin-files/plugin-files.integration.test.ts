import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { nodeFixture, podFixture } from '../testing/pod-fixture.ts';
import { startScheduler, type SchedulerFixture } from '../testing/scheduler-fixture.ts';

/** The label `do` of a pod selects what the plugin does with it. */
const source = `
import type { SchedulerPlugin } from 'wherry';

export default {
  filter({ pod, node, pods, args }) {
    switch (pod.metadata.labels?.do) {
      case 'throw': throw new Error('disk on fire');
      case 'reject': return Promise.reject(new TypeError('not a licence'));
      case 'loop': for (;;);
      case 'wait': return new Promise(() => undefined);
      case 'nonsense': return true as never;
      case 'exit': return process.exit(3);
      case 'refuse': return 'no licence on ' + node.metadata.name;
    }
    const licensed = pods.filter(({ spec }) => spec.schedulerName === 'licensed');
    return licensed.length < args.limit ? undefined : 'too few licences';
  },
  score: ({ pod, node }) => (pod.metadata.labels?.do === 'overrate' ? 101 : node.metadata.name === 'b' ? 100 : 0),
  async preBind({ pod }) {
    if (pod.metadata.labels?.do === 'prevent') throw new Error('no address left');
  },
} satisfies SchedulerPlugin;
`;
let directory: string;
let fixture: SchedulerFixture;

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'plugin-files-'));
  writeFileSync(join(directory, 'licences.ts'), source);
  const profile = (args: object) => ({
    plugins: { multiPoint: { enabled: [{ name: 'Licences', weight: 5 }] } },
    pluginConfig: [{ name: 'Licences', args }],
  });
  fixture = await startScheduler(
    {
      profiles: [
        { schedulerName: 'default-scheduler' },
        { schedulerName: 'licensed', ...profile({ file: 'licences.ts', limit: 1, timeout: '1m' }) },
        { schedulerName: 'impatient', ...profile({ file: 'licences.ts', limit: 1, timeout: '200ms' }) },
      ],
    },
    directory,
  );
  for (const name of ['a', 'b']) fixture.scheduler.changes.setNode(undefined, nodeFixture({ name }));
});
afterAll(async () => {
  await fixture[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

/** Schedules a pod with the plugin and removes the pod again, so that the scheduler does not retry it. */
async function schedule(behavior: string, schedulerName = 'licensed'): Promise<string> {
  const pod = podFixture({ name: schedulerName, labels: { do: behavior }, spec: { schedulerName } });
  const outcome = await fixture.outcomeOf(pod);
  fixture.scheduler.changes.removePod(pod);
  return outcome;
}

test('selects a node with the scores of the plugin, and asks it before the binding', async () => {
  expect(await schedule('')).toBe('b');
  expect(await schedule('prevent')).toBe('running PreBind plugin "Licences": no address left');
});

test('rejects nodes with the reasons of the plugin', async () => {
  expect(await schedule('refuse')).toMatch(/^0\/2 nodes are available: 1 no licence on a, 1 no licence on b\./);
});

test.each([
  ['throw', 'disk on fire'],
  ['reject', 'not a licence'],
  ['nonsense', 'filter returned true, but must return a reason or undefined'],
  ['exit', 'the thread of the plugin ended with code 3'],
])('reports a plugin that fails (%s), and schedules other pods in the meantime', async (behavior, message) => {
  const failing = schedule(behavior);
  expect(await fixture.outcomeOf(podFixture({ name: `other-${behavior}` }))).toMatch(/^[ab]$/);
  expect(await failing).toBe(`running Filter plugin "Licences": ${message}`);
  expect(await schedule('')).toBe('b');
});

test.each(['loop', 'wait'])('stops a plugin that does not answer in time (%s), but no other pods', async (behavior) => {
  const failing = schedule(behavior, 'impatient');
  expect(await fixture.outcomeOf(podFixture({ name: `other-${behavior}` }))).toMatch(/^[ab]$/);
  expect(await schedule('')).toBe('b');
  expect(await failing).toBe('running Filter plugin "Licences": no result after 0.2s');
});

test('knows the pods on each node, and the victims of a preemption', async () => {
  const pod = (name: string, priority: number) => podFixture({ name, spec: { schedulerName: 'licensed', priority } });
  const pods = [pod('first', 0), pod('second', 0)];
  expect(await fixture.outcomeOf(pods[0]!)).toBe('b');
  expect(await fixture.outcomeOf(pods[1]!)).toBe('a');
  expect(await schedule('')).toMatch(/^0\/2 nodes are available: 2 too few licences\./);
  for (const one of pods) fixture.scheduler.changes.removePod(one);
  expect(await schedule('')).toBe('b');
});

test('evicts no pod from a node that the plugin rejects', async () => {
  const full = podFixture({ name: 'full', cpu: 4, memory: '1Gi' });
  const others = ['a', 'b'].map((on) => podFixture({ name: `on-${on}`, on, cpu: 4, memory: '1Gi' }));
  for (const other of others) fixture.scheduler.changes.setPod(undefined, other);
  const important = (behavior: string) => ({
    ...full,
    metadata: { ...full.metadata, labels: { do: behavior } },
    spec: { ...full.spec, schedulerName: 'licensed', priority: 10 },
  });
  expect(await fixture.outcomeOf(important('refuse'))).toContain('preemption: no node is accepted by Licences.');
  expect(fixture.preempted).toEqual([]);
  fixture.scheduler.changes.removePod(full);
  expect(await fixture.outcomeOf(important(''))).toContain('2 Insufficient cpu');
  await eventually(() => expect(fixture.preempted).toHaveLength(1));
  for (const pod of [full, ...others]) fixture.scheduler.changes.removePod(pod);
});

test('refuses scores out of range', async () => {
  expect(await schedule('overrate')).toBe(
    'running Score plugin "Licences": score returned 101, but must return a number from 0 to 100',
  );
});

test.each([
  ['export const plugin = {};', 'the file has no plugin as its default export'],
  ['export default { filtr() {} };', 'unknown method filtr, expected one of filter, score, preBind'],
  ['export default {};', 'the plugin has none of the methods filter, score, preBind'],
  ["throw new Error('no such host');", 'no such host'],
])('refuses to start with an invalid file: %s', async (text, message) => {
  writeFileSync(join(directory, 'invalid.ts'), text);
  const profiles = [
    {
      plugins: { multiPoint: { enabled: [{ name: 'Invalid' }] } },
      pluginConfig: [{ name: 'Invalid', args: { file: 'invalid.ts' } }],
    },
  ];
  await expect(startScheduler({ profiles }, directory)).rejects.toThrow(
    `plugin "Invalid" (${join(directory, 'invalid.ts')}): ${message}`,
  );
});
