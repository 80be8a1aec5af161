import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, describe, expect, test } from 'vitest';
import { openMemoryStore, openStore } from '../member/open.ts';
import { dump, put, write } from '../testing/contract/shorthand.ts';
import { readStoredMembers, restoreStore } from './restore.ts';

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

  test('with skipped revisions has the data of the backup, and refuses all revisions that a client may know', async () => {
    const { backup, revision } = await backedUp();
    const path = join(folder, 'raised');
    const skipped = 2 ** 33;
    await restoreStore(() => once(backup), { path, skipRevisions: skipped });
    for (const expected of [revision + skipped + 4, revision + skipped + 5]) {
      await using store = await openStore({ path });
      expect(await dump(store, '/')).toEqual(['/a=2', '/b=1']);
      for (const old of [revision, revision + skipped])
        await expect(dump(store, '/', old)).rejects.toMatchObject({ code: 'compacted' });
      expect((await store.get('restored_rev_key')).kv).toMatchObject({ createRevision: revision + skipped + 1 });
      expect(await write(store, put('/b', '1'))).toMatchObject({ revision: expected });
    }
  });

  test('with skipped revisions gives each key a revision that no client has seen, in the old order', async () => {
    await using old = await openMemoryStore();
    const { id: lease } = await old.grantLease(600);
    const keys = Array.from({ length: 250 }, (_, index) => `/${1000 - index}`);
    for (const key of [...keys, '/deleted']) await write(old, { type: 'put', key, value: Buffer.from(key), lease });
    const { revision } = await write(old, { type: 'delete', key: '/deleted' });
    const backup = await buffer((await old.backup()).chunks);
    const path = join(folder, 'renumbered');
    await restoreStore(() => once(backup), { path, skipRevisions: 1000 });
    await using store = await openStore({ path });
    expect(await dump(store, '/')).toEqual(await dump(old, '/'));
    for (const [index, key] of keys.entries())
      expect((await store.get(key)).kv).toMatchObject({ modRevision: revision + 1002 + index, lease });
  });

  test('shows its members while it is closed, and its only member can start at another address', async () => {
    const { backup } = await backedUp();
    const path = join(folder, 'moved');
    await restoreStore(() => once(backup), { path, initialCluster: { one: ['http://127.0.0.1:1'] } });
    expect(await readStoredMembers(path)).toMatchObject([{ name: 'one', peerUrls: ['http://127.0.0.1:1'] }]);
    const openAs = (name: string) => {
      const initialCluster = { [name]: ['http://127.0.0.2:1'] };
      const listenPeer = { host: '127.0.0.1', port: 0 };
      const cluster = {
        initialCluster,
        initialClusterState: 'new' as const,
        initialClusterToken: 'wherry',
        listenPeer,
      };
      return openStore({ path, name, cluster });
    };
    await expect(openAs('two')).rejects.toThrow('none of its members has the URL http://127.0.0.2:1');
    await using store = await openAs('one');
    expect(await dump(store, '/')).toEqual(['/a=2', '/b=1']);
    await expect(readStoredMembers(path)).rejects.toMatchObject({ code: 'unavailable' });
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
