// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import { allIsWell, createDatabase, databaseContainers, readDatabase } from '../../harness/hosts/database.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinLines } from '../../harness/hosts/join-lines.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';

/** The only control plane has one disk for its state, and another for the store. The pod on the worker never restarts. */
const slow = { timeout: 900_000 };
let hosts: Hosts;
let first: Host, worker: Host, spare: Host;
let containers: string[];

const disk = (name: string): string => join(hosts.folder, name.replace('/', '-'));
const backups = (): string[] => globSync(join(disk('state'), 'backups/*.backup')).toSorted();

async function mount(...names: string[]): Promise<void> {
  for (const name of names) {
    await first.ok(['mkdir', '-p', disk(name), join(first.home, name)]);
    await first.ok(['mount', '--bind', disk(name), join(first.home, name)]);
  }
}

const boot = (...names: string[]) => first.reboot(() => mount(...names).then(() => first.startServices()));

async function expectNothingLost(controlPlane: Host): Promise<void> {
  await allIsWell([controlPlane, worker]);
  expect(await readDatabase(controlPlane)).toBe('precious\n');
  expect(await databaseContainers(worker)).toEqual(containers);
}

beforeAll(async () => {
  hosts = await startHosts(3);
  [first, worker, spare] = hosts.all as [Host, Host, Host];
  await mount('state', 'state/apiserver');
  const lines = joinLines(await first.wherryOk(['init', ...first.flags, '--upload-certs']));
  await worker.wherryOk([...lines.worker, ...worker.flags]);
  await loadPeerImage([worker]);
  await createDatabase(first, worker);
  containers = await databaseContainers(worker);
}, slow.timeout);
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

test('a new cluster makes backups by itself, and deletes the old ones', slow, async () => {
  await first.maintainOften();
  const old = await eventually('the first backup', async () => backups()[0] ?? false, 240_000);
  await first.wherryOk(['settings', 'set', 'backup.interval=1m', 'backup.retention=1']);
  await eventually('the next backup', async () => !backups().includes(old), 240_000);
  expect(readFileSync(backups()[0]!).includes('statefulsets.apps/default/db')).toBe(true);
});

test('a control plane that boots without a disk starts no cluster, and loses nothing', slow, async () => {
  await boot('state');
  const before = backups();
  const hasRefused = async () => (await first.logOf('apiserver')).includes('has had a store');
  await eventually('the apiserver refuses to start', hasRefused, 240_000);
  expect(readdirSync(join(disk('state'), 'apiserver'))).toEqual([]);
  await boot();
  for (const command of [['restart'], ['status'], ['upgrade'], ['recover', '--yes'], ['init', ...first.flags]])
    expect(await first.wherryFails(command)).toMatch(/has had a store[^]*mount its disk/);
  expect(backups()).toEqual(before);
  await mount('state', 'state/apiserver');
  await first.wherryOk(['restart', '--timeout=4m']);
  await expectNothingLost(first);
  await boot('state', 'state/apiserver');
  await expectNothingLost(first);
});

test('with the apiserver down, a backup is made and restored on the mounted disk', slow, async () => {
  const file = join(hosts.folder, 'stopped.backup');
  await first.wherryOk(['stop', 'apiserver']);
  expect(await first.wherryFails(['status'])).toContain('wherry restart');
  expect(await worker.wherryFails(['upgrade'])).toContain('"wherry status" on a control plane');
  await first.wherryOk(['backup', file]);
  expect(await first.wherryOk(['restore', '--in-place', file])).toContain('The old store is kept at');
  expect(readdirSync(disk('state/apiserver'))).toContain('db');
  await expectNothingLost(first);
});

test('a scheduled backup fills a new disk', slow, async () => {
  await boot();
  await first.wherryOk(['restore', '--in-place', backups().at(-1)!]);
  await expectNothingLost(first);
});

test('a scheduled backup replaces the lost host', slow, async () => {
  await first.powerOff();
  const printed = await spare.wherryOk(['restore', backups().at(-1)!, ...spare.flags.slice(1)]);
  await worker.wherryOk(['join', /wherry join (\S+)/.exec(printed)![1]!]);
  await expectNothingLost(spare);
  expect(await spare.wherryOk(['settings'])).toContain('backup.keys=true');
});

test('no error keeps repeating in the journals', () => expectQuietJournals([spare, worker]));
