import { execSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import fc from 'fast-check';
import { beforeEach, expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { recordRestoredVolume } from '../../host/files/local-volumes.ts';
import { writeHost } from '../../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { packBackup, readEntries, verifyBackup } from '../../store/backups/archive.ts';
import { findDueBackup, scheduleOf } from '../../store/backups/schedule.ts';
import { writePrivateFile } from '../../store/read-store.ts';
import { runCommand } from '../../testing/run-command.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { restoreMissingVolumes, restoreVolumes } from './restore-volumes.ts';
import { runScheduledBackup } from './scheduled-backup.ts';

const cluster = { ...defaultClusterConfiguration(), backup: { interval: '24h' } };
const worker: Host = {
  role: 'worker',
  nodeName: 'a',
  nodeIp: '192.0.2.1',
  runtimeEndpoint: '',
  cluster,
  complete: true,
};
let paths: ClusterPaths;
let volume: string;
let file: string;

const sh = (script: string, cwd = volume): string => execSync(script, { cwd, encoding: 'latin1' });
const backup = (...flags: string[]) =>
  runCommand(['backup', file, '--volumes', `--home=${paths.home}`, ...flags], { folder: paths.home });

function addVolume(claim: string, ordinal: number): string {
  const path = join(paths.home, 'volumes', `pvc-${randomUUID()}`);
  mkdirSync(path, { recursive: true });
  recordRestoredVolume(paths, { path, claim }, ordinal);
  return path;
}

beforeEach(() => {
  paths = clusterPaths(temporaryFolder());
  file = join(paths.home, 'saved');
  volume = addVolume('shop/db', 0);
  sh('echo precious > file');
});

test('modes, times, links, holes and unusual names return', async () => {
  sh(String.raw`mkdir -m 2750 empty; ln file hard; ln -s /etc outside; ln -s ../.. up; mkfifo pipe; chmod 400 file
    truncate --size=9G sparse; echo end >> sparse; touch -- --help "$(printf 'a\nb\377')" ${'x'.repeat(250)}`);
  const list = String.raw`find . -printf '%p %y %m %n %l %T@\n' | sort; cat hard; tail -c 4 sparse`;
  const before = sh(list);
  expect(await backup()).toMatchObject({ code: 0, err: '' });
  expect(await verifyBackup(file)).toMatchObject({ version: 2, volumes: [{ path: volume, claim: 'shop/db' }] });
  sh('rm -rf "$PWD"');
  await restoreVolumes(paths, file, { overwrite: false });
  expect(sh(list)).toBe(before);
  for (const path of [file, join(volume, 'sparse')]) expect(statSync(path).blocks).toBeLessThan(10_000);
  expect(sh('tar -xOf saved volumes | tar -t', paths.home)).toMatch(/^\.\/outside$/m);
});

test('data is replaced only on request, is kept then, and its links are not followed', async () => {
  await backup();
  sh('echo other > ../../outside; ln -sf ../../outside file');
  await expect(restoreVolumes(paths, file, { overwrite: false })).rejects.toThrow('use --overwrite');
  await restoreMissingVolumes(paths, file, (await verifyBackup(file)).volumes!);
  expect(sh('cat file')).toBe('other\n');
  await restoreVolumes(paths, file, { overwrite: true });
  expect(sh('cat file ../*.before-restore-*/file')).toBe('precious\nother\n');
});

test('one claim can be saved, and restored to the volume that it has now', async () => {
  addVolume('shop/other', 1);
  expect((await backup('--claim=db')).err).toContain('it has shop/db, shop/other');
  expect((await backup('--claim=shop/db')).out).not.toContain('shop/other');
  const current = addVolume('shop/db', 2);
  await restoreVolumes(paths, file, { claim: 'shop/db', overwrite: false });
  expect(sh('cat file', current)).toBe('precious\n');
});

test('a damaged archive changes nothing', async () => {
  await backup();
  sh('echo newer > file');
  const bytes = readFileSync(file);
  const at = bytes.indexOf('precious');
  for (const damaged of [
    Buffer.from(bytes).fill(0, at, at + 1),
    ...[0, 700, at, bytes.indexOf('SHA256SUMS')].map((end) => bytes.subarray(0, end)),
  ]) {
    writeFileSync(file, damaged);
    await expect(restoreVolumes(paths, file, { overwrite: true })).rejects.toThrow('is damaged');
    expect(sh('cat ../*/file')).toBe('newer\n');
  }
});

test('an archive cannot write outside its volume', async () => {
  await backup();
  const manifest = await verifyBackup(file);
  const content = [
    execSync(`ln -s ${paths.home} link; tar -c link file --transform=s,^file,link/escaped,`, { cwd: volume }),
  ];
  await writePrivateFile(file, packBackup(manifest, [{ name: volume.slice(paths.home.length + 1), content }]));
  await expect(restoreVolumes(paths, file, { overwrite: true })).rejects.toThrow('cannot be written');
  expect(existsSync(join(paths.home, 'escaped'))).toBe(false);
  await writePrivateFile(file, packBackup({ ...manifest, volumes: [{ path: paths.state, claim: '' }] }, []));
  await expect(restoreVolumes(paths, file, { overwrite: true })).rejects.toThrow('is not the directory of a volume');
});

test('entries of any size are read as they were written, also after skipped ones', async () => {
  await backup();
  const manifest = await verifyBackup(file);
  const sizes = fc.array(fc.constantFrom(0, 1, 511, 2 ** 23 - 1, 2 ** 23), { maxLength: 2 });
  const cases = fc.array(fc.tuple(sizes, fc.boolean()), { minLength: 2, maxLength: 3 });
  const property = fc.asyncProperty(cases, async (list) => {
    const entries = list.map(([chunks, isRead], index) => ({
      name: `volumes/${index}`,
      content: chunks.map((size) => Buffer.alloc(size, `${index}ab`)),
      isRead,
    }));
    writeFileSync(file, await buffer(packBackup(manifest, entries)));
    const wanted = entries.filter(({ isRead }) => isRead);
    for await (const { name, content } of readEntries(file))
      if (name === wanted[0]?.name)
        expect((await buffer(content)).equals(Buffer.concat(wanted.shift()!.content))).toBe(true);
    expect(wanted).toHaveLength(0);
  });
  await fc.assert(property, { numRuns: 10 });
});

test('a missing volume fails the backup, until the printed command gives it up', async () => {
  sh('rmdir "$PWD"', addVolume('shop/lost', 1));
  const { err } = await backup();
  expect(err).toContain('(claim shop/lost) is missing');
  sh(err.split('run: ')[1]!);
  expect((await backup()).code).toBe(0);
});

test('a backup leaves the space below which the kubelet evicts pods', async () => {
  writeHost(paths, { ...worker, kubeletExtraArgs: [{ name: 'eviction-hard', value: 'nodefs.available<1Pi' }] });
  expect((await backup()).err).toContain('is too full');
});

test('after a failed command, only the command is repeated', async () => {
  const host: Host = { ...worker, hostBackup: { volumes: true, command: '/bin/false' } };
  const schedule = scheduleOf(paths, host)!;
  const dueIn = (hours: number) => findDueBackup(paths, host, new Date(Date.now() + hours * 3_600_000));
  await expect(runScheduledBackup(paths, host, schedule)).rejects.toThrow('/bin/false failed: exit code 1');
  expect(await dueIn(0)).toBeUndefined();
  const { existing } = (await dueIn(1))!;
  expect(await runScheduledBackup(paths, host, { ...schedule, command: '/bin/true' }, existing)).toBe(existing);
  expect(await dueIn(1)).toBeUndefined();
  expect(await dueIn(25)).toEqual({ schedule });
});
