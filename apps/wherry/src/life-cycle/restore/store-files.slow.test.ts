import {
  existsSync,
  globSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startTestEtcd, type TestEtcd } from '@wherry/harness/control-plane/etcd-fixture';
import { readStoppedMember, readStoredMembers, restoreStore } from '@wherry/store/backup';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { writeHost } from '../../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { countControlPlanes } from '../../host/store-folders.ts';
import { verifyRestorable } from '../../store/backups/restore-plan.ts';
import { missingStoreProblem } from '../../store/missing-store.ts';
import { runCommand } from '../../testing/run-command.ts';
import { firstControlPlane } from '../create/init.ts';
import { removeFiles } from '../remove/remove-files.ts';
import { keepLastCopy } from '../remove/reset.ts';
import { prepareControlPlane } from '../steps/start-control-plane.ts';
import type { SetupContext } from '../steps/start-daemons.ts';
import { replaceStore, revisionsToSkip, type StoreData } from './replace-store.ts';
import { requireKeysOfBackup, restoreInPlace } from './restore-in-place.ts';

const node = { nodeName: 'first', nodeIp: '127.9.9.9', runtimeEndpoint: '', cluster: defaultClusterConfiguration() };
const host: Host = { ...firstControlPlane(node), complete: true };
let etcd: TestEtcd;
let [folder, store] = ['', ''];
let paths: ClusterPaths;

const data: StoreData = {
  revision: 2,
  async *snapshot() {
    yield* (await etcd.store.backup()).chunks;
  },
};

async function prepare(home: string): Promise<ClusterPaths> {
  const made = clusterPaths(join(folder, home));
  writeHost(made, { ...host, complete: false });
  await prepareControlPlane({
    paths: made,
    host: { ...host, complete: false },
    progress: new Progress(),
  } as SetupContext);
  writeHost(made, host);
  return made;
}

beforeAll(async () => {
  etcd = await startTestEtcd();
  await etcd.store.txn({ compares: [], success: [{ type: 'put', key: '/a', value: Buffer.from('b') }] });
});
afterAll(() => etcd[Symbol.asyncDispose]());
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-store-'));
  paths = await prepare('home');
  store = join(paths.state, 'apiserver');
  rmSync(store, { recursive: true });
  await restoreStore(data.snapshot, { path: store });
});
afterEach(() => rmSync(folder, { recursive: true }));

const reset = () => removeFiles({ paths, customHome: true, deleteVolumes: true });
const kept = (pattern: string): string[] => globSync(join(paths.state, 'backups', pattern));

test('a host has lost its store only between the first start and a reset', async () => {
  expect(missingStoreProblem(await prepare('interrupted'))).toBeUndefined();
  expect(missingStoreProblem(paths)).toBeUndefined();
  rmSync(paths.state, { recursive: true });
  expect(countControlPlanes(paths)).toBe(1);
  mkdirSync(join(store, 'lost+found'), { recursive: true });
  await prepare('home');
  expect(missingStoreProblem(paths)).toContain(`wherry restore --in-place FILE --home=${paths.home}`);
  reset();
  expect([missingStoreProblem(paths), countControlPlanes(paths)]).toEqual([undefined, 0]);
});

test.each(['a folder', 'a link'])(
  'a data directory that is %s is replaced, and the old store is kept',
  async (kind) => {
    if (kind === 'a link') {
      renameSync(store, join(folder, 'disk'));
      symlinkSync(join(folder, 'disk'), store);
    }
    await replaceStore(paths, host, { command: 'restore', data });
    expect(lstatSync(store).isSymbolicLink()).toBe(kind === 'a link');
    expect((await readStoppedMember(store)).revision).toBeGreaterThan(1e9);
    reset();
    expect((await readStoppedMember(kept('before-restore-*/apiserver')[0]!)).revision).toBe(2);
  },
);

test('each restore raises the revision above that of all earlier ones', () => {
  const after = (revision: number, nowMs: number): number => revision + revisionsToSkip(revision, nowMs);
  const nowMs = Date.parse('2026-01-01');
  const twice = after(after(50, nowMs) + 100, nowMs + 60_000);
  expect(after(7, nowMs + 120_000)).toBeGreaterThan(twice + 100);
  expect(after(twice, 0)).toBeGreaterThan(twice + 1e6);
});

test('a restore in place changes nothing for a damaged backup, or for that of another cluster', async () => {
  const file = join(folder, 'backup');
  const args = ['backup', file, `--home=${paths.home}`, '--command-timeout=100ms'];
  expect(await runCommand(args, { folder })).toMatchObject({ code: 0 });
  await expect(restoreInPlace(file, (await prepare('other')).home)).rejects.toThrow('backup of another cluster');
  truncateSync(file, lstatSync(file).size >> 1);
  await expect(restoreInPlace(file, paths.home)).rejects.toThrow('is damaged');
  expect(readdirSync(paths.state)).toEqual(['apiserver', 'copies']);
  expect((await readStoppedMember(store)).revision).toBe(2);
});

test('a restore in place needs the keys of encryption that the backup had', async () => {
  const [file, value] = [join(folder, 'backup'), join(folder, 'encryption.yaml')];
  const useKeys = (...secrets: string[]) =>
    writeFileSync(value, JSON.stringify({ keys: secrets.map((secret) => ({ secret })) }));
  const apiServer = { extraArgs: [{ name: 'encryption-provider-config', value }] };
  const encrypting = { ...host, cluster: { ...host.cluster, apiServer } };
  writeHost(paths, encrypting);
  useKeys('old');
  await runCommand(['backup', file, `--home=${paths.home}`, '--command-timeout=100ms'], { folder });
  useKeys('new');
  await expect(restoreInPlace(file, paths.home)).rejects.toThrow('keys of encryption that this host lacks');
  useKeys('new', 'old');
  await expect(requireKeysOfBackup(paths, encrypting, file)).resolves.toBeUndefined();
});

test('a snapshot is restored with the peer URL of its host', async () => {
  const save = ['etcd', 'snapshot', 'save', 'file', `--home=${paths.home}`, '--command-timeout=100ms'];
  await runCommand(save, { folder });
  rmSync(store, { recursive: true });
  await runCommand(['etcd', 'snapshot', 'restore', 'file', `--data-dir=${store}`], { folder });
  expect(await readStoredMembers(store)).toMatchObject([{ name: 'first', peerUrls: ['https://127.9.9.9:2380'] }]);
});

test('the last copy outlives a reset as a backup', async () => {
  const message = await keepLastCopy(paths, expect.fail);
  reset();
  const [file] = kept('*');
  expect(message).toContain(`wherry restore ${file}`);
  expect((await verifyRestorable(file!, paths)).manifest).toMatchObject({ revision: 2, nodeName: 'first' });
});

test.each(['state/apiserver/db/CURRENT', 'host.json', 'pki/sa.key'])(
  'store and keys outlive a reset if %s is damaged',
  async (name) => {
    const key = readFileSync(join(paths.pki, 'ca.key'));
    writeFileSync(join(paths.home, name), '');
    const warnings: string[] = [];
    const message = await keepLastCopy(paths, (text) => warnings.push(text));
    reset();
    const [copy = ''] = kept('*');
    expect([message, warnings]).toEqual([expect.stringContaining(copy), [expect.stringContaining('no backup')]]);
    expect(readFileSync(join(copy, 'config/pki/ca.key'))).toEqual(key);
    expect(existsSync(join(copy, 'apiserver/db'))).toBe(true);
  },
);
