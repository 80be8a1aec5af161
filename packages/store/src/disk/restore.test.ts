import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { openMemoryStore, openStore } from '../member/open.ts';
import { dump, put, write } from '../testing/contract/shorthand.ts';
import { restoreStore } from './restore.ts';

describe('a store restored from a backup', () => {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-restore-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  test('has the data and revision of the backup, and a new cluster id', async () => {
    const { backup, revision, clusterId } = await backedUp();
    const path = join(folder, 'new');
    const status = await restoreStore(() => once(backup), { path });
    expect(status).toMatchObject({ revision, totalKeys: 3, clusterId });
    for (const expected of [
      ['/a=2', '/b=1'],
      ['/a=3', '/b=1'],
    ]) {
      await using store = await openStore({ path });
      expect(await dump(store, '/')).toEqual(expected);
      expect(await dump(store, '/', revision - 1)).toEqual(['/a=1', '/b=1']);
      expect(store.status().clusterId).not.toBe(clusterId);
      expect(store.members()).toHaveLength(1);
      await write(store, put('/a', '3'));
    }
  });

  test('is not created in a folder that is not empty, or from a damaged backup', async () => {
    const { backup } = await backedUp();
    const path = join(folder, 'again');
    const damaged = Buffer.from(backup);
    damaged[40] = (damaged[40] as number) ^ 1;
    await expect(restoreStore(() => once(damaged), { path })).rejects.toMatchObject({ code: 'corrupt' });
    await expect(restoreStore(damagedLater(backup, damaged), { path })).rejects.toMatchObject({ code: 'corrupt' });
    expect(existsSync(path)).toBe(false);
    mkdirSync(path);
    await expect(restoreStore(damagedLater(backup, damaged), { path })).rejects.toMatchObject({ code: 'corrupt' });
    expect(readdirSync(path)).toEqual([]);
    await restoreStore(() => once(backup), { path });
    await expect(restoreStore(() => once(backup), { path })).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringContaining('not empty'),
    });
  });
});

/** The backup is read twice: first to verify it. */
function damagedLater(backup: Uint8Array, damaged: Uint8Array): () => AsyncIterable<Uint8Array> {
  const reads = [backup, damaged];
  return () => once(reads.shift() as Uint8Array);
}

async function backedUp(): Promise<{ backup: Buffer; revision: number; clusterId: number }> {
  await using store = await openMemoryStore();
  await write(store, put('/a', '1'), put('/b', '1'));
  const { revision } = await write(store, put('/a', '2'));
  const chunks: Uint8Array[] = [];
  for await (const chunk of (await store.backup()).chunks) chunks.push(chunk);
  return { backup: Buffer.concat(chunks), revision, clusterId: store.status().clusterId };
}

async function* once(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}
