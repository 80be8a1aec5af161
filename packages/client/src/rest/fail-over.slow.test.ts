import { createServer as createTcpServer, type AddressInfo, type Socket } from 'node:net';
import { configMaps, type ConfigMap } from '@wherry/api';
import { expect, test, vi } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { sendJson, startFakeServer } from '../testing/fake-server.ts';
import { Informer } from '../informer/informer.ts';
import { RestClient } from './rest-client.ts';
import { ConnectionError } from '../transport/transport.ts';

const answering = (from: string) => startFakeServer((_request, response) => sendJson(response, 200, { from }));

test('stays with a working server when the previous one returns', async () => {
  const first = await answering('a');
  await using second = await answering('b');
  const servers = [...first.config.servers, ...second.config.servers];
  await using client = new RestClient({ ...first.config, servers });
  const read = () => client.request({ method: 'GET', path: '/r' });
  expect(await read()).toEqual({ from: 'a' });
  await first.close();
  expect(await read()).toEqual({ from: 'b' });
  await using back = await startFakeServer((_request, response) => sendJson(response, 200, { from: 'a' }), {
    port: first.port,
  });
  expect(await read()).toEqual({ from: 'b' });
  expect(back.requests).toEqual([]);
});

test('tries another server after a 503 response before it waits', async () => {
  await using first = await startFakeServer((_request, response) =>
    sendJson(response, 503, {}, { 'retry-after': '30' }),
  );
  await using second = await answering('b');
  const servers = [...first.config.servers, ...second.config.servers];
  await using client = new RestClient({ ...first.config, servers });
  // After a 503 response a write can also be retried on another server, because the first one has not processed it.
  expect(await client.request({ method: 'POST', path: '/w', body: {} })).toEqual({ from: 'b' });
  expect(await client.request({ method: 'POST', path: '/w', body: {} })).toEqual({ from: 'b' });
  expect(first.requests).toHaveLength(1);
});

test('tries each server once before it waits for Retry-After', async () => {
  const busy = () => startFakeServer((_request, response) => sendJson(response, 503, {}, { 'retry-after': '30' }));
  await using first = await busy();
  await using second = await busy();
  const servers = [...first.config.servers, ...second.config.servers];
  await using client = new RestClient({ ...first.config, servers });
  const stop = new AbortController();
  const asked = client.request({ method: 'GET', path: '/r', signal: stop.signal });
  await eventually(() => first.requests.length === 1 && second.requests.length === 1);
  stop.abort(new Error('enough'));
  await expect(asked).rejects.toThrow();
  expect([first.requests.length, second.requests.length]).toEqual([1, 1]);
});

test('repeats a lost read on another server, but never a write with an unknown outcome', async () => {
  await using first = await startFakeServer(() => first.dropConnections());
  await using second = await answering('b');
  const servers = [...first.config.servers, ...second.config.servers];
  await using reader = new RestClient({ ...first.config, servers });
  expect(await reader.request({ method: 'GET', path: '/r' })).toEqual({ from: 'b' });
  await using writer = new RestClient({ ...first.config, servers });
  await expect(writer.request({ method: 'POST', path: '/w', body: {} })).rejects.toMatchObject({
    name: 'ConnectionError',
    sent: true,
  });
  expect(second.requests).toEqual(['GET /r']);
  expect(await writer.request({ method: 'POST', path: '/w', body: {} })).toEqual({ from: 'b' });
});

test('keeps a watch open on the previous server until it ends', async () => {
  let serving = true;
  await using first = await startFakeServer((request, response) => {
    if (request.url === '/watch') response.write('one\n');
    else if (serving) sendJson(response, 200, { from: 'a' });
    else sendJson(response, 503, {}, { 'retry-after': '30' });
  });
  await using second = await answering('b');
  const servers = [...first.config.servers, ...second.config.servers];
  await using client = new RestClient({ ...first.config, servers });
  const watch = await client.stream({ method: 'GET', path: '/watch' });
  const receivedEvents: string[] = [];
  let ended = false;
  watch.body.on('error', () => undefined);
  watch.body.on('data', (chunk: Buffer) => receivedEvents.push(chunk.toString()));
  watch.body.on('close', () => {
    ended = true;
  });
  serving = false;
  expect(await client.request({ method: 'GET', path: '/r' })).toEqual({ from: 'b' });
  await eventually(() => receivedEvents.length === 1);
  expect(ended).toBe(false);
  client.close();
  await eventually(() => ended);
});

test('fails over from a server that accepts connections but does not respond', async () => {
  const sockets: Socket[] = [];
  const silent = createTcpServer((socket) => void sockets.push(socket.on('error', () => undefined)));
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', () => resolve()));
  await using second = await answering('b');
  const servers = [`https://127.0.0.1:${(silent.address() as AddressInfo).port}`, ...second.config.servers];
  await using client = new RestClient({ ...second.config, servers });
  expect(await client.request({ method: 'POST', path: '/w', body: {} })).toEqual({ from: 'b' });
  for (const socket of sockets) socket.destroy();
  silent.close();
});

test('opens separate connections to the next server if the current one is unreachable', async () => {
  const first = await startFakeServer((_request, response) => sendJson(response, 200, { from: 'a' }), {
    protocol: 'http1',
  });
  await using second = await startFakeServer((_request, response) => sendJson(response, 403, {}), {
    protocol: 'http1',
  });
  await using client = new RestClient({ servers: [...first.config.servers, ...second.config.servers] });
  await client.request({ method: 'GET', path: '/r' });
  await first.close();
  await expect(client.upgrade('/exec', 'SPDY/3.1')).rejects.toMatchObject({ code: 403 });
  await expect(client.webSocket('/exec', {}, [])).rejects.toMatchObject({ code: 403 });
});

test('reports an error if all servers are unreachable', async () => {
  const all = await Promise.all([answering('a'), answering('b')]);
  for (const server of all) await server.close();
  await using client = new RestClient({ ...all[0]!.config, servers: all.flatMap(({ config }) => config.servers) });
  await expect(client.request({ method: 'GET', path: '/r' })).rejects.toBeInstanceOf(ConnectionError);
});

test('continues an informer across servers, with each change once and a single list', async () => {
  const first = await startTestApiserver();
  const { storage } = first;
  const second = await startTestApiserver({ storage });
  const ports = [first.server.port, second.server.port];
  const servers = [...first.config.servers, ...second.config.servers];
  await using watching = new RestClient({ ...first.config, servers });
  const informer = new Informer(watching, configMaps, { namespace: 'default' });
  const receivedEvents: string[] = [];
  const record = (what: string, object: ConfigMap): void =>
    void receivedEvents.push(`${what} ${object.metadata.name} ${object.metadata.resourceVersion}`);
  informer.addHandler({
    onAdd: (object) => record('add', object),
    onUpdate: (_old, object) => record('update', object),
  });
  const requests = vi.spyOn(watching, 'request');
  const stop = new AbortController();
  const running = informer.run(stop.signal);
  await informer.waitForSync(stop.signal);
  receivedEvents.length = 0;
  const expectedEvents: string[] = [];
  let alive = [first, second];
  for (let round = 0; round < 4; round++) {
    const resource = alive[round % alive.length]!.client.resource(configMaps);
    for (let i = 0; i < 10; i++) {
      const name = `c${round}-${i}`;
      const created = await resource.create({ metadata: { name, namespace: 'default' }, data: { value: 'one' } });
      const changed = await resource.update({ ...created, data: { value: 'two' } });
      expectedEvents.push(
        `add ${name} ${created.metadata.resourceVersion}`,
        `update ${name} ${changed.metadata.resourceVersion}`,
      );
    }
    // One server stops while events are being sent, and returns before the other one stops.
    const stoppedPort = alive[0]!;
    const port = ports[0]!;
    await stoppedPort.server.close();
    stoppedPort.client.close();
    const back = await startTestApiserver({ storage, securePort: port });
    alive = [alive[1]!, back];
    ports.push(ports.shift()!);
  }
  await eventually(() => receivedEvents.length >= expectedEvents.length);
  expect(receivedEvents).toEqual(expectedEvents);
  expect(requests).toHaveBeenCalledTimes(1);
  stop.abort();
  await running;
  for (const cluster of alive) await cluster.close();
  await storage[Symbol.asyncDispose]();
});
