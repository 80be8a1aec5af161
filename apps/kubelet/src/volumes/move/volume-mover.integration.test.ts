import { hash, randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { persistentVolumes, volumeMove, volumeRecordsFolder } from '@wherry/api';
import { createLogger } from '@wherry/daemon';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { packVolume } from '@wherry/host/volume-tar';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { VolumeMover } from './volume-mover.ts';

const log = createLogger('test-moves');
log.level = 'silent';
const { signal } = new AbortController();
let cluster: TestApiserver;
let dir: string;
let name: string;
let mover: VolumeMover;
let archive: Buffer;

beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());
beforeEach(async () => {
  dir = mkdtempSync(`${tmpdir()}/moves-`);
  name = `pvc-${randomUUID()}`;
  mover = new VolumeMover({
    client: cluster.client,
    log,
    nodeName: 'b',
    rootDir: dir,
    evictionBytes: () => 0,
    preparePod: vi.fn(),
  });
  writeFileSync(`${dir}/file`, 'saved');
  archive = await buffer(packVolume(dir, (problem) => expect.fail(problem)));
  await cluster.client.resource(persistentVolumes).create({
    metadata: { name },
    spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, hostPath: { path: `${dir}/disk/${name}` } },
  });
  await record('copying');
  return () => rmSync(dir, { recursive: true });
});

const folders = () => readdirSync(`${dir}/disk`);
const annotate = (annotations: object) =>
  cluster.client.resource(persistentVolumes).patch(name, { metadata: { annotations } }, { type: 'merge' });

function record(step: string, secret = 'first', existingFolder?: string) {
  const move = { version: 1, id: '1', step, from: 'a', to: 'b', existingFolder, secretHash: hash('sha256', secret) };
  return annotate({ [volumeMove.annotation]: JSON.stringify(move) });
}

async function run(
  task: string,
  { folder = name, secret = 'first', stream = new PassThrough().end(archive), onProgress = () => {} } = {},
) {
  const query = new URLSearchParams({ size: String(archive.length), sha256: hash('sha256', archive) });
  return (await mover.accept(folder, task, secret))({ stream, query, signal, onProgress });
}

test('a task needs the secret, the step and the side of the recorded move', async () => {
  await expect(run('unpack', { secret: '' })).rejects.toThrow('another command');
  for (const task of ['send', 'activate', 'constructor']) await expect(run(task)).rejects.toThrow('has no such task');
  await expect(run('remove', { folder: '..' })).rejects.toThrow('not the name of a provisioned volume');
  await annotate({ [volumeMove.annotation]: null });
  await expect(run('unpack')).rejects.toThrow('is not being moved');
  expect(readdirSync(dir)).toEqual(['file']);
});

test('data gets the path of the volume at the switch, loses it when it is outdated, and can then be removed', async () => {
  await run('unpack');
  expect(folders()).toEqual([`${name}.incoming`]);
  await expect(run('remove', { folder: folders()[0] })).rejects.toThrow('is being moved');
  await record('switching');
  await run('activate');
  await run('activate');
  await mover.setStaleFoldersAside(signal);
  expect(folders()).toEqual([name]);
  await expect(run('remove')).rejects.toThrow('is not a folder that a move has left');
  await annotate({ [volumeMove.staleNodesAnnotation]: 'b' });
  // The folder is newer than the PersistentVolume, as after a restore of the store.
  await mover.setStaleFoldersAside(signal);
  expect(folders()).toEqual([name]);
  utimesSync(`${dir}/${volumeRecordsFolder}/${name}`, 0, 0);
  await mover.setStaleFoldersAside(signal);
  expect(readFileSync(`${dir}/disk/${folders()[0]}/file`, 'utf8')).toBe('saved');
  await run('remove', { folder: folders()[0] });
  expect(folders()).toEqual([]);
});

test('a folder that the target has already is neither replaced nor renamed', async () => {
  mkdirSync(`${dir}/disk/${name}`, { recursive: true });
  await expect(run('unpack')).rejects.toThrow('exists on this node already');
  await run('clean-up');
  expect(folders()).toEqual([name]);
});

test('the copy of a cancelled move can be kept, and a stale folder can be removed', async () => {
  await run('unpack');
  const kept = await run('keep-copy');
  await run('unpack');
  await record('switching');
  await run('activate');
  await annotate({ [volumeMove.staleNodesAnnotation]: 'b' });
  await run('remove');
  expect(folders().map((folder) => `${dir}/disk/${folder}`)).toEqual([kept]);
});

test('an archive that ends early is an error', async () => {
  const stream = new PassThrough().end(archive.subarray(0, -1024));
  await expect(run('unpack', { stream })).rejects.toThrow('did not arrive completely');
});

test('a later run ends the task of a command that has fallen silent', async () => {
  const stream = new PassThrough();
  stream.write(archive.subarray(0, 512));
  const began = Promise.withResolvers<void>();
  const first = run('unpack', { stream, onProgress: began.resolve }).catch((error: Error) => error);
  await began.promise;
  await record('copying', 'second');
  await run('unpack', { secret: 'second' });
  expect(await first).toMatchObject({ name: 'AbortError' });
  expect(readdirSync(`${dir}/disk/${name}.incoming/data`)).toEqual(['file']);
});

test('the data that a restore of version 0.4.0 has replaced is found, and can be removed', async () => {
  await run('unpack');
  await record('switching');
  await run('activate');
  mkdirSync(`${dir}/disk/${name}.before-restore-1`);
  await mover.setStaleFoldersAside(signal);
  await run('remove', { folder: `${name}.before-restore-1` });
  expect(folders()).toEqual([name]);
});

test('an old folder of the volume can become the volume, and no other folder can', async () => {
  await run('unpack');
  await run('keep-copy');
  for (const other of ['..', `pvc-${randomUUID()}`]) {
    await record('switching', 'first', other);
    await expect(run('activate')).rejects.toThrow('is not a folder of this volume');
  }
  await record('switching', 'first', folders().at(-1));
  await run('activate');
  await run('activate');
  expect(readFileSync(`${dir}/disk/${name}/file`, 'utf8')).toBe('saved');
  expect(readdirSync(`${dir}/${volumeRecordsFolder}`)).toEqual([name]);
});
