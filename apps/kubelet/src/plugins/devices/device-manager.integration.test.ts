import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Pod } from '@wherry/api';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { damageCases, damages } from '@wherry/harness/file-damage';
import { emptyResponse } from '../../testing/devices.ts';
import { DeviceManager, type DeviceUse } from './device-manager.ts';
import { type DevicePlugin, DevicesPendingError } from './device-plugin.ts';

const gpu = 'example.com/gpu';
const graceMs = 5 * 60_000;
const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
let file: string;
let uses: Map<string, DeviceUse>;
let activePods: Pod[];

beforeEach(async () => {
  file = join(await mkdtemp(join(tmpdir(), 'devices-')), 'allocations.json');
  uses = new Map();
  activePods = [];
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
});

afterEach(async () => {
  vi.useRealTimers();
  await rm(join(file, '..'), { recursive: true });
});

function open(bootId = 'first', signal = new AbortController().signal): Promise<DeviceManager> {
  const useOf = (uid: string): DeviceUse => uses.get(uid) ?? 'active';
  return DeviceManager.open({ file, bootId, log, signal, useOf, activePods: () => activePods, changed: vi.fn() });
}

/** Adds a plugin whose devices are the letters of `ids`. Returns a function that ends it. */
async function addPlugin(manager: DeviceManager, ids: string, changes: Partial<DevicePlugin> = {}) {
  const gone = new AbortController();
  const plugin: DevicePlugin = {
    needsPreStart: false,
    async watch(listed, signal) {
      listed(new Map(ids.split('').map((id) => [id, true])));
      await once(signal, 'abort');
    },
    prefer: () => Promise.resolve([]),
    allocate: (chosen) => Promise.resolve({ ...emptyResponse, envs: { IDS: chosen.join('') } }),
    preStart: () => Promise.resolve(),
    ...changes,
  };
  await manager.add(gpu, plugin, gone.signal);
  return async () => {
    gone.abort();
    await vi.advanceTimersByTimeAsync(0);
  };
}

function podOf(uid: string, count = 1): Pod {
  const containers = [{ name: 'app', resources: { limits: { [gpu]: String(count) } } }];
  return { metadata: { name: uid, uid }, spec: { containers } };
}

/** Allocates and prepares the devices of a pod, and returns their ids. */
async function start(manager: DeviceManager, uid: string, count = 1): Promise<string | undefined> {
  const pod = podOf(uid, count);
  await manager.allocate(pod);
  return (await manager.prepare(pod, pod.spec.containers[0]!))[0]?.envs['IDS'];
}

async function countsOf(manager: DeviceManager, stored = '2'): Promise<(string | undefined)[]> {
  const { capacity, allocatable } = await manager.counts({ [gpu]: stored });
  return [capacity[gpu], allocatable[gpu]];
}

test('pods that arrive together get different devices, and those of an ended pod are free', async () => {
  const manager = await open();
  await addPlugin(manager, 'abc');
  expect(await Promise.all([start(manager, 'p1'), start(manager, 'p2', 2), start(manager, 'p1')])).toEqual([
    'a',
    'bc',
    'a',
  ]);
  await expect(start(manager, 'p3')).rejects.toThrow('Requested: 1, Available: 0');
  uses.set('p2', 'ended');
  expect(await start(manager, 'p3')).toBe('b');
});

test('after a restart of the kubelet, a container starts without the plugin, and a new pod waits for it', async () => {
  const before = await open();
  await addPlugin(before, 'ab');
  await start(before, 'old');
  const manager = await open();
  expect(await countsOf(manager)).toEqual(['0', '0']);
  expect(await start(manager, 'old')).toBe('a');
  await expect(start(manager, 'new')).rejects.toThrow(DevicesPendingError);
  await addPlugin(manager, 'ab');
  expect(await start(manager, 'new')).toBe('b');
});

test('a new pod waits only five minutes for a plugin that does not register again', async () => {
  await addPlugin(await open(), 'a');
  const manager = await open();
  await vi.advanceTimersByTimeAsync(graceMs);
  await expect(start(manager, 'new')).rejects.toThrow('no healthy devices present');
});

test('a container whose plugin needs PreStartContainer does not start without it', async () => {
  const before = await open();
  await addPlugin(before, 'a', { needsPreStart: true });
  await start(before, 'old');
  await expect(start(await open(), 'old')).rejects.toThrow(`waiting for the device plugin of ${gpu}`);
});

test('after a reboot, the plugin allocates the same devices again, unless they are gone', async () => {
  const before = await open();
  await addPlugin(before, 'ab');
  await Promise.all([start(before, 'p1'), start(before, 'p2')]);
  const manager = await open('second');
  await vi.advanceTimersByTimeAsync(graceMs);
  await expect(start(manager, 'p2')).rejects.toThrow(DevicesPendingError);
  const allocate = (ids: readonly string[]) =>
    Promise.resolve({ ...emptyResponse, envs: { IDS: `new ${ids.join()}` } });
  await addPlugin(manager, 'cb', { allocate });
  expect(await start(manager, 'p2')).toBe('new b');
  await expect(start(manager, 'p1')).rejects.toThrow('previously allocated devices are no longer healthy');
});

test('the capacity stays for five minutes after the plugin has gone, and the resource until it is unused', async () => {
  const manager = await open();
  await (await addPlugin(manager, 'ab'))();
  await vi.advanceTimersByTimeAsync(graceMs - 1);
  expect(await countsOf(manager, '0')).toEqual(['2', '0']);
  await vi.advanceTimersByTimeAsync(1);
  expect(await countsOf(manager, '2')).toEqual(['0', '0']);
  activePods = [podOf('waiting')];
  expect(await countsOf(manager, '0')).toEqual(['0', '0']);
  activePods = [];
  expect(await countsOf(manager, '0')).toEqual([undefined, undefined]);
  expect((await open()).provides(gpu)).toBe(false);
});

test('the end of a plugin does not affect the one that has replaced it', async () => {
  const manager = await open();
  const endFirst = await addPlugin(manager, 'a');
  await addPlugin(manager, 'abc');
  await endFirst();
  await vi.advanceTimersByTimeAsync(graceMs);
  expect(await countsOf(manager)).toEqual(['3', '3']);
});

test('a pod gets no device that is not on disk', async () => {
  const manager = await open();
  await addPlugin(manager, 'a');
  await rm(file);
  await mkdir(file);
  await expect(start(manager, 'p1')).rejects.toThrow(DevicesPendingError);
  await rm(file, { recursive: true });
  expect(await start(manager, 'p2')).toBe('a');
});

test('a call that fails because the kubelet stops does not reject the pod', async () => {
  const stop = new AbortController();
  const manager = await open('first', stop.signal);
  const allocate = () => {
    stop.abort();
    return Promise.reject(new Error('cancelled'));
  };
  await addPlugin(manager, 'a', { allocate });
  await expect(start(manager, 'p1')).rejects.toThrow(DevicesPendingError);
});

test.each(['{"version":1,', 'null', '{"version":2}', '{"version":1,"resources":[],"pods":{"p":[{}]}}'])(
  'the file %s gives a warning, and the kubelet starts',
  async (text) => {
    log.warn.mockClear();
    await writeFile(file, text);
    const manager = await open();
    expect(log.warn).toHaveBeenCalledWith(expect.anything(), 'device allocations not read');
    await addPlugin(manager, 'a');
    expect(await start(manager, 'p')).toBe('a');
  },
);

test.each(damageCases(['label', 'status']))(
  'a device in the %s of a container stays with it if the file is %s',
  async (source, damage) => {
    const before = await open();
    await addPlugin(before, 'ab');
    expect(await start(before, 'old')).toBe('a');
    const pod = podOf('old');
    const deviceIds = source === 'label' ? before.recordOf(pod, pod.spec.containers[0]!) : undefined;
    const containerStatuses = [{ name: 'app', image: '', imageID: '', ready: true, restartCount: 0 }];
    const status = source === 'status' ? before.withHealth(pod, { containerStatuses }) : undefined;
    damages[damage](file);

    const manager = await open();
    manager.recover('old', [{ name: 'app', state: 'running', deviceIds }], status);

    expect(manager.provides(gpu)).toBe(true);
    await addPlugin(manager, 'ab');
    expect([await start(manager, 'new'), await start(manager, 'old')]).toEqual(['b', 'a']);
  },
);
