import { connect as connectHttp2, createServer } from 'node:http2';
import { connect, createServer as createTcpServer, type AddressInfo, type Socket } from 'node:net';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { Http2Transport } from './http2-transport.ts';
import { ConnectionError, type TransportResponse } from './transport.ts';

/** A server that counts pings, behind a proxy that can drop all data without closing the connections. */
async function startServerBehindProxy() {
  let pings = 0;
  const server = createServer((_request, response) => void response.write('x'));
  server.on('session', (session) => session.on('ping', () => pings++));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', () => resolve()));
  const sockets: Socket[] = [];
  let dropData = false;
  const proxy = createTcpServer((inner) => {
    const outer = connect((server.address() as AddressInfo).port, '127.0.0.1');
    sockets.push(inner, outer);
    inner.on('data', (data) => !dropData && outer.write(data));
    outer.on('data', (data) => !dropData && inner.write(data));
    inner.on('close', () => outer.destroy());
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', () => resolve()));
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  return {
    transport: new Http2Transport(url, connectHttp2(url), { idleMs: 20, pingTimeoutMs: 100 }),
    pings: () => pings,
    dropData() {
      dropData = true;
    },
    [Symbol.dispose]() {
      for (const socket of sockets) socket.destroy();
      proxy.close();
      server.close();
    },
  };
}

const get = { method: 'GET', path: '/', headers: {} };

/** Whether the response body has ended. */
function endOf({ body }: TransportResponse): () => boolean {
  let ended = false;
  body
    .on('error', () => undefined)
    .on('close', () => {
      ended = true;
    });
  body.resume();
  return () => ended;
}

test('detects a peer that no longer responds on an open connection', async () => {
  using wire = await startServerBehindProxy();
  const { transport } = wire;
  const watch = await transport.request(get);
  const ended = endOf(watch);
  await eventually(() => wire.pings() >= 3);
  expect(transport.usable).toBe(true);
  wire.dropData();
  await expect(transport.request(get)).rejects.toBeInstanceOf(ConnectionError);
  await eventually(ended);
  expect(transport.usable).toBe(false);
  expect(watch.complete()).toBe(false);
});

test('detects a dead peer also for a watch on a retired connection', async () => {
  using wire = await startServerBehindProxy();
  const { transport } = wire;
  const watch = await transport.request(get);
  const ended = endOf(watch);
  transport.retire();
  await expect(transport.request(get)).rejects.toBeInstanceOf(ConnectionError);
  const before = wire.pings();
  await eventually(() => wire.pings() >= before + 3);
  expect([transport.usable, transport.ended, ended()]).toEqual([false, false, false]);
  wire.dropData();
  await eventually(ended);
  expect(watch.complete()).toBe(false);
  expect(transport.ended).toBe(true);
});

test('closes a retired connection after the last response', async () => {
  using wire = await startServerBehindProxy();
  const { transport } = wire;
  const watches = [await transport.request(get), await transport.request(get)];
  const ended = watches.map(endOf);
  transport.retire();
  watches[0]?.body.destroy();
  await eventually(() => ended[0]?.() === true);
  expect(transport.ended).toBe(false);
  watches[1]?.body.destroy();
  await eventually(() => transport.ended);
});
