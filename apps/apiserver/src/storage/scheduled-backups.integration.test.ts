import {
  createReadStream,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLogger } from '@wherry/daemon';
import { openStore, type Store } from '@wherry/store';
import { snapshotStatus } from '@wherry/store/backup';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { backupFileName, findBackupsOfMember } from '@wherry/store/backup-files';
import { type BackupOptions, runScheduledBackups } from './scheduled-backups.ts';

let folder: string;
let store: Store;
let stop: AbortController;
let options: BackupOptions;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-backups-'));
  store = await openStore({ path: join(folder, 'store') });
  await store.txn({ compares: [], success: [{ type: 'put', key: '/a', value: Buffer.from('b') }] });
  stop = new AbortController();
  const log = createLogger('test', { v: 0, file: join(folder, 'log') });
  const directory = join(folder, 'backups');
  options = { member: store, name: 'a', directory, intervalMs: 1_200, retention: 2, log, signal: stop.signal };
});
afterEach(async () => {
  stop.abort();
  await store[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const files = (): string[] => readdirSync(options.directory).toSorted();
const own = (): string[] => findBackupsOfMember('a', files()).map(({ name }) => name);

test('backups are complete, and only the member’s own old backups are deleted', async () => {
  mkdirSync(options.directory);
  const others = ['notes.txt', backupFileName('b', 0), 'wherry-b.part'];
  for (const name of [...others, backupFileName('a', 0), backupFileName('a', 1_000)])
    writeFileSync(join(options.directory, name), 'x');
  const running = runScheduledBackups(options);
  await expect.poll(own, { timeout: 20_000 }).not.toContain(backupFileName('a', 1_000));
  stop.abort();
  await running;
  expect(files()).toEqual([...own(), ...others].toSorted());
  expect(own()).toHaveLength(2);
  const { totalKeys } = await snapshotStatus(createReadStream(join(options.directory, own()[0]!)));
  expect(totalKeys).toBe(1);
});

test('the cause of a failed backup is kept in a file until a backup succeeds', async () => {
  let broken = true;
  const member = { backup: () => (broken ? Promise.reject(new Error('the disk is full')) : store.backup()) };
  const running = runScheduledBackups({ ...options, member });
  const errorFile = join(options.directory, 'wherry-a.error');
  const error = (): string => (existsSync(errorFile) ? readFileSync(errorFile, 'utf8') : '');
  await expect.poll(error, { timeout: 20_000 }).toContain('the disk is full');
  expect(own()).toEqual([]);
  broken = false;
  await expect.poll(() => existsSync(errorFile), { timeout: 20_000 }).toBe(false);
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
  await expect.poll(look, { timeout: 20_000 }).toEqual(['wherry-a.error']);
  stop.abort();
  await running;
});
