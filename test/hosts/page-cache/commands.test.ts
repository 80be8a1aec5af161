// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { existsSync, globSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import { allIsWell, createDatabase, readDatabase } from '../../harness/hosts/database.ts';
import type { Host } from '../../harness/hosts/host.ts';
import type { Hosts } from '../../harness/hosts/hosts.ts';
import { buildTarball, changeTarball } from '../../harness/hosts/ssh-hosts.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';
import { cutPower, cutPowerDuring, removeHosts, startHostsOnLoopDisks } from '../../harness/hosts/power-cuts.ts';

let hosts: Hosts;
let host: Host;
let tarball: string;
let volume: string;
/** The ConfigMaps whose creation the apiserver has acknowledged. */
let notes: string[] = [];
let notesInBackup: string[];

const onDisk = (path: string): string => join(host.folder, path);
const backup = (): string => onDisk('backups/cluster.backup');
const verifyBackup = () => host.ok([host.installation.wherry, 'etcd', 'snapshot', 'status', backup()]);
const authorities = (): string[] => readFileSync(join(host.home, 'pki/ca.crt'), 'utf8').match(/MII[^-]+/g)!;

beforeAll(async () => {
  tarball = await buildTarball();
  hosts = await startHostsOnLoopDisks(1);
  host = hosts.all[0]!;
  host.installation = { wherry: onDisk('local/bin/wherry'), env: {} };
});
afterAll(() => removeHosts(hosts));

test('a power cut loses the files that were not flushed, in each folder of the host', async () => {
  const folders = [host.home, host.engine.folder, '/var/lib', '/etc', '/etc/systemd/system'];
  const file = (folder: string, name: string): string => host.virtual.pathOf(join(folder, name));
  for (const folder of folders) writeFileSync(file(folder, 'empty'), 'data');
  for (const folder of folders) writeFileSync(file(folder, 'flushed'), 'data', { flush: true });
  for (const folder of folders) writeFileSync(file(folder, 'missing'), 'data');
  await cutPower([host], 'missing files');
  for (const folder of folders) {
    expect(readFileSync(file(folder, 'flushed'), 'utf8')).toBe('data');
    expect(readFileSync(file(folder, 'empty'), 'utf8')).toBe('');
    expect(existsSync(file(folder, 'missing'))).toBe(false);
  }
});

test('the installation survives', async () => {
  await install(tarball);
  await cutPower([host], 'missing files');
  await host.wherryOk(['version', '--client']);
});

test('init can be repeated, and its cluster survives', async () => {
  const init = ['init', ...host.flags];
  await cutPowerDuring(host, init, () => existsSync(join(host.home, 'pki/ca.key')));
  await cutPowerDuring(host, init, /ok +apiserver/);
  await cutPowerDuring(host, init, /ok +kubelet/);
  await host.wherryOk(init);
  await cutPower([host], 'missing files');
  await expectWorkingHost();
});

test('upgrade can be repeated, and the new version survives', async () => {
  const dns = readFileSync(onDisk('local/lib/wherry/current/lib/cluster-dns.mjs'), 'utf8');
  await install(await changeTarball(tarball, { build: 'next', 'lib/cluster-dns.mjs': `${dns}\n// Changed.\n` }));
  await addNote('before-upgrade');
  await cutPowerDuring(host, ['upgrade'], /ok +apiserver/);
  await eventually(expectNotes);
  await host.wherryOk(['upgrade']);
  await cutPower([host], 'missing files');
  await expectWorkingHost();
  for (const daemon of ['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy']) {
    const pid = await host.systemd!.pidOf(host.unitOf(daemon));
    expect(readFileSync(`/proc/${pid}/cmdline`, 'utf8')).toContain('-next/');
  }
});

test('a backup survives, also a power cut during its replacement', async () => {
  await createVolume();
  await addNote('before-backup');
  notesInBackup = [...notes];
  mkdirSync(onDisk('backups'));
  const args = ['backup', '--volumes', backup()];
  await host.wherryOk(args);
  await cutPower([host], 'missing files');
  await verifyBackup();

  await eventually(expectNotes);
  const hasBegun = (path: string): boolean => (statSync(path, { throwIfNoEntry: false })?.size ?? 0) > 0;
  await cutPowerDuring(host, args, () => globSync(onDisk('backups/.*')).some(hasBegun));
  await verifyBackup();
  await expectWorkingHost();
  await host.wherryOk(args);
  expect(readdirSync(onDisk('backups'))).toEqual(['cluster.backup']);
});

test('a restore in place can be repeated, and its store survives', async () => {
  await addNote('after-backup');
  const args = ['restore', '--in-place', backup()];
  await cutPowerDuring(host, args, /The old store is kept/);
  await host.wherryOk(args);
  await cutPower([host], 'missing files');
  notes = [...notesInBackup];
  await expectWorkingHost();
});

test('a step of a CA rotation can be repeated, and its keys survive', async () => {
  const [old] = authorities();
  await addNote('before-rotation');
  const args = ['certs', 'rotate', '--until=sign'];
  const key = (): string => readFileSync(join(host.home, 'pki/ca.key'), 'utf8');
  const oldKey = key();
  await cutPowerDuring(host, args, () => key() !== oldKey);
  await host.wherryOk(args, { timeoutMs: 600_000 });
  const rotated = authorities();
  await cutPower([host], 'missing files');
  expect(authorities()).toEqual([rotated[0], old]);
  await eventually(expectNotes);
  expect(await readDatabase(host)).toBe('precious\n');
});

test('a restore on an empty host can be repeated, and its cluster and volume survive', async () => {
  const checksums = () => host.ok(['sha256sum', join(volume, 'large')]);
  const before = await checksums();
  await host.wherryOk(['reset', '--yes']);
  await host.ok(['rm', '-rf', volume]);
  const args = ['restore', backup(), ...host.flags.filter((flag) => !flag.startsWith('--node-name'))];
  await cutPowerDuring(host, args, () => existsSync(`${volume}.restoring/data/large`));
  await cutPowerDuring(host, args, /ok +keys/);
  await cutPowerDuring(host, args, /ok +apiserver/);
  await host.wherryOk(args);
  await cutPower([host], 'missing files');
  await loadPeerImage([host]);
  notes = [...notesInBackup];
  await expectWorkingHost();
  expect(await readDatabase(host)).toBe('precious\n');
  expect(await checksums()).toBe(before);
});

test('stopped daemons stay stopped', async () => {
  await host.wherryOk(['stop']);
  await cutPower([host], 'missing files');
  expect((await host.run(['systemctl', 'is-active', host.unitOf('apiserver')])).stdout).toBe('inactive\n');
});

test('a reset survives', async () => {
  await host.wherryOk(['reset', '--yes']);
  await cutPower([host], 'missing files');
  expect(globSync(['pki', '*.kubeconfig', 'state/apiserver'], { cwd: host.home })).toEqual([]);
});

function install(file: string): Promise<string> {
  return host.ok([join(checkoutRoot, 'deploy/install.sh'), `--prefix=${onDisk('local')}`, file]);
}

async function addNote(name: string): Promise<void> {
  await host.kubectl(['create', 'configmap', `note-${name}`]);
  notes.push(`note-${name}`);
}

async function expectNotes(): Promise<void> {
  expect((await host.kubectl(['get', 'configmaps'])).match(/note-\S+/g) ?? []).toEqual(notes.toSorted());
}

async function expectWorkingHost(): Promise<void> {
  await allIsWell([host]);
  await expectNotes();
}

/** The large file keeps a backup and a restore busy until the power is cut. */
async function createVolume(): Promise<void> {
  await loadPeerImage([host]);
  await host.kubectl(['taint', 'node', host.name, 'node-role.kubernetes.io/control-plane-']);
  await createDatabase(host, host);
  volume = await host.kubectl(['get', 'pv', '--output=jsonpath={.items[0].spec.hostPath.path}']);
  await host.ok(['sh', '-ec', `cd ${volume}; head -c 100M /dev/urandom > large; sync large file .`]);
}
