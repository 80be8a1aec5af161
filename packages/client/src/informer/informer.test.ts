import { configMaps, type ConfigMap } from '@wherry/api';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { sendJson, startFakeServer, type Response } from '../testing/fake-server.ts';
import { Informer } from './informer.ts';
import { RestClient } from '../rest/rest-client.ts';

const configMap = (name: string, version: number): ConfigMap => ({
  metadata: { name, namespace: 'n', resourceVersion: String(version) },
});
const frame = (type: string, object: unknown): string => `${JSON.stringify({ type, object })}\n`;
const list = (version: number, items: ConfigMap[]): unknown => ({
  kind: 'ConfigMapList',
  apiVersion: 'v1',
  metadata: { resourceVersion: String(version) },
  items,
});
const expired = {
  kind: 'Status',
  status: 'Failure',
  reason: 'Expired',
  code: 410,
  message: 'too old resource version',
};

/** Starts a server that answers lists and watches with prepared responses, in order. */
function scripted(lists: unknown[], watches: ((response: Response) => void)[]) {
  return (request: { url?: string | undefined }, response: Response): void => {
    if (request.url?.includes('watch=true') === true) {
      const next = watches.shift();
      if (next === undefined) response.write('\n');
      else next(response);
    } else sendJson(response, 200, lists.shift());
  };
}

function record(informer: Informer<ConfigMap>): string[] {
  const log: string[] = [];
  const record = (o: ConfigMap): string => `${o.metadata.name}@${o.metadata.resourceVersion}`;
  informer.addHandler({
    onAdd: (o) => void log.push(`add ${record(o)}`),
    onUpdate: (old, o) => void log.push(`update ${record(old)} ${record(o)}`),
    onDelete: (o) => void log.push(`delete ${record(o)}`),
  });
  return log;
}

test('updates its store by list and watch, and resumes from the last bookmark without a second list', async () => {
  await using server = await startFakeServer(
    scripted(
      [list(5, [configMap('a', 1), configMap('b', 2)])],
      [
        (response) => {
          response.write(frame('MODIFIED', configMap('a', 6)) + frame('DELETED', configMap('b', 7)));
          response.write(frame('ADDED', configMap('c', 8)));
          response.end(frame('BOOKMARK', { metadata: { resourceVersion: '20' } }));
        },
      ],
    ),
  );
  await using client = new RestClient(server.config);
  const informer = new Informer(client, configMaps, {
    indexers: { version: (o) => [o.metadata.resourceVersion ?? ''] },
  });
  const log = record(informer);
  const controller = new AbortController();
  const running = informer.run(controller.signal);
  await informer.waitForSync();
  expect(log).toEqual(['add a@1', 'add b@2']);
  await eventually(() => server.requests.length === 3);
  expect(log.slice(2)).toEqual(['update a@1 a@6', 'delete b@7', 'add c@8']);
  expect(informer.store.list().map((o) => o.metadata.name)).toEqual(['a', 'c']);
  expect(informer.store.get('n/a')).toMatchObject({ apiVersion: 'v1', kind: 'ConfigMap' });
  expect(informer.store.byIndex('version', '8')).toHaveLength(1);
  expect(informer.store.byIndex('version', '1')).toHaveLength(0);
  expect(server.requests.map((request) => /[?&](resourceVersion=\d+)/.exec(request)?.[1])).toEqual([
    'resourceVersion=0',
    'resourceVersion=5',
    'resourceVersion=20',
  ]);
  controller.abort();
  await running;
});

test('lists again after 410 and reports only the differences', async () => {
  await using server = await startFakeServer(
    scripted(
      [
        list(5, [configMap('a', 1), configMap('b', 2), configMap('c', 3)]),
        list(50, [configMap('a', 1), configMap('b', 40), configMap('d', 41)]),
      ],
      [(response) => response.end(frame('ERROR', expired))],
    ),
  );
  await using client = new RestClient(server.config);
  const informer = new Informer(client, configMaps);
  const log = record(informer);
  const controller = new AbortController();
  const running = informer.run(controller.signal);
  await eventually(() => server.requests.length === 4);
  expect(log.slice(3)).toEqual(['update b@2 b@40', 'add d@41', 'delete c@3']);
  expect(informer.lastResourceVersion).toBe('50');
  controller.abort();
  await running;
});

test('reports an unreachable server and keeps retrying', async () => {
  const expiredStatus = await startFakeServer(() => undefined);
  await expiredStatus.close();
  const errors: unknown[] = [];
  await using client = new RestClient(expiredStatus.config);
  const informer = new Informer(client, configMaps, { onError: (error) => void errors.push(error) });
  const controller = new AbortController();
  const running = informer.run(controller.signal);
  await eventually(() => errors.length === 1);
  await using _back = await startFakeServer(scripted([list(5, [configMap('a', 1)])], []), { port: expiredStatus.port });
  await informer.waitForSync();
  expect(informer.store.size).toBe(1);
  controller.abort();
  await running;
});

test('reports an error for a watch that the server closes at once', async () => {
  await using server = await startFakeServer((request, response) =>
    request.url?.includes('watch=true') ? void response.end() : sendJson(response, 200, list(5, [])),
  );
  await using client = new RestClient(server.config);
  const errors: unknown[] = [];
  const informer = new Informer(client, configMaps, { onError: (error) => void errors.push(error) });
  const controller = new AbortController();
  const running = informer.run(controller.signal);
  await eventually(() => errors.length > 0);
  controller.abort();
  await running;
  expect(errors[0]).toEqual(new Error('the server closed the watch too early'));
});

test('does not hide an exception in a handler', async () => {
  await using server = await startFakeServer(
    scripted([list(5, [])], [(r) => void r.write(frame('ADDED', configMap('a', 6)))]),
  );
  await using client = new RestClient(server.config);
  const informer = new Informer(client, configMaps);
  informer.addHandler({
    onAdd() {
      throw new Error('a defect');
    },
  });
  await expect(informer.run(new AbortController().signal)).rejects.toThrow('a defect');
});

// After a restore of the store, another object can even have the same resourceVersion.
test.each([1, 8])('reports a new uid at version %i as a deletion and an addition', async (version) => {
  const withUid = (uid: string, { metadata }: ConfigMap): ConfigMap => ({ metadata: { ...metadata, uid } });
  await using server = await startFakeServer(
    scripted(
      [list(5, [withUid('old', configMap('a', 1))]), list(9, [withUid('new', configMap('a', version))])],
      [(response) => response.end(frame('ERROR', expired))],
    ),
  );
  await using client = new RestClient(server.config);
  const informer = new Informer(client, configMaps);
  const log = record(informer);
  const updates: unknown[] = [];
  informer.addHandler({ onUpdate: (old, object) => void updates.push(old.metadata.uid, object.metadata.uid) });
  const stop = new AbortController();
  const running = informer.run(stop.signal);
  await eventually(() => informer.lastResourceVersion === '9');
  stop.abort();
  await running;
  expect(log).toEqual(['add a@1', 'delete a@1', `add a@${version}`]);
  expect(updates).toEqual(['old', 'new']);
});

test('lists the newest objects when revisions go back', async () => {
  const details = { causes: [{ reason: 'ResourceVersionTooLarge' }], retryAfterSeconds: 1 };
  const tooLarge = { kind: 'Status', status: 'Failure', reason: 'Timeout', code: 504, details };
  const lists = [list(900, [configMap('a', 900), configMap('b', 800)]), list(7, [configMap('a', 5)])];
  await using server = await startFakeServer(scripted(lists, [(response) => sendJson(response, 504, tooLarge)]));
  await using client = new RestClient(server.config);
  const informer = new Informer(client, configMaps);
  const log = record(informer);
  const stop = new AbortController();
  const running = informer.run(stop.signal);
  await eventually(() => informer.lastResourceVersion === '7').finally(() => stop.abort());
  await running;
  expect(log.slice(2)).toEqual(['update a@900 a@5', 'delete b@800']);
});
