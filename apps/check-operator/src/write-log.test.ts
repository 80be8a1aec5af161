import { expect, test } from 'vitest';
import { until } from '@wherry/harness/wait';
import { openMemoryStore, type Operation } from '@wherry/store';
import { ClusterState } from './cluster-state.ts';
import { parseIgnoreRules } from './fields.ts';
import type { Write } from './traffic.ts';
import { describeWrites } from './write-log.ts';

/** The objects of a transaction, by key. A key without an object is deleted. */
type Transaction = Record<string, object | undefined>;

const app = (metadata: object = {}, rest: object = {}) => ({
  kind: 'App',
  metadata: { name: 'a', ...metadata },
  ...rest,
});
const quota = (used: number) => ({ kind: 'ResourceQuota', metadata: { name: 'q' }, status: { used } });
const observed = (generation: number, observedGeneration: number, field = 'replicas') =>
  app({ generation }, { spec: { [field]: generation }, status: { observedGeneration } });
const finalizers = ['example.com/clean-up'];
const terminating = app({ finalizers, deletionTimestamp: '2030-01-01T00:00:00Z' });

function writeOf(verb: string, label: string, revision: number): Write {
  return { verb, kind: 'App', label, canConflict: false, revision };
}

async function commit(...transactions: Transaction[]): Promise<Pick<ClusterState, 'changes' | 'revision'>> {
  await using storage = await openMemoryStore();
  using state = new ClusterState(storage, await storage.currentRevision(), parseIgnoreRules(['App:spec.beat']));
  for (const objects of transactions) {
    const success = Object.entries(objects).map(([name, object]): Operation => {
      const key = `/registry/${name}`;
      return object ? { type: 'put', key, value: Buffer.from(JSON.stringify(object)) } : { type: 'delete', key };
    });
    const { revision } = await storage.txn({ compares: [], success });
    await until(
      () => state.revision,
      (seen) => seen === revision,
    );
  }
  return state;
}

test.each<[string, Transaction, Transaction]>([
  ['update App a (metadata.finalizers; the object is gone)', { a: terminating }, { a: undefined }],
  ['update App a (metadata.finalizers)', { a: app() }, { a: app({ finalizers }) }],
  ['delete App a (the deletion has begun)', { a: app({ finalizers }) }, { a: terminating }],
  ['delete App a (the object is gone)', { a: app() }, { a: undefined }],
  ['update App a (spec.replicas)', { a: observed(1, 1) }, { a: observed(2, 1) }],
  ['update-status App a (status.observedGeneration)', { a: observed(2, 1) }, { a: observed(2, 2) }],
  ['patch App a (the object is new)', { q: quota(0) }, { z: app(), q: quota(1) }],
  ['patch App a (data.key)', { a: app(), q: quota(0) }, { a: app({}, { data: { key: 'x' } }), q: quota(1) }],
  ['patch App a (only fields that are not compared)', { a: app() }, { a: app({}, { spec: { beat: 1 } }) }],
])('a write is shown with its own changes: %s', async (line, before, after) => {
  const { changes, revision } = await commit(before, after);
  const lines = describeWrites({
    writes: [writeOf(line.split(' ')[0]!, 'App a', revision)],
    changes,
    steps: [{ title: 'the start', start: 0 }],
    fault: { step: 0, at: 0 },
    wrongObjects: new Set(),
  });
  expect(lines).toEqual(['-- the start --', '-- the fault begins --', line]);
});

test('a write that only raises the generation counts for the numbers in the names of plans', async () => {
  const { changes, revision } = await commit({ a: observed(1, 1, 'beat') }, { a: observed(2, 1, 'beat') });
  expect(changes.get(revision)).toEqual({ type: 'updated', paths: [] });
});

test('each step has a line, and a change of a wrong object is shown long after the fault', () => {
  const writes = Array.from({ length: 40 }, (_, index) => writeOf('create', `App ${index}`, index));
  const created = (from: number, to: number) => writes.slice(from, to).map(({ label }) => `create ${label}`);
  const lines = describeWrites({
    writes,
    changes: new Map(writes.map((_write, revision) => [revision, { type: 'created', paths: [] }])),
    steps: [0, 0, 5, 5, 20].map((start, step) => ({ title: `step ${step}`, start })),
    fault: { step: 3, at: 5 },
    wrongObjects: new Set(['App 25']),
  });
  expect(lines).toEqual([
    '-- step 1 --',
    '(1 write is not shown)',
    ...created(1, 5),
    '-- step 2 --',
    '-- step 3 --',
    '-- the fault begins --',
    ...created(5, 13),
    '(7 writes are not shown)',
    '-- step 4 --',
    '(5 writes are not shown)',
    'create App 25',
    '(11 writes are not shown)',
    ...created(37, 40),
  ]);
});
