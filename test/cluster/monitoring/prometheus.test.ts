import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { kubectl, checkoutRoot, wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { dashboardSeries } from './dashboard-series.ts';
import { type ContainerSample, cpuSecondsAt, sampleContainer } from './docker-stats.ts';
import { panelTitles, panelValues } from './wherry-dashboard.ts';
import {
  evaluatedRules,
  installPrometheus,
  query,
  scrapedTargets,
  scrapedValues,
} from '../../harness/hosts/prometheus.ts';

/** Labels by which the dashboards "Compute Resources" select a pod. */
const busy = 'job="kubelet", metrics_path="/metrics/cadvisor", namespace="default", pod="busy"';
/** One minute. */
const scrapeCount = 5;

beforeAll(async () => {
  await ok(kubectl, ['apply', '-f', `${checkoutRoot}test/cluster/monitoring/busy-pod.yaml`]);
  await installPrometheus();
  await ok(kubectl, ['wait', 'pod/busy', '--for=condition=Ready', '--timeout=60s']);
});
afterAll(() => ok(kubectl, ['delete', '-f', `${checkoutRoot}test/cluster/monitoring/busy-pod.yaml`, '--wait=false']));

test('Prometheus finds all daemons, and may read their metrics', async () => {
  const failed = async (): Promise<string[]> =>
    (await scrapedTargets())
      .filter(({ health }) => health !== 'up')
      .map(({ scrapeUrl, lastError }) => `${scrapeUrl}: ${lastError}`);
  await eventually(async () => expect(await failed()).toEqual([]), 180_000);
  const jobs = new Set((await scrapedTargets()).map(({ labels }) => labels.job));
  for (const job of Object.keys(dashboardSeries)) expect(jobs).toContain(job);
});

test.each(Object.entries(dashboardSeries))('the job %s has the series that dashboards read', async (job, names) => {
  const missing = async (): Promise<string[]> => {
    const found = await query(`count by (__name__) ({job="${job}"})`);
    const known = new Set(found.map(({ labels }) => labels['__name__']));
    return names.filter((name) => !known.has(name));
  };
  await eventually(async () => expect(await missing()).toEqual([]), 180_000);
});

/** Reads Docker's counters until Prometheus has scraped the container several times meanwhile. */
async function measureBoth(
  series: string,
): Promise<{ samples: ContainerSample[]; scrapes: { timeMs: number; value: number }[] }> {
  const id = (await ok('docker', ['ps', '-q', '--filter', 'name=worker_busy'])).trim();
  const samples = [await sampleContainer(id)];
  const deadlineMs = Date.now() + 180_000;
  while (Date.now() < deadlineMs) {
    await sleep(1_000);
    const scrapes = (await scrapedValues(`${series}[5m]`)).filter(({ timeMs }) => timeMs > samples[0]!.timeMs);
    samples.push(await sampleContainer(id));
    if (scrapes.length >= scrapeCount) return { samples, scrapes };
  }
  throw new Error(`Prometheus does not scrape ${series}`);
}

test('the usage of CPU and memory is that of docker stats in the same minute, within 5 %', async () => {
  const { samples, scrapes } = await measureBoth(`container_cpu_usage_seconds_total{${busy}, container="worker"}`);
  const [first, last] = [scrapes[0]!, scrapes.at(-1)!];
  const seconds = (last.timeMs - first.timeMs) / 1000;
  const cpu = {
    prometheus: (last.value - first.value) / seconds,
    docker: (cpuSecondsAt(samples, last.timeMs) - cpuSecondsAt(samples, first.timeMs)) / seconds,
  };
  const [memory] = await query(`avg_over_time(container_memory_working_set_bytes{${busy}, container="worker"}[1m])`);
  const memoryBytes = samples.reduce((sum, sample) => sum + sample.memoryBytes, 0) / samples.length;
  process.stdout.write(
    `CPU ${(cpu.prometheus * 100).toFixed(2)} %, Docker ${(cpu.docker * 100).toFixed(2)} %; ` +
      `memory ${(memory!.value / 1e6).toFixed(1)} MB, Docker ${(memoryBytes / 1e6).toFixed(1)} MB\n`,
  );
  expect(Math.abs(cpu.prometheus / cpu.docker - 1)).toBeLessThan(0.05);
  expect(Math.abs(memory!.value / memoryBytes - 1)).toBeLessThan(0.05);
});

test.each([
  ['CPU usage', 'container', 'rate(container_cpu_usage_seconds_total{$, image!=""}[2m])'],
  ['throttled periods', 'container', 'increase(container_cpu_cfs_throttled_periods_total{$, container!=""}[2m])'],
  ['memory', 'container', 'container_memory_working_set_bytes{$, container!="", image!=""}'],
  ['resident memory', 'container', 'container_memory_rss{$, container!="", container!="POD"}'],
  ['received bytes', 'pod', 'container_network_receive_bytes_total{$}'],
  ['sent packets', 'pod', 'container_network_transmit_packets_total{$}'],
])('a dashboard shows the %s of each %s', async (_, label, expression) => {
  const shown = async (): Promise<(string | undefined)[]> => {
    const found = await query(`sum by (${label}) (${expression.replace('$', busy)}) > 0`);
    return found.map(({ labels }) => labels[label]);
  };
  await eventually(async () => expect(await shown()).toEqual([label === 'pod' ? 'busy' : 'worker']), 180_000);
});

/** The lowest and the highest value of each panel of Wherry's dashboard, in a healthy cluster with one host. */
const healthyRanges: Readonly<Record<string, readonly [min: number, max: number]>> = {
  'Daemons up': [1, 1],
  'Daemons down': [0, 0],
  'Restarts in 24 hours': [0, 0],
  'Store members with a leader': [1, 1],
  'Store members down': [0, 0],
  'Store usage': [1e-6, 0.1],
  'Next certificate expires in': [30, 366],
  'Hosts whose backup fails': [0, 0],
  'Fullest volumes': [1e-6, 1],
  'API requests by status code': [0, 1000],
  'Disk syncs of the store, 99th percentile': [1e-6, 10],
  'CPU cores': [1e-6, 2],
  Memory: [1e7, 2e9],
  'Event loop utilization': [1e-6, 0.9],
};
const backupPanel = 'Age of the last backup';

test.each(panelTitles.filter((title) => title !== backupPanel))('the panel "%s" has healthy values', async (title) => {
  const [min, max] = healthyRanges[title]!;
  await eventually(async () => {
    const values = await panelValues(title);
    expect(Math.min(...values)).toBeGreaterThanOrEqual(min);
    expect(Math.max(...values)).toBeLessThanOrEqual(max);
  });
});

test('the dashboard shows the age of a backup only when there is one', async () => {
  await expect(panelValues(backupPanel)).rejects.toThrow('no data');
  const startMs = Date.now();
  await ok(wherry, ['settings', 'set', 'backup.interval=24h']);
  await ok(wherry, ['backup', '--scheduled']);
  const [ageSeconds] = await eventually('the backup is scraped', () => panelValues(backupPanel));
  expect(ageSeconds).toBeGreaterThan(0);
  expect(ageSeconds).toBeLessThan((Date.now() - startMs) / 1000);
});

test('the rules are valid, and the only alert is about the pod that needs more CPU than its limit', async () => {
  const rules = await evaluatedRules();
  expect(rules.filter(({ health }) => health !== 'ok')).toEqual([]);
  const active = async (): Promise<string[]> => {
    const alerts = (await evaluatedRules()).filter(({ type, state }) => type === 'alerting' && state !== 'inactive');
    return alerts.map(({ name }) => name).filter((name) => name !== 'CPUThrottlingHigh');
  };
  // Most alerts are pending for minutes before they fire.
  await eventually(async () => expect(await active()).toEqual(['ContainerThrottled']), 180_000);
});
