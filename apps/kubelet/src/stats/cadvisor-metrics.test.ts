import { expect, test } from 'vitest';
import { cadvisorMetrics, type MeasuredNode } from './cadvisor-metrics.ts';
import { findMountSource } from './filesystem.ts';

const traffic = { bytes: 1, packets: 2, errors: 3, dropped: 4 };
const labels = { container: 'app', id: '/docker/c1', image: 'web:1', name: 'k8s_app', namespace: 'shop', pod: 'web' };
const filesystem = { device: 1, capacityBytes: 1000, availableBytes: 600, inodes: 50, inodesFree: 40 };
const node: MeasuredNode = {
  timeMs: 60_000,
  cores: 2,
  cpuSeconds: 99,
  bootedAtMs: 1_000,
  memory: { totalBytes: 900, usageBytes: 500, workingSetBytes: 400, rssBytes: 0, availableBytes: 500 },
  interfaces: [{ name: 'ens3', received: traffic, sent: traffic }],
  filesystems: new Map([['/dev/sda1', filesystem]]),
  containerDevice: '/dev/sda1',
  devices: new Map([['8:0', '/dev/sda']]),
  containers: [
    {
      labels,
      startedAtMs: 30_500,
      stats: {
        path: '/docker/c1',
        cpu: { total: 5e9, user: 3e9, system: 2e9, periods: 10, throttledPeriods: 4, throttled: 7e9 },
        memory: {
          usage: 100,
          workingSet: 70,
          max: 200,
          cache: 40,
          rss: 50,
          swap: 5,
          mappedFile: 6,
          kernel: 7,
          limitHits: 8,
          pageFaults: 9,
          majorPageFaults: 1,
        },
        processes: 2,
        threads: 3,
        oomKills: 1,
        io: new Map([['8:0', { readBytes: 1, writtenBytes: 2, reads: 3, writes: 4 }]]),
        pressure: [{ resource: 'cpu', some: 1.5, full: 0.5 }],
      },
      resources: { cpuShares: 102, cpuQuotaUs: 50_000, memoryBytes: 2048 },
      rootfsBytes: 33,
    },
  ],
  pods: [{ labels: { ...labels, container: 'POD' }, interfaces: [{ name: 'eth0', received: traffic, sent: traffic }] }],
};

test('containers have cAdvisor’s metrics and labels', async () => {
  await expect([...cadvisorMetrics(node)].join('')).toMatchFileSnapshot('testdata/cadvisor.txt');
});

test('the device of a path is the source of its mount', () => {
  const table = [
    '22 1 254:0 / / rw,relatime - ext4 /dev/vda rw',
    '30 22 0:25 / /run rw,nosuid shared:5 - tmpfs tmpfs rw,size=10%',
  ].join('\n');
  expect([findMountSource(table, '254:0'), findMountSource(table, '0:25'), findMountSource(table, '8:1')]).toEqual([
    '/dev/vda',
    'tmpfs',
    undefined,
  ]);
});
