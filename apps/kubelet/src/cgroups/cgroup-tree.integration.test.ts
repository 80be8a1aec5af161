import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Pod, ResourceRequirements } from '@wherry/api';
import { recordCgroups, removeRecordedCgroups } from '@wherry/host';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { ObservedContainer } from '../pod/state/observed-pod.ts';
import { type CgroupDriver, parseCgroupRoot } from './cgroup-paths.ts';
import { CgroupTree } from './cgroup-tree.ts';

// A folder stands for a host with cgroup v2, and a script for its systemctl. test/network has tests with real cgroups.
let root: string;
let pods: Pod[];
let failures: string[];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'cgroups-'));
  [pods, failures] = [[], []];
  write('sys/fs/cgroup/cgroup.controllers', 'cpu memory pids');
  writeFileSync(join(root, 'systemctl'), `#!/bin/sh\necho "$*" >> "${root}/calls"\n`, { mode: 0o755 });
  vi.stubEnv('PATH', root);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

const read = (path: string): string => readFileSync(join(root, 'sys/fs/cgroup', path), 'utf8');
const calls = (): string[] => readFileSync(join(root, 'calls'), 'utf8').trim().split('\n');

async function openTree(driver: CgroupDriver, cgroupRoot = '/', swapPerMemory?: number): Promise<CgroupTree> {
  const tree = new CgroupTree({
    cgroupRoot: parseCgroupRoot(cgroupRoot),
    forPods: { cpuMilli: 2000, memoryBytes: 2 ** 30, pids: 30_000 },
    podPids: 500,
    swapPerMemory,
    log: { warn: (fields: object) => failures.push(JSON.stringify(fields)) },
    root,
    driver: () => driver,
    pods: () => pods,
    record: (paths) => recordCgroups(root, paths),
    failed: (message) => failures.push(message),
  });
  await tree.ensure();
  return tree;
}

function podOf(uid: string, resources: ResourceRequirements): Pod {
  return { metadata: { name: 'p', uid }, spec: { containers: [{ name: 'app', resources }] } };
}

/** Starts a pod, and waits until the weight of its class is set. Returns its parent cgroup. */
async function start(tree: CgroupTree, pod: Pod): Promise<string> {
  pods.push(pod);
  const parent = tree.parentOf(pod) ?? '';
  await tree.setPod(pod, parent, []);
  await tree.removePod(podOf('unknown', {}), []);
  return parent;
}

const limits = { cpu: '333m', memory: '64Mi' };

describe('with the driver cgroupfs', () => {
  test('pods are in their QoS classes, with weights in proportion to their requests', async () => {
    const tree = await openTree('cgroupfs', '/one');
    expect(await start(tree, podOf('a', { requests: { cpu: '600m' } }))).toBe('/one/kubepods/burstable/poda');
    await start(tree, podOf('b', { requests: { cpu: '333m' } }));
    expect(await start(tree, podOf('c', { requests: limits, limits }))).toBe('/one/kubepods/podc');
    expect(await start(tree, podOf('d', {}))).toBe('/one/kubepods/besteffort/podd');
    const valuesOf = (path: string): string[] =>
      ['cpu.weight', 'cpu.max', 'memory.max', 'pids.max'].map((file) => read(`one/kubepods/${path}/${file}`));
    expect(['', 'burstable', 'burstable/poda', 'burstable/podb', 'podc', 'besteffort'].map(valuesOf)).toEqual([
      ['79', 'max 100000', '1073741824', '30000'],
      ['37', 'max 100000', 'max', 'max'],
      ['24', 'max 100000', 'max', '500'],
      ['13', 'max 100000', 'max', '500'],
      ['13', '33300 100000', '67108864', '500'],
      ['1', 'max 100000', 'max', 'max'],
    ]);
    for (const path of ['', 'one', 'one/kubepods', 'one/kubepods/burstable'])
      expect(read(`${path}/cgroup.subtree_control`)).toBe('+cpu +memory +pids');
    expect(failures).toEqual([]);
  });

  test('a memory limit below the usage is not set, and leaves no memory available', async () => {
    write('sys/fs/cgroup/kubepods/memory.current', String(2 ** 31));
    write('sys/fs/cgroup/kubepods/memory.stat', 'inactive_file 0');
    const tree = await openTree('cgroupfs');
    expect(failures).toEqual([expect.stringContaining('(1073741824) below current usage (2147483648)')]);
    expect(tree.availableMemoryBytes()).toBe(0);
    write('sys/fs/cgroup/kubepods/memory.stat', `inactive_file ${2 ** 30 + 5}`);
    await tree.collect();
    expect([read('kubepods/memory.max'), tree.availableMemoryBytes()]).toEqual(['1073741824', 5]);
  });

  test('a tree that cannot be created is reported once, and pods get cgroups when it can', async () => {
    write('sys/fs/cgroup/kubepods', 'not a folder');
    const tree = await openTree('cgroupfs');
    await tree.collect();
    expect(failures).toEqual([expect.stringMatching(/^Pods run without cgroups of their own: /)]);
    expect(tree.parentOf(podOf('a', {}))).toBeUndefined();
    rmSync(join(root, 'sys/fs/cgroup/kubepods'));
    await tree.collect();
    expect(tree.parentOf(podOf('a', {}))).toBe('/kubepods/besteffort/poda');
  });

  test('the group kill is enabled for the cgroup of a container, and for no other', async () => {
    const tree = await openTree('cgroupfs');
    write('proc/7/cgroup', '0::/kubepods/poda/docker-c1.scope/init.scope\n');
    write('proc/8/cgroup', '0::/other\n');
    for (const path of ['kubepods/poda/docker-c1.scope', 'other']) write(`sys/fs/cgroup/${path}/memory.oom.group`, '0');
    await tree.adjustContainers(
      '',
      [7, 8, 9].map((pid) => ({ id: 'c1', pid }) as ObservedContainer),
    );
    expect([read('kubepods/poda/docker-c1.scope/memory.oom.group'), read('other/memory.oom.group')]).toEqual([
      '1',
      '0',
    ]);
    expect(failures).toEqual([]);
  });
});

describe('with the driver systemd', () => {
  test('the values are properties of slices, and a CPU limit is rounded up as runc does', async () => {
    const tree = await openTree('systemd', '/a-b');
    await start(tree, podOf('1-2', { requests: { cpu: '100m' }, limits }));
    expect(calls().toSorted()).toEqual([
      'set-property --runtime a_b-kubepods-besteffort.slice CPUWeight=1 CPUQuota= MemoryMax=infinity TasksMax=infinity',
      'set-property --runtime a_b-kubepods-burstable-pod1_2.slice CPUWeight=4 CPUQuota=34% MemoryMax=67108864 TasksMax=500',
      'set-property --runtime a_b-kubepods-burstable.slice CPUWeight=4 CPUQuota= MemoryMax=infinity TasksMax=infinity',
      'set-property --runtime a_b-kubepods.slice CPUWeight=79 CPUQuota= MemoryMax=1073741824 TasksMax=30000',
      'start a_b-kubepods-burstable.slice a_b-kubepods-besteffort.slice',
    ]);
    expect(readFileSync(join(root, 'run/systemd/system/a_b-.slice.d/wherry.conf'), 'utf8')).toContain(
      'DefaultDependencies=no',
    );
  });

  test('cgroup v1 gets CPU shares', async () => {
    rmSync(join(root, 'sys/fs/cgroup/cgroup.controllers'));
    await openTree('systemd');
    expect(calls().at(-1)).toContain('kubepods.slice CPUShares=2048 ');
  });

  test('slices of ended pods are removed with their settings, and slices with processes are never stopped', async () => {
    const tree = await openTree('systemd');
    const [slices, settings] = [join(root, 'sys/fs/cgroup/kubepods.slice'), join(root, 'run/systemd/system.control')];
    for (const uid of ['1_1', '2_2', '3_3']) {
      mkdirSync(join(slices, `kubepods-pod${uid}.slice`), { recursive: true });
      mkdirSync(join(settings, `kubepods-pod${uid}.slice.d`), { recursive: true });
    }
    mkdirSync(join(settings, 'user.slice.d'));
    write('sys/fs/cgroup/kubepods.slice/kubepods-pod3_3.slice/docker-c.scope/cgroup.procs', '7\n');
    pods.push(podOf('1-1', {}));
    await tree.collect();
    expect(readdirSync(slices)).toEqual(['kubepods-pod1_1.slice', 'kubepods-pod3_3.slice']);
    expect(await removeRecordedCgroups(root, root)).toEqual(['/kubepods.slice']);
    expect(calls().filter((call) => call.startsWith('stop'))).toEqual(['stop kubepods-pod2_2.slice']);

    rmSync(join(slices, 'kubepods-pod3_3.slice'), { recursive: true });
    expect(await removeRecordedCgroups(root, root)).toEqual([]);
    expect(calls().at(-1)).toBe('stop kubepods.slice');
    expect([readdirSync(settings), readdirSync(join(root, 'run/systemd/system'))]).toEqual([['user.slice.d'], []]);
    expect([existsSync(slices), existsSync(join(root, 'cgroups.json'))]).toEqual([false, false]);
  });
});

test.each(['one', '/a/../b', '/a.slice', '/-a', '//'])('the cgroup root %s is refused', (text) => {
  expect(() => parseCgroupRoot(text)).toThrow('cgroupRoot (--cgroup-root) must be a path such as /cluster1');
});

describe('limited swap', () => {
  const requests = { memory: '64Mi' };
  async function adjust(cgroup: string, pod: Pod, swapPerMemory: number | undefined): Promise<string> {
    const tree = await openTree('cgroupfs', '/', swapPerMemory);
    pods = [pod];
    write('proc/7/cgroup', `0::/${cgroup}\n`);
    write(`sys/fs/cgroup/${cgroup}/memory.swap.max`, 'max');
    await tree.adjustContainers('a', [{ id: 'c1', pid: 7, name: 'app' } as ObservedContainer]);
    return read(`${cgroup}/memory.swap.max`);
  }

  test.for([
    [{ requests }, 0.5, String(32 << 20)],
    [{ requests, limits: { memory: '1Gi' } }, 2, String(128 << 20)],
    [{ requests, limits: requests }, 0.5, '0'],
    [{}, 0.5, '0'],
    [{ requests }, 0, '0'],
    [{ requests }, undefined, 'max'],
  ] as const)('%j with %s bytes of swap for each byte of memory gives %s', async ([resources, ratio, limit]) => {
    expect(await adjust('c1', podOf('a', resources), ratio)).toBe(limit);
  });

  test('a critical pod gets none, and the limit of a scope is set through systemd', async () => {
    const pod = podOf('a', { requests });
    expect(await adjust('c1.scope/container', { ...pod, spec: { ...pod.spec, priority: 2e9 } }, 1)).toBe('0');
    await adjust('c1.scope', pod, 1);
    expect(calls()).toEqual([`set-property --runtime c1.scope MemorySwapMax=${64 << 20}`]);
  });
});
