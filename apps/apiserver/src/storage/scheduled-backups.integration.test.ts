import {
  createReadStream,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLogger } from '@wherry/daemon';
import { openStore, type Store, openMemoryStore } from '@wherry/store';
import { snapshotStatus } from '@wherry/store/backup';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { backupFileName, findBackupsOfMember } from '@wherry/store/backup-files';
import { eventually } from '@wherry/harness/wait';
import { type BackupOptions, runScheduledBackups } from './scheduled-backups.ts';

let folder: string;
let store: Store;
let stop: AbortController;
let options: BackupOptions;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-backups-'));
  store = await openStore({ path: join(folder, 'store') });
  await identify(store, 'ours');
  stop = new AbortController();
  const log = createLogger('test', { v: 0, file: join(folder, 'log') });
  const directory = join(folder, 'backups');
  options = {
    member: store,
    name: 'a',
    dataDirectory: join(folder, 'store'),
    directory,
    intervalMs: 1_200,
    retention: 2,
    log,
    signal: stop.signal,
  };
});
afterEach(async () => {
  stop.abort();
  await store[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const files = (): string[] => readdirSync(options.directory).toSorted();
const own = (): string[] => findBackupsOfMember('a', files()).map(({ name }) => name);

async function identify(one: Store, uid: string): Promise<void> {
  const value = Buffer.from(JSON.stringify({ metadata: { uid } }));
  await one.txn({ compares: [], success: [{ type: 'put', key: '/registry/namespaces/kube-system', value }] });
}

async function save(one: Store, name: string): Promise<string> {
  await writeFile(join(options.directory, name), (await one.backup()).chunks);
  return name;
}

test('backups are complete, and only old ones of the same member and cluster are deleted', async () => {
  mkdirSync(options.directory);
  const others = ['notes.txt', 'wherry-b.part', backupFileName('a', 0)];
  for (const name of others) writeFileSync(join(options.directory, name), 'x');
  await using foreign = await openMemoryStore();
  others.push(await save(foreign, backupFileName('a', 1_000)));
  await identify(foreign, 'theirs');
  others.push(await save(foreign, backupFileName('a', 2_000)), await save(store, backupFileName('b', 0)));
  const old = await save(store, backupFileName('a', 3_000));
  const running = runScheduledBackups(options);
  await eventually(() => expect(own()).not.toContain(old));
  stop.abort();
  await running;
  expect(files()).toEqual([...own().slice(0, 2), ...others].toSorted());
  const { totalKeys } = await snapshotStatus(createReadStream(join(options.directory, own()[0]!)));
  expect(totalKeys).toBe(1);
});

test('a new backup stays although the clock was ahead for an earlier one', async () => {
  mkdirSync(options.directory);
  const future = await save(store, backupFileName('a', Date.now() + 1e9));
  const running = runScheduledBackups({ ...options, retention: 1 });
  await eventually(() => expect(own()).not.toContain(future));
  stop.abort();
  await running;
  expect(own()).toHaveLength(1);
});

test('the cause of a failed backup is kept in a file until a backup succeeds', async () => {
  let broken = true;
  const member = { backup: () => (broken ? Promise.reject(new Error('the disk is full')) : store.backup()) };
  const running = runScheduledBackups({ ...options, member });
  const errorFile = join(options.directory, 'wherry-a.error');
  const error = (): string => (existsSync(errorFile) ? readFileSync(errorFile, 'utf8') : '');
  await eventually(() => expect(error()).toContain('the disk is full'));
  expect(own()).toEqual([]);
  broken = false;
  await eventually(() => expect(existsSync(errorFile)).toBe(false));
  expect(own().length).toBeGreaterThan(0);
  stop.abort();
  await running;
});

test('a damaged backup is not kept', async () => {
  async function* damaged(): AsyncGenerator<Uint8Array> {
    let last: Uint8Array | undefined;
    for await (const chunk of (await store.backup()).chunks) {
      if (last !== undefined) yield last;
      last = chunk;
    }
    yield (last as Uint8Array).subarray(1);
  }
  const member = { backup: () => Promise.resolve({ bytes: 0, chunks: damaged() }) };
  const running = runScheduledBackups({ ...options, member });
  const look = (): string[] => (readdirSync(folder).includes('backups') ? files() : []);
  await eventually(() => expect(look()).toEqual(['wherry-a.error']));
  stop.abort();
  await running;
});

test('nothing is written to the mount point of a missing disk, also after a restart', async () => {
  const directory = join(folder, 'usb');
  options = { ...options, directory, intervalMs: 20 };
  const first = runScheduledBackups(options);
  await eventually(() => expect(own()).not.toEqual([]));
  stop.abort();
  await first;
  renameSync(directory, join(folder, 'disk'));
  mkdirSync(directory);
  stop = new AbortController();
  const failed = vi.spyOn(options.log, 'error');
  const saved = vi.spyOn(options.log, 'info');
  const second = runScheduledBackups({ ...options, signal: stop.signal });
  await eventually(() => expect(failed.mock.calls.length + saved.mock.calls.length).toBeGreaterThan(1));
  expect(files()).toEqual([]);
  renameSync(join(folder, 'disk'), directory);
  await eventually(() => expect(saved).toHaveBeenCalled());
  stop.abort();
  await second;
});

test('a failed backup is repeated only after a pause', async () => {
  const times: number[] = [];
  const backup = () => {
    if (times.push(performance.now()) === 2) stop.abort();
    return Promise.reject(new Error('the disk is full'));
  };
  await runScheduledBackups({ ...options, member: { backup }, intervalMs: 200 });
  expect(times[1]! - times[0]!).toBeGreaterThan(150);
});
