import type { Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import type { Eviction } from '../pod/state/pod-history.ts';
import { EvictionManager, type EvictablePod, type EvictionManagerOptions } from './eviction-manager.ts';
import type { SignalAmounts } from './signals.ts';
import { parseThresholds } from './thresholds.ts';

const log = { debug() {}, info() {}, warn() {}, error() {} };
const thresholds = parseThresholds({
  evictionHard: { 'memory.available': '100', 'nodefs.available': '100' },
  evictionSoft: { 'memory.available': '200' },
  evictionSoftGracePeriod: { 'memory.available': '1s' },
  evictionMinimumReclaim: {},
});

/** A node whose pods use as many bytes of memory and of their volume as `sizes` says. */
function node(
  sizes: Readonly<Record<string, number>>,
  spec: Partial<Pod['spec']> = {},
  more: Partial<EvictionManagerOptions> = {},
) {
  const state = { memory: 1000, disk: 1000, nowMs: 0, events: [] as string[], ended: new Set<string>() };
  const evicted: (Eviction & { name: string })[] = [];
  const pods = Object.keys(sizes).map((name): EvictablePod => {
    const volumes = [{ name: 'v', emptyDir: {} }];
    return {
      pod: { metadata: { name }, spec: { containers: [{ name: 'app' }], volumes, ...spec } },
      hasEnded: () => state.ended.has(name),
      evict: (eviction) => evicted.push({ name, ...eviction }),
    };
  });
  const manager = new EvictionManager({
    thresholds,
    transitionPeriodMs: 60_000,
    maxGraceSeconds: 7,
    nodeName: 'n',
    recorder: { event: (_, _type, reason, message) => state.events.push(`${reason}: ${message}`) },
    log,
    now: () => state.nowMs,
    async observe() {
      const observations: SignalAmounts = {
        'memory.available': { available: state.memory, capacity: 1000 },
        'nodefs.available': { available: state.disk, capacity: 1000 },
      };
      return { observations, hasImageFs: false };
    },
    observeMemory: () => ({ available: state.memory, capacity: 1000 }),
    pods: () => pods.filter(({ pod }) => !evicted.some(({ name }) => name === pod.metadata.name)),
    usage: async (measured) =>
      measured.map((pod) => {
        const bytes = sizes[pod.metadata.name] ?? 0;
        const containers = [{ name: 'app', memoryBytes: bytes, rootfsBytes: 0, logBytes: 0 }];
        return { pod, containers, volumes: new Map([['v', bytes]]), processes: 1, inodes: 1 };
      }),
    freeDisk: async () => void state.events.push('freed'),
    conditionsChanged: () => state.events.push('conditions'),
    evicted: (signal) => state.events.push(signal),
    ...more,
  });
  return { manager, state, evicted };
}

test('a node with enough of everything evicts nothing', async () => {
  const { manager, state, evicted } = node({ a: 1 });
  await manager.check();
  expect([evicted, state.events, manager.conditions]).toEqual([[], [], []]);
});

test('one pod is evicted at a time, and the next one after it has ended or after 30 seconds', async () => {
  const { manager, state, evicted } = node({ small: 1, large: 3, medium: 2 });
  state.memory = 99;
  const names = async (): Promise<string[]> => {
    await manager.check();
    return evicted.map(({ name }) => name);
  };
  expect(await names()).toEqual(['large']);
  expect(evicted[0]).toMatchObject({ graceSeconds: 1, isDisruption: true });
  expect(state.events).toEqual([
    'conditions',
    'EvictionThresholdMet: Attempting to reclaim memory',
    'memory.available',
  ]);
  expect(manager.conditions).toEqual(['MemoryPressure']);
  state.nowMs = 29_999;
  expect(await names()).toEqual(['large']);
  state.ended.add('large');
  expect(await names()).toEqual(['large', 'medium']);
  state.nowMs += 30_000;
  expect(await names()).toEqual(['large', 'medium', 'small']);
});

test('a soft threshold evicts after its grace period, and lets the pod end in peace', async () => {
  const { manager, state, evicted } = node({ a: 1 });
  state.memory = 150;
  await manager.check();
  expect(evicted).toEqual([]);
  state.nowMs = 1_000;
  await manager.check();
  expect(evicted).toMatchObject([{ name: 'a', graceSeconds: 7 }]);
});

test('a full disk costs no pod if unused containers and images made room', async () => {
  const full = node({ a: 1 });
  full.state.disk = 50;
  await full.manager.check();
  expect(full.state.events).toContain('freed');
  expect(full.evicted).toMatchObject([{ name: 'a' }]);
  const freed = node({ a: 1 }, {}, { freeDisk: async () => void (freed.state.disk = 500) });
  freed.state.disk = 50;
  await freed.manager.check();
  expect(freed.evicted).toEqual([]);
  expect(freed.manager.conditions).toEqual(['DiskPressure']);
});

test('sizes of files are measured again before a pod is evicted because of a full disk', async () => {
  const fresh: boolean[] = [];
  const { manager, state } = node({ a: 1 }, {}, { usage: async (_pods, _measured, again) => (fresh.push(again), []) });
  await manager.check();
  expect(fresh).toEqual([]);
  state.disk = 50;
  await manager.check();
  expect(fresh).toEqual([true]);
});

test('critical pods are never evicted', async () => {
  const { manager, state, evicted } = node({ a: 1 }, { priority: 2_000_000_000 });
  state.memory = 1;
  await manager.check();
  expect(evicted).toEqual([]);
});

test('all pods that exceed a limit of storage are evicted, without a shortage', async () => {
  const volumes = [{ name: 'v', emptyDir: { sizeLimit: '10' } }];
  const { manager, state, evicted } = node({ a: 11, b: 10, c: 12 }, { volumes });
  await manager.check();
  expect(evicted.map(({ name, isDisruption }) => [name, isDisruption])).toEqual([
    ['a', false],
    ['c', false],
  ]);
  expect(state.events).toEqual(['emptydirfs.limit', 'emptydirfs.limit']);
});

test('files that cannot be measured evict no pod, and do not prevent an eviction for memory', async () => {
  const usage: EvictionManagerOptions['usage'] = async (pods, measured) => {
    if (measured === 'files') throw new Error('no runtime');
    return pods.map((pod) => ({ pod, containers: [], volumes: new Map(), processes: 0, inodes: 0 }));
  };
  const volumes = [{ name: 'v', emptyDir: { sizeLimit: '1' } }];
  const { manager, state, evicted } = node({ a: 5 }, { volumes }, { usage });
  await manager.check();
  expect(evicted).toEqual([]);
  state.memory = 99;
  await manager.check();
  expect(evicted).toHaveLength(1);
});

test.each([
  { memory: 50, ticks: 10 },
  { memory: 49, ticks: 1 },
])('with $memory % of the hard threshold available, a pod is evicted after $ticks s', async ({ memory, ticks }) => {
  const { manager, state, evicted } = node({ a: 1 });
  state.memory = memory;
  for (let tick = 1; tick < ticks; tick++) await manager.tick();
  expect(evicted).toEqual([]);
  await manager.tick();
  expect(evicted).toMatchObject([{ name: 'a' }]);
});

test('no pod is evicted if the kernel has freed the memory since the measurement', async () => {
  const observeMemory = () => ({ available: 500, capacity: 1000 });
  const { manager, state, evicted } = node({ bystander: 1 }, {}, { observeMemory });
  state.memory = 0;
  await manager.check();
  expect([manager.conditions, evicted]).toEqual([['MemoryPressure'], []]);
});
