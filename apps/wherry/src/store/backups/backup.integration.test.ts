import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startTestEtcd, type TestEtcd } from '@wherry/harness/control-plane/etcd-fixture';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { writeHost, singleHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { runCommand } from '../../testing/run-command.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { writePrivateFile } from '../read-store.ts';
import { packBackup, verifyBackup } from './archive.ts';

const folder = temporaryFolder(afterAll);
const paths = clusterPaths(join(folder, 'home'));
const encryption = join(folder, 'encryption.yaml');
const file = join(folder, 'cluster.backup');
let etcd: TestEtcd;

const wherry = (...args: string[]) => runCommand(args, { folder });
const backup = (path: string) => wherry('backup', path, `--home=${paths.home}`, `--endpoints=${etcd.endpoint}`);

beforeAll(async () => {
  etcd = await startTestEtcd();
  await etcd.store.txn({ compares: [], success: [{ type: 'put', key: '/a', value: Buffer.alloc(700_000, 'a') }] });
  cpSync(etcd.pki, paths.pki, { recursive: true });
  mkdirSync(paths.state);
  for (const name of ['pki/ca.crt', 'pki/ca.key', 'state/volume']) writeFileSync(join(paths.home, name), name);
  writeFileSync(encryption, 'keys');
  const apiServer = { extraArgs: [{ name: 'encryption-provider-config', value: encryption }] };
  writeHost(paths, singleHost(1, { cluster: { ...defaultClusterConfiguration(), apiServer } }, ''));
  writeFileSync(file, 'an earlier file that everybody can read', { mode: 0o644 });
  expect(await backup(file)).toMatchObject({ code: 0, err: '' });
});
afterAll(() => etcd[Symbol.asyncDispose]());

test('writes one private tar archive with the store, the keys, the settings and the files that they name', async () => {
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(readdirSync(folder).filter((name) => name.startsWith('cluster.backup'))).toEqual(['cluster.backup']);
  const extracted = join(folder, 'extracted');
  mkdirSync(extracted);
  execFileSync('tar', ['-xf', file, '-C', extracted]);
  execFileSync('sha256sum', ['--check', 'SHA256SUMS'], { cwd: extracted });
  expect(readFileSync(join(extracted, 'config/pki/ca.key'), 'utf8')).toBe('pki/ca.key');
  expect(statSync(join(extracted, 'config/pki/ca.key')).mode & 0o777).toBe(0o600);
  expect(readFileSync(join(extracted, 'files', encryption), 'utf8')).toBe('keys');
  expect(readdirSync(join(extracted, 'config')).sort()).toEqual(['host.json', 'pki', 'settings.json']);
  expect(await verifyBackup(file)).toMatchObject({ version: 1, setup: 'up', revision: 2 });
});

test('is accepted by the commands for snapshots', async () => {
  expect(JSON.parse((await wherry('etcd', 'snapshot', 'status', file, '-o', 'json')).out)).toMatchObject({
    revision: 2,
  });
  const restored = await wherry('etcd', 'snapshot', 'restore', file, '--data-dir=restored');
  expect(restored).toMatchObject({ code: 0, out: 'Restored 1 keys at revision 2 into restored\n' });
});

test('restores nothing from a file that is damaged or incomplete', async () => {
  const bytes = readFileSync(file);
  const changedAt = (text: string): Buffer =>
    Buffer.from(bytes).fill('#', bytes.lastIndexOf(text), bytes.lastIndexOf(text) + 1);
  const cut = [100, 512, 2048, 300_000, bytes.indexOf('SHA256SUMS')].map((length) => bytes.subarray(0, length));
  for (const damaged of [
    changedAt('aaaa'),
    changedAt('PRIVATE KEY'),
    changedAt('createdAt'),
    changedAt('ustar'),
    ...cut,
  ]) {
    writeFileSync(join(folder, 'damaged'), damaged);
    const result = await wherry('etcd', 'snapshot', 'restore', 'damaged', '--data-dir=never');
    expect(result).toMatchObject({ code: 1, err: expect.stringContaining('is damaged') });
    expect(existsSync(join(folder, 'never'))).toBe(false);
  }
});

test('refuses a file of a later version', async () => {
  await writePrivateFile(join(folder, 'later'), packBackup({ ...(await verifyBackup(file)), version: 3 }, []));
  expect((await wherry('etcd', 'snapshot', 'status', 'later')).err).toContain('use a newer version of Wherry');
});

test('keeps the earlier file if the backup fails', async () => {
  const before = readFileSync(file);
  const names = readdirSync(folder);
  const unreachable = await wherry(
    'backup',
    file,
    `--home=${paths.home}`,
    '--endpoints=127.0.0.1:1',
    '--command-timeout=200ms',
  );
  expect(unreachable.code).toBe(1);
  expect((await wherry('backup', file, `--home=${folder}`)).err).toContain('does not belong to a cluster');
  expect(readFileSync(file).equals(before)).toBe(true);
  expect(readdirSync(folder)).toEqual(names);
});

test('does not include an earlier backup from the configuration folder', async () => {
  const inside = join(paths.config, 'inside.backup');
  await backup(inside);
  expect((await backup(inside)).err).toBe(`Warning: the backup does not contain ${inside}: it is a backup\n`);
});

test('keeps the format 1 if the host has no volumes', async () => {
  await wherry('backup', 'none', '--volumes', `--home=${paths.home}`, `--endpoints=${etcd.endpoint}`);
  const manifest = await verifyBackup(join(folder, 'none'));
  expect(manifest.version).toBe(1);
  expect(Object.keys(manifest).join()).toBe('version,createdAt,wherryVersion,setup,nodeName,folders,revision');
});
