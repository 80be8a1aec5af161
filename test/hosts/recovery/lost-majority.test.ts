// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import { allIsWell, createDatabase, databaseContainers, readDatabase } from '../../harness/hosts/database.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinHost } from '../../harness/hosts/join-lines.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';

/** The steps of docs/recovery.md on three control planes and a worker, whose pod never restarts. */
const slow = 1_200_000;
let hosts: Hosts;
let first: Host, second: Host, survivor: Host, worker: Host;
let spares: Host[];
let containers: string[];

async function expectThreeMembers(): Promise<void> {
  await allIsWell([survivor, worker]);
  const members = await survivor.wherryOk(['etcd', 'member', 'list']);
  expect(members.match(/host\d/g)?.toSorted()).toEqual(['host3', 'host5', 'host6']);
  expect(await readDatabase(spares[1]!)).toBe('precious\n');
  expect(await databaseContainers(worker)).toEqual(containers);
}

beforeAll(async () => {
  hosts = await startHosts(6);
  [first, second, survivor, worker, ...spares] = hosts.all as [Host, Host, Host, Host, ...Host[]];
  await first.wherryOk(['init', ...first.flags]);
  for (const host of [second, survivor]) await joinHost(first, host, 'control-plane');
  await joinHost(first, worker, 'worker');
  await loadPeerImage([worker]);
  await createDatabase(first, worker);
  containers = await databaseContainers(worker);
}, slow);
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

test('recover refuses while a majority answers', async () => {
  await first.powerOff();
  expect(await survivor.wherryFails(['recover', '--yes'])).toContain('needs no recovery');
  await eventually('the last write', () => survivor.kubectl(['create', 'configmap', 'newest']));
  await second.powerOff();
});

test.each([
  ['status', 1, /no majority.*host[12], host[12][^]*wherry backup[^]*wherry recover/],
  ['upgrade', 1, /no majority/],
  ['token list', 1, /wherry status/],
  ['token create', 1, /wherry status/],
  ['certs upload', 1, /wherry status/],
  ['etcd compact', 1, /wherry status/],
  ['etcd member list', 0, /host3/],
  ['settings', 0, /ClusterConfiguration/],
  ['settings set kubelet.max-pods=100', 0, /Restarted kubelet/],
  ['recover', 1, /use --yes if the other control planes are gone/],
])('without a majority, "wherry %s" works or says what to do', async (line, code, message) => {
  const result = await survivor.wherry(line.split(' '));
  expect([result.code, result.stdout + result.stderr]).toEqual([code, expect.stringMatching(message)]);
});

test('the survivor becomes a cluster with its newest data, and two new control planes join', {
  timeout: slow,
}, async () => {
  await survivor.wherryOk(['backup', join(hosts.folder, 'last.backup')]);
  const printed = await survivor.wherryOk(['recover', '--yes']);
  expect(existsSync(join(/The old store is kept at (.*)/.exec(printed)![1]!, 'log'))).toBe(true);
  expect(await survivor.kubectl(['get', 'configmaps'])).toContain('newest');
  await survivor.kubectl(/kubectl (.*)/.exec(printed)![1]!.split(' '));
  for (const host of spares) await joinHost(survivor, host, 'control-plane');
  await expectThreeMembers();
});

test('the lost control planes are stopped when they return, although they would be a majority', {
  timeout: slow,
}, async () => {
  for (const host of [first, second]) await host.reboot();
  for (const host of [first, second]) {
    const log = async () => (await host.logOf('apiserver')).includes('was removed from the cluster');
    await eventually('the apiserver is rejected', log, 240_000);
  }
  await second.powerOff();
  await first.wherryOk(['stop']);
  expect(await first.wherryFails(['recover', '--yes'])).toContain(`recover --from=${survivor.address}`);
  // Their kubelets may have registered again.
  await survivor.kubectl(['delete', 'node', '--ignore-not-found', first.name, second.name]);
  await expectThreeMembers();
});

test('a reset without a majority leaves a backup', async () => {
  const [, file] = /A backup is kept at (\S+)\./.exec(await first.wherryOk(['reset', '--yes']))!;
  expect(readFileSync(file!).includes('statefulsets.apps/default/db')).toBe(true);
  expect(existsSync(join(first.home, 'pki'))).toBe(false);
});

test('three control planes go back to a backup in place', { timeout: slow }, async () => {
  const file = join(hosts.folder, 'three.backup');
  await survivor.wherryOk(['backup', file]);
  await survivor.kubectl(['delete', 'configmap', 'newest']);
  expect(await survivor.wherryFails(['restore', '--in-place', file])).toContain('wherry stop apiserver');
  for (const host of spares) await host.wherryOk(['stop', 'apiserver', 'controller-manager', 'scheduler']);
  const [, flag] = /wherry recover (\S+)/.exec(await survivor.wherryOk(['restore', '--in-place', file]))!;
  for (const host of spares) expect(await host.wherryOk(['recover', flag!])).toContain('The old store is kept');
  expect(await spares[0]!.kubectl(['get', 'configmaps'])).toContain('newest');
  await expectThreeMembers();
});

test('the control plane that created the store does not start empty, and gets the data from another', {
  timeout: slow,
}, async () => {
  await survivor.wherryOk(['stop']);
  await survivor.ok(['rm', '-r', join(survivor.home, 'state/apiserver')]);
  expect(await survivor.wherryFails(['restart'])).toContain('wherry recover --from=ADDRESS');
  await survivor.wherryOk(['recover', `--from=${spares[0]!.address}`]);
  await expectThreeMembers();
});

test('no error keeps repeating in the journals', () => expectQuietJournals([survivor, worker, ...spares]));
