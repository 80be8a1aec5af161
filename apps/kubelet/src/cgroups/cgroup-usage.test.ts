import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readRootCpuSeconds, readRootMemory, readCgroupUsage } from './cgroup-usage.ts';
import { readNodeMemory } from '../stats/node-usage.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'cgroups-'));
});
afterEach(() => rm(root, { recursive: true }));

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, name)), { recursive: true });
    await writeFile(join(root, name), `${content}\n`);
  }
}

test('in cgroup version 2, inactive files do not count as working set', async () => {
  await write({
    'proc/7/cgroup': '0::/docker/a',
    'sys/fs/cgroup/docker/a/cpu.stat': 'usage_usec 1500\nuser_usec 1000',
    'sys/fs/cgroup/docker/a/memory.current': '1000',
    'sys/fs/cgroup/docker/a/memory.stat': 'anon 500\ninactive_file 300\nactive_file 100',
  });
  expect(readCgroupUsage({ pid: 7 }, root)).toEqual({
    cpuNanoseconds: 1_500_000,
    memoryBytes: 1000,
    workingSetBytes: 700,
    rssBytes: 500,
  });
});

test('in cgroup version 1, inactive files do not count as working set', async () => {
  await write({
    'proc/7/cgroup': '4:memory:/docker/a\n2:cpu,cpuacct:/docker/a\n0::/',
    'sys/fs/cgroup/cpuacct/docker/a/cpuacct.usage': '1500000',
    'sys/fs/cgroup/memory/docker/a/memory.usage_in_bytes': '1000',
    'sys/fs/cgroup/memory/docker/a/memory.stat': 'inactive_file 200\ntotal_inactive_file 300\ntotal_rss 400',
  });
  expect(readCgroupUsage({ pid: 7 }, root)).toEqual({
    cpuNanoseconds: 1_500_000,
    memoryBytes: 1000,
    workingSetBytes: 700,
    rssBytes: 400,
  });
});

test('only the root cgroup of a container has a limit', async () => {
  expect(readRootMemory(root)).toBeUndefined();
  await write({ 'sys/fs/cgroup/memory/memory.limit_in_bytes': '9223372036854771712' });
  expect(readRootMemory(root)).toBeUndefined();
  await write({
    'sys/fs/cgroup/memory/memory.limit_in_bytes': '1000',
    'sys/fs/cgroup/memory/memory.usage_in_bytes': '600',
    'sys/fs/cgroup/memory/memory.stat': 'total_inactive_file 100',
  });
  expect(readRootMemory(root)).toEqual({ limitBytes: 1000, memoryBytes: 600, workingSetBytes: 500, rssBytes: 0 });
  await write({ 'sys/fs/cgroup/memory.max': 'max' });
  expect(readRootMemory(root)).toBeUndefined();
  await write({
    'sys/fs/cgroup/memory.max': '2000',
    'sys/fs/cgroup/memory.current': '700',
    'sys/fs/cgroup/memory.stat': 'anon 600\ninactive_file 0',
    'proc/meminfo': 'MemTotal: 1000 kB\nMemFree: 900 kB',
  });
  expect(readNodeMemory(root)).toEqual({
    totalBytes: 2000,
    usageBytes: 700,
    workingSetBytes: 700,
    rssBytes: 600,
    availableBytes: 1300,
  });
});

test('a process that has ended has no usage', async () => {
  expect(readCgroupUsage({ pid: 7 }, root)).toBeUndefined();
});

test('the CPU time of a node in a container is that of its cgroup', async () => {
  await write({ 'sys/fs/cgroup/cpu.stat': 'usage_usec 2500000\nuser_usec 2000000' });
  expect(readRootCpuSeconds(root)).toBeUndefined();
  await write({ 'sys/fs/cgroup/cgroup.type': 'domain' });
  expect(readRootCpuSeconds(root)).toBe(2.5);
});
