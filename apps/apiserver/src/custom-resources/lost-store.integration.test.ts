import { customResourceDefinitions } from '@wherry/api';
import { openMemoryStore, StorageError, type Storage, type WatchHandlers } from '@wherry/store';
import { text } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';

const definition = {
  metadata: { name: 'widgets.shop.example.com' },
  spec: {
    group: 'shop.example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
  },
};

test('objects and custom resources stay available while the caches are filled again', async () => {
  const storage: Storage = await openMemoryStore();
  const followers: WatchHandlers[] = [];
  const [watch, list] = [storage.watch.bind(storage), storage.list.bind(storage)];
  vi.spyOn(storage, 'watch').mockImplementation((prefix, from, handlers) => {
    if (prefix === '/registry/') followers.push(handlers);
    return watch(prefix, from, handlers);
  });
  const cluster = await startTestApiserver({ storage });
  const { client } = cluster;
  const read = () => client.request<object>({ method: 'GET', path: '/apis/shop.example.com/v1', timeoutMs: 20_000 });
  await client.resource(customResourceDefinitions).create(definition as never);
  await eventually(() => read().catch(() => false));
  // The store answers no further list until `answering` is resolved.
  const answering = Promise.withResolvers<void>();
  let asked = 0;
  vi.spyOn(storage, 'list').mockImplementation(async (prefix, options) => {
    asked++;
    await answering.promise;
    return list(prefix, options);
  });
  followers[0]!.onEnd(new StorageError('unavailable', 'gone'));
  await eventually(() => asked > 0);
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve));
  expect(await read()).toMatchObject({ resources: [{ name: 'widgets' }] });
  expect((await client.resource(customResourceDefinitions).list()).items).toHaveLength(1);
  const query = {
    watch: 'true',
    resourceVersion: '0',
    sendInitialEvents: 'false',
    resourceVersionMatch: 'NotOlderThan',
  };
  const path = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const { body: watched } = await client.stream({ method: 'GET', path, query });
  answering.resolve();
  await eventually(() => followers.length > 1);
  // This watch could miss events, so it must end.
  await text(watched);
  expect(await read()).toMatchObject({ resources: [{ name: 'widgets' }] });
  vi.restoreAllMocks();
  await cluster.close();
  await storage[Symbol.asyncDispose]();
});
