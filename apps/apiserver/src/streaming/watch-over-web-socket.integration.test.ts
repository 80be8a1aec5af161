import { configMaps } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const path = '/api/v1/namespaces/default/configmaps';

test('each event of a watch is a WebSocket message', async () => {
  await cluster.client.resource(configMaps).create({ metadata: { name: 'before', namespace: 'default' } });
  const socket = await cluster.client.webSocket(path, { watch: '1' }, []);
  const events: string[] = [];
  socket.on('message', (data: Buffer) => {
    const { type, object } = JSON.parse(data.toString()) as { type: string; object: { metadata: { name: string } } };
    events.push(`${type} ${object.metadata.name}`);
  });
  await eventually(() => events.includes('ADDED before'));
  await cluster.client.resource(configMaps).create({ metadata: { name: 'after', namespace: 'default' } });
  await eventually(() => events.includes('ADDED after'));
  socket.close();
});

test('a watch closes its WebSocket normally after timeoutSeconds', async () => {
  const socket = await cluster.client.webSocket(path, { watch: '1', timeoutSeconds: '1' }, []);
  expect(await new Promise((resolve) => socket.once('close', resolve))).toBe(1000);
});

test('a rejected watch gets an HTTP response', async () => {
  const refused = cluster.client.webSocket('/api/v1/nothings', { watch: '1' }, []);
  await expect(refused).rejects.toThrow(/404|could not find the requested resource/);
});
