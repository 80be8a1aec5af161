import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { cpuSeconds } from '../../harness/usage.ts';
import { pidOf } from '../e2e/daemons.ts';
import { kubectl, ok, up } from '../../harness/run.ts';
import { installPrometheus, scrapedTargets } from '../../harness/hosts/prometheus.ts';

const pods = 50;
/** These limits detect a regression, also on a busy machine. */
const maxMegabytes = 125;
const maxPercent = 3;
/** Three scrapes. */
const measuredMs = 45_000;
/** The measurement is repeated, because the start of the pods costs more, and its memory is free again later. */
const measurements = 5;

beforeAll(async () => {
  // Node would load the certificates of this host, which take a megabyte in each daemon.
  delete process.env['NODE_EXTRA_CA_CERTS'];
  await up();
  await installPrometheus();
  const command = ['--image=wherry/demo:1', `--replicas=${pods}`, '--', 'sleep', '3600'];
  await ok(kubectl, ['create', 'deployment', 'idle', ...command]);
  await ok(kubectl, ['rollout', 'status', 'deployment/idle', '--timeout=280s'], { timeoutMs: 290_000 });
  await scrapedTargets();
});

async function measure(pid: number): Promise<{ megabytes: number; percent: number }> {
  const before = await cpuSeconds(pid);
  const startedMs = performance.now();
  await sleep(measuredMs);
  const percent = (100 * ((await cpuSeconds(pid)) - before)) / ((performance.now() - startedMs) / 1_000);
  const kibibytes = Number(/^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
  const megabytes = (kibibytes * 1_024) / 1e6;
  process.stdout.write(`kubelet: ${megabytes.toFixed(1)} MB, ${percent.toFixed(2)} % of a core\n`);
  return { megabytes, percent };
}

test(`the kubelet needs less than ${maxMegabytes} MB and ${maxPercent} % of a core with ${pods} idle pods while it is scraped`, async () => {
  const pid = pidOf('kubelet')!;
  let last = await measure(pid);
  for (let count = 1; count < measurements && (last.megabytes >= maxMegabytes || last.percent >= maxPercent); count++)
    last = await measure(pid);
  expect(last.megabytes).toBeLessThan(maxMegabytes);
  expect(last.percent).toBeLessThan(maxPercent);
});
