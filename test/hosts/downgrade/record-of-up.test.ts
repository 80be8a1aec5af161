import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { blockWith, readPage } from '../../harness/pages/markdown.ts';
import { down } from '../../harness/hosts/one-host.ts';
import { wherry } from '../../harness/programs.ts';
import { releasedVersion, startWithRetries } from '../../harness/released.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

// A cluster of `wherry up` goes from 0.3.0 to this version and back. Each test needs the earlier ones.

const timeoutMs = 400_000;
const released = releasedVersion();
const folder = mkdtempSync(join(tmpdir(), 'wherry-downgrade-'));
const directory = join(folder, 'scheduled');
const backup = join(folder, 'backup');

const older = (...args: string[]) => ok(released.wherry, args, { env: released.env, timeoutMs });
const newer = (...args: string[]) => ok(wherry, args, { timeoutMs });
const nextSnapshot = () =>
  eventually('a scheduled backup', () => globSync(`${directory}/*.backup`)[0] ?? false, timeoutMs);
const pidOf = (daemon: string) => Number.parseInt(readFileSync(`/run/wherry/${daemon}.pid`, 'utf8'), 10);
const flagsOf = (daemon: string) => readFileSync(`/proc/${pidOf(daemon)}/cmdline`, 'utf8');
const balancerReplicas = () =>
  newer('get', 'deployment/cloud-controller-manager', '--namespace=kube-system', '--output=jsonpath={.spec.replicas}');

beforeAll(async () => {
  await startWithRetries(() => ok(join(released.root, 'scripts/up'), ['--no-demo'], { env: released.env, timeoutMs }));
  await older('settings', 'set', 'backup.interval=1h', `backup.directory=${directory}`);
  await nextSnapshot();
});
afterAll(() => down());

test('before the upgrade, a new setting leaves the older supervisor its daemons', async () => {
  await newer('settings', 'set', 'kubelet.max-pods=77');
  const crashed = pidOf('scheduler');
  process.kill(crashed, 'SIGKILL');
  await eventually(() => expect(pidOf('scheduler')).not.toBe(crashed));
});

test('after the upgrade, the maintenance writes the snapshots to the same directory', async () => {
  await newer('upgrade');
  expect(await balancerReplicas()).toBe('0');
  expect(flagsOf('apiserver')).not.toContain('--backup');
  rmSync(await nextSnapshot());
  await older('etcd', 'snapshot', 'status', await nextSnapshot());
  expect(readFileSync(await nextSnapshot()).includes('config/pki/ca.key')).toBe(false);
  await newer('backup', backup);
});

test("the manual's commands let the older version take over", async () => {
  await ok('sh', ['-ec', blockWith(readPage('docs/versions.md'), 'mv /etc/wherry/host.json')]);
  await older('upgrade');
  expect(await balancerReplicas()).toBe('1');
  expect(flagsOf('apiserver')).toContain(`--backup-dir=${directory}`);
  expect(flagsOf('kubelet')).toContain('--max-pods=77');
});

test('the older version restores the new backup with its settings, when its long Leases have expired', async () => {
  await newer('down');
  await older('restore', backup).catch(async (error: Error) => {
    expect(error.message).toContain('ErrImageNeverPull');
    await older('rollout', 'status', 'deployment/cluster-dns', '--namespace=kube-system');
    await older('up', '--no-demo');
  });
  expect(flagsOf('kubelet')).toContain('--max-pods=77');
});

test('this version restores the new backup with its settings', async () => {
  await newer('down');
  await newer('restore', backup);
  expect(flagsOf('kubelet')).toContain('--max-pods=77');
});
