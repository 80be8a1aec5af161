import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { startEtcdApi } from '../etcd-api/index.ts';
import type { Storage } from '../interface/storage.ts';
import { openMemoryStore } from '../member/open.ts';
import { makeCertificates } from '../testing/certificates.ts';
import { Collector } from '../testing/contract/collector.ts';
import { dump, put, read, remove, write } from '../testing/contract/shorthand.ts';
import { EtcdProcess, findEtcd } from '../testing/etcd-process.ts';
import { TcpProxy } from '../testing/tcp-proxy.ts';
import { openExternalStore } from './external-store.ts';

const program = findEtcd();
const quick = { connectTimeoutMs: 1_000 };

test.each([
  ['no endpoint', []],
  ['an endpoint without a scheme', ['127.0.0.1:2379']],
  ['an endpoint without a port', ['https://etcd.example.com']],
])('%s is refused', async (_what, endpoints) => {
  await expect(openExternalStore({ endpoints })).rejects.toThrow(TypeError);
});

test('the store is unavailable if no etcd responds, and requests fail in time', async () => {
  const endpoints = ['http://127.0.0.1:1', 'http://127.0.0.1:2'];
  const attempt = openExternalStore({ endpoints, limits: { connectTimeoutMs: 300 } });
  await expect(attempt).rejects.toMatchObject({ code: 'unavailable' });
});

test('the server needs a certificate for its address from the given CA, and requires one from the client', async () => {
  const [tls, other] = [makeCertificates(), makeCertificates()];
  await using server = await openMemoryStore();
  const api = await startEtcdApi({ store: server, tls, listen: [{ host: '127.0.0.1', port: 0 }] });
  const attempt = (host: string, given: Partial<typeof tls>) =>
    openExternalStore({
      endpoints: [`https://${host}:${api.ports[0]}`],
      tls: given,
      limits: { connectTimeoutMs: 500 },
    });
  {
    await using store = await attempt('127.0.0.1', tls);
    await write(store, put('/a', '1'));
  }
  {
    // The bundle can hold the certificate of the server instead of its issuer.
    await using store = await attempt('127.0.0.1', { ...tls, ca: tls.cert });
    await write(store, put('/a', '2'));
  }
  const unavailable = { code: 'unavailable' };
  await expect(attempt('localhost', tls)).rejects.toMatchObject(unavailable);
  await expect(attempt('127.0.0.1', { ...tls, ca: other.ca })).rejects.toMatchObject(unavailable);
  await expect(attempt('127.0.0.1', { ca: tls.ca })).rejects.toMatchObject(unavailable);
  await expect(attempt('127.0.0.1', { ...other, ca: tls.ca })).rejects.toMatchObject(unavailable);
  await api.close();
});

describe.skipIf(program === undefined)(`with ${program ?? 'no etcd: set $WHERRY_CLIENTS'}`, () => {
  let etcd: EtcdProcess;
  let prefixes = 0;
  beforeAll(async () => {
    etcd = await EtcdProcess.start(program as string);
  });
  afterAll(() => etcd[Symbol.asyncDispose]());

  const open = (more: object = {}): Promise<Storage> =>
    openExternalStore({ endpoints: [etcd.url], keyPrefix: `/${++prefixes}`, ...more });

  test('a list with many pages has the keys of one revision, even if keys are written meanwhile', async () => {
    await using store = await open();
    const keys = Array.from({ length: 1_700 }, (_, i) => `/k/${String(i).padStart(5, '0')}`);
    for (let i = 0; i < keys.length; i += 100) {
      await write(store, ...keys.slice(i, i + 100).map((key) => put(key, 'v')));
    }
    const listing = store.list('/k/');
    const writes = Array.from({ length: 50 }, (_, i) => write(store, put(keys[i * 30]!, 'w'), put(`/k/9-${i}`, 'w')));
    const { items, count, more, revision } = await listing;
    await Promise.all(writes);
    const again = await store.list('/k/', { revision });
    expect({ items, count, more, revision }).toEqual(again);
    expect(items.length).toBe(count);
    expect(items.length).toBeGreaterThanOrEqual(1_700);
    const limited = await store.list('/k/', { limit: 700, revision });
    expect(limited).toEqual({ ...again, items: items.slice(0, 700), more: true });
  });

  test('keys with another prefix are hidden, but a watch reports their progress', async () => {
    await using store = await open();
    await using other = await open();
    await write(other, put('/a', 'theirs'));
    expect((await store.get('/a')).kv).toBeUndefined();
    expect(await dump(store, '')).toEqual([]);
    const watcher = new Collector(store, '/', 0);
    const { revision } = await write(other, put('/b', 'theirs'));
    await watcher.reached(revision);
    expect(watcher.events).toEqual([]);
    await write(store, { type: 'deletePrefix', prefix: '' });
    expect(await dump(other, '')).toEqual(['/a=theirs', '/b=theirs']);
  });

  test('a write is answered after the watches that keep up have received it', async () => {
    await using store = await open();
    const watcher = new Collector(store, '/', 0);
    await watcher.reached(await store.currentRevision());
    for (let i = 0; i < 50; i++) {
      const { revision } = await write(store, put('/a', String(i)));
      expect(watcher.revision).toBeGreaterThanOrEqual(revision);
    }
  });

  test('a transaction that is too large for one watch response arrives whole and in order', async () => {
    await using store = await open();
    const large = 'x'.repeat(200_000);
    const { revision } = await write(store, put('/a', '0'));
    for (let i = 0; i < 40; i++) await write(store, put('/a', `${i} ${large}`), put(`/b/${i}`, large));
    const watcher = new Collector(store, '/', revision);
    await watcher.reached(await store.currentRevision());
    expect(watcher.events.filter(({ kv }) => kv.key === '/a').map(({ kv }) => kv.modRevision - revision)).toEqual(
      Array.from({ length: 41 }, (_, i) => i),
    );
    expect(watcher.events.length).toBe(81);
    watcher.close();
  });

  test('a request above the limits of etcd is reported as too large', async () => {
    await using store = await open({
      limits: { maxValueBytes: 1 << 30, maxTxnBytes: 1 << 30, maxTxnOperations: 1_000 },
    });
    for (const size of [1_600_000, 3_000_000]) {
      await expect(write(store, put('/a', 'x'.repeat(size)))).rejects.toMatchObject({ code: 'too-large' });
    }
    const many = Array.from({ length: 129 }, (_, i) => put(`/${i}`, ''));
    await expect(write(store, ...many)).rejects.toMatchObject({ code: 'too-large' });
    expect(await dump(store, '')).toEqual([]);
  });

  test('a watch continues after etcd was killed and restarted, without gaps or duplicates', async () => {
    await using store = await open({ limits: { connectTimeoutMs: 10_000 } });
    const from = (await write(store, put('/n', '0'))).revision;
    const watcher = new Collector(store, '/', from);
    for (let round = 1; round <= 3; round++) {
      await write(store, put('/n', `${round}`));
      await etcd.kill();
      etcd.run();
      // The first request after the restart is a read. A write on the broken connection could have an unknown outcome.
      await eventually(async () => void (await read(store, '/n')));
      await write(store, put('/m', `${round}`));
      await remove(store, '/m');
    }
    await watcher.reached(await store.currentRevision());
    expect(watcher.lines().map((line) => line.replace(/^\d+ /, ''))).toEqual([
      'put /n=0',
      ...[1, 2, 3].flatMap((round) => [`put /n=${round} (${round - 1})`, `put /m=${round}`, `delete /m (${round})`]),
    ]);
    watcher.close();
  });

  test('a watch ends with an error if missed events were compacted while it was disconnected', async () => {
    await using store = await open({ endpoints: [await proxy.address(etcd.url)] });
    await using direct = await open();
    const watcher = new Collector(store, '/', 0);
    await watcher.reached(await store.currentRevision());
    proxy.disconnect();
    await write(direct, put('/a', '1'));
    await remove(direct, '/a');
    const { revision } = await write(direct, put('/a', '2'));
    await direct.compact(revision);
    proxy.open();
    expect((await watcher.ended()).code).toBe('compacted');
  });

  test('a write is unknown if the connection breaks after it was sent, and unavailable before', async () => {
    await using store = await open({ endpoints: [await proxy.address(etcd.url)], limits: quick });
    await write(store, put('/a', '1'));
    proxy.blackhole();
    const lost = write(store, put('/a', '2'));
    await proxy.discarded();
    proxy.disconnect();
    await expect(lost).rejects.toMatchObject({ code: 'unknown' });
    await expect(write(store, put('/a', '3'))).rejects.toMatchObject({ code: 'unavailable' });
    await expect(store.get('/a')).rejects.toMatchObject({ code: 'unavailable' });
    proxy.open();
    await eventually(() => write(store, put('/b', '1')));
    expect(['1', '2']).toContain(await read(store, '/a'));
  });

  test('a write without a timely response is unknown, and a read is unavailable', async () => {
    await using store = await open({ endpoints: [await proxy.address(etcd.url)], limits: { requestTimeoutMs: 200 } });
    proxy.blackhole();
    await expect(write(store, put('/a', '1'))).rejects.toMatchObject({ code: 'unknown' });
    await expect(store.get('/a')).rejects.toMatchObject({ code: 'unavailable' });
    proxy.open();
  });

  test('one working endpoint is enough for reads, writes and watches', async () => {
    const first = await proxy.address(etcd.url);
    const logged: string[] = [];
    const note = ({ endpoint }: { endpoint?: string }, event: string) => void logged.push(`${event} ${endpoint}`);
    const dead = 'http://127.0.0.1:1';
    await using store = await open({ endpoints: [dead, first, etcd.url], log: { info: note, warn: note } });
    const watcher = new Collector(store, '/', 0);
    await write(store, put('/a', '1'));
    proxy.disconnect();
    expect(await read(store, '/a')).toBe('1');
    const { revision } = await write(store, put('/a', '2'));
    await watcher.reached(revision);
    expect(watcher.lines().map((line) => line.replace(/^\d+ /, ''))).toEqual(['put /a=1', 'put /a=2 (1)']);
    expect(logged).toEqual([`etcd endpoint failed ${dead}`, `etcd endpoint failed ${first}`]);
    proxy.open();
  });

  test('another cluster at the same address is refused', async () => {
    await using other = await EtcdProcess.start(program as string, ['--initial-cluster-token=other']);
    const endpoint = await proxy.address(etcd.url);
    await using store = await open({ endpoints: [endpoint], limits: { connectTimeoutMs: 10_000 } });
    const watcher = new Collector(store, '/', 0);
    await watcher.reached(await store.currentRevision());
    proxy.disconnect();
    await proxy.address(other.url);
    await expect(store.get('/a')).rejects.toMatchObject({ code: 'corrupt' });
    expect((await watcher.ended()).code).toBe('corrupt');
    await expect(write(store, put('/a', '1'))).rejects.toMatchObject({ code: 'corrupt' });
  });

  const proxy = new TcpProxy();
  afterAll(() => proxy.close());
});
