import { mkdtempSync, readdirSync, readFileSync, rmSync, cpSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { freePort } from '@wherry/harness/free-port';
import { eventually } from '@wherry/harness/wait';
import { readStoppedMember, restoreStore } from '../backup.ts';
import type { StorageError } from '../interface/storage.ts';
import { Collector } from '../testing/contract/collector.ts';
import { dump, put, read, write } from '../testing/contract/shorthand.ts';
import { openStore } from './open.ts';
import type { StoreOptions } from './options.ts';
import type { Store } from './store.ts';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const each of undo.splice(0).reverse()) await each();
});

describe('three members', () => {
  test('have the same content, and can all read writes that another member has acknowledged', async () => {
    const [a, b, c] = await three();
    await Promise.all([a, b, c].map((store, i) => write(store, put(`/k/${i}`, `of ${i}`))));
    for (const store of [a, b, c]) expect(await dump(store, '/k/')).toEqual(['/k/0=of 0', '/k/1=of 1', '/k/2=of 2']);
    const [one, ...others] = await Promise.all([a, b, c].map((store) => store.hash(0)));
    expect(others).toEqual([one, one]);
  });

  test('have the same content although one of them is full', async () => {
    const [a, b, c] = await three();
    a.setQuota({ bytes: 1000 });
    await write(b, put('/large', 'x'.repeat(3000)));
    await a.linearize();
    await expect(write(a, put('/refused', '1'))).rejects.toMatchObject({ code: 'no-space' });
    await a.txn({ compares: [], success: [put('/needed', '1')], ignoreQuota: true });
    await Promise.all([a, b, c].map((store) => store.linearize()));
    expect(await read(c, '/needed')).toBe('1');
    const [one, ...others] = await Promise.all([a, b, c].map((store) => store.hash(0)));
    expect(others).toEqual([one, one]);
  });

  test('remove compacted values from all files when they are defragmented, and still open', async () => {
    const { open, stores, folder } = await threeByName();
    const filesWith = (text: string): string[] =>
      readdirSync(folder, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => join(entry.parentPath, entry.name))
        .filter((path) => readFileSync(path).includes(text));
    const first = stores.get('a') as Store;
    // The second round has tables on disk, which the first does not have.
    for (const secret of ['first plain value', 'second plain value']) {
      await write(first, put('/secret', secret));
      const { revision } = await write(first, put('/secret', 'encrypted'));
      expect(filesWith(secret)).not.toEqual([]);
      await first.compact(revision);
      for (const store of stores.values()) {
        await store.linearize();
        await store.defragment();
      }
      expect(filesWith(secret)).toEqual([]);
    }
    await first[Symbol.asyncDispose]();
    const again = await open('a');
    await eventually(async () => void (await write(again, put('/later', '1'))));
    expect(await dump(again, '/')).toEqual(['/later=1', '/secret=encrypted']);
  });

  test('continue if the leader stops, which catches up after its restart', async () => {
    const { open, stores } = await threeByName();
    const name = leaderOf(stores);
    const leader = stores.get(name) as Store;
    await write(leader, put('/a', '1'));
    await leader[Symbol.asyncDispose]();
    stores.delete(name);
    const [other] = stores.values() as Iterator<Store> & Iterable<Store>;
    await write(other as Store, put('/a', '2'));
    const again = await open(name);
    expect(await read(again, '/a')).toBe('2');
  });

  test('accept a new member with an empty disk, and a removed member reports the reason of its end', async () => {
    const { open, stores, urls } = await threeByName();
    const leader = stores.get(leaderOf(stores)) as Store;
    await write(leader, put('/a', '1'));
    const url = await freeUrl();
    const { id } = await leader.addMember([url], true);
    urls['d'] = [url];
    const reasons: StorageError[] = [];
    const joined = await open('d', { onFailure: (error) => reasons.push(error) });
    await eventually(async () => (await joined.get('/a', { consistency: 'serializable' })).kv !== undefined);
    expect(joined.status().isLearner).toBe(true);
    await eventually(() => leader.promoteMember(id));
    await eventually(() => joined.members().find((member) => member.id === id)?.isLearner === false);
    const watcher = new Collector(joined, '/', 0);
    const { revision } = await write(joined, put('/b', 'by the new one'));
    await watcher.reached(revision);
    await leader.removeMember(id);
    await eventually(() => reasons.length > 0);
    expect(reasons[0]).toMatchObject({ code: 'cluster', message: expect.stringContaining('was removed') });
    await expect(write(joined, put('/c', '1'))).rejects.toMatchObject({ code: 'unavailable' });
    expect(leader.members()).toHaveLength(3);
  });

  test('leave a survivor all acknowledged writes, and stop when they reach its restored store', async () => {
    const { open, stores, folder, urls } = await threeByName();
    const leader = leaderOf(stores);
    const [survivor, other] = ['a', 'b', 'c'].filter((name) => name !== leader) as [string, string];
    await stores.get(survivor)![Symbol.asyncDispose]();
    stores.set(survivor, await open(survivor, { limits: { flushAfterMs: 3_600_000 } }));
    await stores.get(other)![Symbol.asyncDispose]();
    await eventually(async () => void (await write(stores.get(leader)!, put('/last', '1'))));
    // The copy is the disk after a power cut: the write is only in the log, and not marked as committed.
    cpSync(join(folder, survivor), join(folder, 'crashed'), { recursive: true });
    for (const store of stores.values()) await store[Symbol.asyncDispose]();

    const { snapshot } = await readStoppedMember(join(folder, 'crashed'));
    const path = join(folder, 'recovered');
    await restoreStore(snapshot, { path, initialCluster: { [survivor]: urls[survivor]! } });
    const recovered = await open(survivor, { path });
    expect(await read(recovered, '/last')).toBe('1');
    const reasons: string[] = [];
    for (const name of [leader, other]) await open(name, { onFailure: ({ message }) => void reasons.push(message) });
    await eventually(() => reasons.length === 2);
    for (const reason of reasons) expect(reason).toContain('was removed from the cluster');
    expect(recovered.members()).toHaveLength(1);
  });

  test('refuse the data directory of another member or cluster', async () => {
    const { open, stores, folder } = await threeByName();
    for (const store of stores.values()) await store[Symbol.asyncDispose]();
    await expect(open('a', { path: join(folder, 'b') })).rejects.toMatchObject({ code: 'cluster' });
    await expect(openStore({ path: join(folder, 'a') })).rejects.toMatchObject({ code: 'cluster' });
  });
});

async function three(): Promise<[Store, Store, Store]> {
  const { stores } = await threeByName();
  return [...stores.values()] as [Store, Store, Store];
}

async function threeByName() {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-members-'));
  undo.push(() => rmSync(folder, { recursive: true }));
  const urls: Record<string, string[]> = {};
  for (const name of ['a', 'b', 'c']) urls[name] = [await freeUrl()];
  const first = { ...urls };
  const stores = new Map<string, Store>();
  const open = async (name: string, more: StoreOptions & { path?: string } = {}): Promise<Store> => {
    const { hostname: host, port } = new URL(urls[name]?.[0] as string);
    const store = await openStore({
      path: join(folder, name),
      name,
      cluster: {
        initialCluster: name in first ? first : urls,
        initialClusterState: name in first ? 'new' : 'existing',
        initialClusterToken: folder,
        listenPeer: { host, port: Number(port) },
      },
      ...more,
    });
    undo.push(() => store[Symbol.asyncDispose]());
    return store;
  };
  await Promise.all(Object.keys(urls).map(async (name) => stores.set(name, await open(name))));
  await Promise.all([...stores.values()].map((store) => store.linearize()));
  return { open, stores, urls, folder };
}

function leaderOf(stores: ReadonlyMap<string, Store>): string {
  for (const [name, store] of stores) if (store.stats().isLeader) return name;
  throw new Error('there is no leader');
}

async function freeUrl(): Promise<string> {
  return `http://127.0.0.1:${await freePort()}`;
}
