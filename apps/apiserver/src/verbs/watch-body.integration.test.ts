import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { createGunzip, gunzipSync } from 'node:zlib';
import { configMaps } from '@wherry/api';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { configMap } from '../testing/objects.ts';

const data = { text: 'x'.repeat(600_000) };
const watchList = 'sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
  for (const name of ['a', 'b', 'c']) await cluster.client.resource(configMaps).create(configMap(name, data));
});
afterAll(() => cluster.close());

const urlOf = (query: string) => `${cluster.server.url}/api/v1/namespaces/default/configmaps?watch=1&${query}`;

function accepting(encoding: string) {
  const { ca, cert, key } = cluster.config;
  return { ca, cert, key, headers: { 'accept-encoding': encoding } };
}

async function watch(query: string, encoding = 'gzip'): Promise<IncomingMessage> {
  const [response] = (await once(get(urlOf(query), accepting(encoding)), 'response')) as [IncomingMessage];
  onTestFinished(() => void response.destroy());
  return response;
}

test('each event of a compressed watch can be read as soon as it is sent', async () => {
  const response = await watch(watchList);
  expect(response.headers).toMatchObject({ 'content-encoding': 'gzip', vary: 'Accept-Encoding' });
  const lines = createInterface(response.pipe(createGunzip()))[Symbol.asyncIterator]();
  const next = async (): Promise<unknown> => JSON.parse((await lines.next()).value as string);
  for (const type of ['ADDED', 'ADDED', 'ADDED', 'BOOKMARK']) expect(await next()).toMatchObject({ type });
  await cluster.client.resource(configMaps).create(configMap('d', data));
  expect(await next()).toMatchObject({ object: { metadata: { name: 'd' }, data } });
});

test('a compressed watch ends as a complete gzip file', async () => {
  const body = await buffer(await watch(`${watchList}&timeoutSeconds=1`));
  expect(gunzipSync(body).length).toBeGreaterThan(10 * body.length);
});

test.each([
  ['without sendInitialEvents', 'allowWatchBookmarks=true', 'gzip'],
  ['of few objects', `${watchList}&labelSelector=none`, 'gzip'],
  ['of a client without gzip', watchList, 'identity'],
])('a watch %s is not compressed', async (_, query, encoding) => {
  const { statusCode, headers } = await watch(query, encoding);
  expect([statusCode, headers['content-encoding']]).toEqual([200, undefined]);
});

test('a watch over a WebSocket is not compressed', async () => {
  const socket = new WebSocket(urlOf(watchList), accepting('gzip'));
  onTestFinished(() => socket.terminate());
  const [message] = (await once(socket, 'message')) as [Buffer];
  expect(JSON.parse(message.toString())).toMatchObject({ type: 'ADDED' });
});
