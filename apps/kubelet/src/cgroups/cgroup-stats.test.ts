import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readCgroupStats } from './cgroup-stats.ts';
import { parseInterfaces } from '../stats/network-stats.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'cgroups-'));
});
afterEach(() => rm(root, { recursive: true }));

async function write(dir: string, files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, dir, name)), { recursive: true });
    await writeFile(join(root, dir, name), `${content}\n`);
  }
}

const expected = {
  path: '/docker/a',
  cpu: { total: 5e9, user: 3e9, system: 2e9, periods: 10, throttledPeriods: 4, throttled: 7000 },
  memory: {
    usage: 1000,
    workingSet: 700,
    max: 2000,
    cache: 400,
    rss: 500,
    swap: 50,
    mappedFile: 60,
    kernel: 70,
    limitHits: 8,
    pageFaults: 90,
    majorPageFaults: 9,
  },
  processes: 2,
  threads: 3,
  oomKills: 1,
  io: new Map([['8:0', { readBytes: 1, writtenBytes: 2, reads: 3, writes: 4 }]]),
};

test('the files of cgroup version 2 are read', async () => {
  await write('proc/7', { cgroup: '0::/docker/a' });
  const psi =
    'some avg10=0.00 avg60=0.00 avg300=0.00 total=2500000\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=500000';
  await write('sys/fs/cgroup/docker/a', {
    'cpu.stat':
      'usage_usec 5000000\nuser_usec 3000000\nsystem_usec 2000000\nnr_periods 10\nnr_throttled 4\nthrottled_usec 7',
    'memory.current': '1000',
    'memory.peak': '2000',
    'memory.swap.current': '50',
    'memory.stat': 'anon 500\nfile 400\nkernel 70\nfile_mapped 60\ninactive_file 300\npgfault 90\npgmajfault 9',
    'memory.events': 'low 0\nhigh 0\nmax 8\noom 1\noom_kill 1',
    'cgroup.procs': '7\n8',
    'pids.current': '3',
    'io.stat': '8:0 rbytes=1 wbytes=2 rios=3 wios=4 dbytes=0 dios=0',
    'memory.pressure': psi,
  });
  expect(readCgroupStats({ pid: 7 }, root)).toEqual({
    ...expected,
    pressure: [{ resource: 'memory', some: 2.5, full: 0.5 }],
  });
});

test('the files of cgroup version 1 are read', async () => {
  const controllers = ['memory', 'cpu', 'cpuacct', 'pids', 'blkio'];
  await write('proc/7', { cgroup: controllers.map((name, index) => `${index}:${name}:/docker/a`).join('\n') });
  await write('sys/fs/cgroup', {
    'cpuacct/docker/a/cpuacct.usage': '5000000000',
    'cpuacct/docker/a/cpuacct.stat': 'user 300\nsystem 200',
    'cpu/docker/a/cpu.stat': 'nr_periods 10\nnr_throttled 4\nthrottled_time 7000',
    'memory/docker/a/memory.usage_in_bytes': '1000',
    'memory/docker/a/memory.max_usage_in_bytes': '2000',
    'memory/docker/a/memory.kmem.usage_in_bytes': '70',
    'memory/docker/a/memory.failcnt': '8',
    'memory/docker/a/memory.oom_control': 'oom_kill_disable 0\nunder_oom 0\noom_kill 1',
    'memory/docker/a/memory.stat':
      'cache 1\ntotal_cache 400\ntotal_rss 500\ntotal_swap 50\ntotal_mapped_file 60\ntotal_inactive_file 300\ntotal_pgfault 90\ntotal_pgmajfault 9',
    'memory/docker/a/cgroup.procs': '7\n8',
    'pids/docker/a/pids.current': '3',
    'blkio/docker/a/blkio.throttle.io_service_bytes_recursive': '8:0 Read 1\n8:0 Write 2\n8:0 Total 3\nTotal 3',
    'blkio/docker/a/blkio.throttle.io_serviced_recursive': '8:0 Read 3\n8:0 Write 4\n8:0 Total 7\nTotal 7',
  });
  expect(readCgroupStats({ pid: 7 }, root)).toEqual({ ...expected, pressure: [] });
});

test.each([
  {
    version: 1,
    cpu: 'cpuacct/a/cpuacct.usage',
    usage: 'memory/a/memory.usage_in_bytes',
    threads: 'pids/a/pids.current',
  },
  { version: 2, cpu: 'a/cpu.stat', usage: 'a/memory.current', threads: 'a/pids.current' },
])('without CPU usage, only values that the kernel changes are read again (version $version)', async (files) => {
  const container = { pid: 7 };
  const cpu = (time: number): string => (files.version === 1 ? `${time}000` : `usage_usec ${time}`);
  const cgroup = files.version === 1 ? '1:memory,cpuacct,pids:/a' : '0::/a';
  await write('proc/7', { cgroup });
  await write('sys/fs/cgroup', { [files.cpu]: cpu(5), [files.usage]: '1000', [files.threads]: '3' });
  expect(readCgroupStats(container, root)).toMatchObject({ memory: { usage: 1000 }, threads: 3 });
  await write('sys/fs/cgroup', { [files.usage]: '900', [files.threads]: '4' });
  expect(readCgroupStats(container, root)).toMatchObject({ memory: { usage: 900 }, threads: 3 });
  await write('sys/fs/cgroup', { [files.cpu]: cpu(6) });
  expect(readCgroupStats(container, root)).toMatchObject({ memory: { usage: 900 }, threads: 4 });
});

test('a process that has ended has no statistics', () => {
  expect(readCgroupStats({ pid: 7 }, root)).toBeUndefined();
});

test('the traffic of all interfaces but the loopback is read', () => {
  const text = [
    'Inter-|   Receive                                                |  Transmit',
    ' face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed',
    '    lo:       9       9    9    9    0     0          0         0        9       9    9    9    0     0       0          0',
    '  eth0:       1       2    3    4    0     0          0         0        5       6    7    8    0     0       0          0',
  ].join('\n');
  expect(parseInterfaces(text)).toEqual([
    {
      name: 'eth0',
      received: { bytes: 1, packets: 2, errors: 3, dropped: 4 },
      sent: { bytes: 5, packets: 6, errors: 7, dropped: 8 },
    },
  ]);
});
