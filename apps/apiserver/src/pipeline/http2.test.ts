import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { connect as connect2, constants, createServer, type Http2Server, type OutgoingHttpHeaders } from 'node:http2';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { isResponseClosed, waitForDrain } from '../request/connection.ts';
import { headersTimeoutMs, http2Options, openSession } from './http2.ts';
import { readBody } from './read-body.ts';

/** A server without TLS, which makes no difference for the protocol. */
let server: Http2Server;
const sockets: Socket[] = [];

beforeEach(async () => {
  server = createServer(http2Options as object);
  server.on('session', openSession).on('connection', (socket: Socket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
});

afterEach(() => {
  vi.useRealTimers();
  for (const socket of sockets.splice(0)) socket.destroy();
  server.close();
});

const port = () => (server.address() as AddressInfo).port;
const session = () => connect2(`http://127.0.0.1:${port()}`, { maxSessionMemory: 1_000 }).on('error', () => undefined);
const disconnected = { code: 400, message: 'the client closed the connection' };

/** Starts a request, and returns both of its ends. */
async function start(headers: OutgoingHttpHeaders, client = session()) {
  const stream = client.request(headers).on('error', () => undefined);
  const [request, response] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
  return { stream, request, response };
}

test('bodies of all sizes arrive complete, many at the same time', async () => {
  server.on('request', (request, response) => {
    void readBody(request as unknown as IncomingMessage).then((body) => response.end(body ?? ''));
  });
  const client = session();
  const sizes = [0, 1, 16_385, 65_535, 300_000, 3 * 1024 * 1024];
  const echo = async (n: number): Promise<boolean> => {
    const body = Buffer.alloc(sizes[n % sizes.length]!, `${n}-`);
    return body.equals(await buffer(client.request({ ':method': 'POST' }).end(body)));
  };
  expect(await Promise.all(Array.from({ length: 24 }, (_, n) => echo(n)))).not.toContain(false);
});

test('requests share the socket of their connection, and the authority is their host', async () => {
  const client = session();
  const first = await start({ ':authority': 'example.org' }, client);
  const second = await start({}, client);
  expect(first.request.headers.host).toBe('example.org');
  first.stream.close(constants.NGHTTP2_CANCEL);
  await once(first.response, 'close');
  expect(first.request.socket).toBe(second.request.socket);
  expect(first.request.socket.remoteAddress).toBe('127.0.0.1');
});

test('too many headers only reset the stream', async () => {
  const client = connect2(`http://127.0.0.1:${port()}`, { maxSendHeaderBlockLength: 1_000_000 });
  const headers = { x: Array<string>(16_385).fill('a') };
  await expect(buffer(client.on('error', () => undefined).request(headers))).rejects.toThrow('ENHANCE_YOUR_CALM');
  expect((await start({}, client)).request.method).toBe('GET');
});

test('a response waits for a client that does not read', async () => {
  const { stream, response } = await start({});
  response.writeHead(200);
  expect(response.write(Buffer.alloc(1_000_000))).toBe(false);
  expect(response.writableLength).toBe(1_000_000);
  const drained = waitForDrain(response);
  stream.resume();
  await drained;
  expect([response.writableLength, isResponseClosed(response)]).toEqual([0, false]);
});

test('large unsent responses do not keep a connection from starting requests', async () => {
  const client = session();
  const body = Buffer.alloc(8 * 1024 * 1024);
  for (let n = 0; n < 20; n++) (await start({}, client)).response.write(body);
  expect((await start({ ':path': '/next' }, client)).request.url).toBe('/next');
});

test.each(['GET', 'HEAD', 'POST'])('the response to a cancelled %s request is closed', async (method) => {
  const { stream, response } = await start({ ':method': method });
  stream.close(constants.NGHTTP2_CANCEL);
  await once(response, 'close');
  expect(isResponseClosed(response)).toBe(true);
});

test('a destroyed response resets the stream, so that the client does not take it for complete', async () => {
  const { stream, response } = await start({});
  response.writeHead(200).write('part', () => response.destroy());
  await expect(buffer(stream)).rejects.toThrow('NGHTTP2_INTERNAL_ERROR');
});

test('a request that was cancelled while it waited does not run without its body', async () => {
  const { stream, request, response } = await start({ ':method': 'PUT' });
  await new Promise<void>((resolve) => stream.end('{"dryRun":["All"]}', resolve));
  stream.close(constants.NGHTTP2_CANCEL);
  await once(response, 'close');
  await expect(readBody(request)).rejects.toMatchObject(disconnected);
});

test('the beginning of a cancelled body is not taken for the whole body', async () => {
  const { stream, request } = await start({ ':method': 'POST' });
  const body = readBody(request);
  stream.write('{}');
  await once(request, 'data');
  stream.destroy(new Error('cancelled'));
  await expect(body).rejects.toMatchObject(disconnected);
});

test('a response ends a request whose body is incomplete', async () => {
  const { stream, request, response } = await start({ ':method': 'POST' });
  const rejected = expect(readBody(request)).rejects.toMatchObject(disconnected);
  stream.write('{}');
  await once(request, 'data');
  const received: string[] = [];
  stream.on('data', (chunk: Buffer) => received.push(chunk.toString()));
  response.writeHead(504).end('too late');
  await Promise.all([rejected, once(response, 'close'), once(stream, 'close')]);
  expect([received.join(''), stream.rstCode]).toEqual(['too late', constants.NGHTTP2_NO_ERROR]);
});

test('a client that never starts HTTP/2 is disconnected', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const socket = connect(port(), '127.0.0.1').resume();
  await once(server, 'session');
  const { response } = await start({});
  vi.advanceTimersByTime(headersTimeoutMs);
  await once(socket, 'close');
  expect(isResponseClosed(response)).toBe(false);
});

const [headersFrame, resetFrame, settingsFrame, goAwayFrame, windowFrame, continuationFrame] = [1, 3, 4, 7, 8, 9];
const [ack, endHeaders] = [1, 4];
/** GET / with the scheme http and the authority x. */
const get = [0x82, 0x84, 0x86, 0x01, 0x01, 0x78];

function frame(type: number, flags: number, stream: number, payload: number[] = []): Buffer {
  const head = Buffer.from([0, 0, payload.length, type, flags, 0, 0, 0, 0]);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, Buffer.from(payload)]);
}

/** Returns the frames of many requests, each followed by a further frame. */
function requests(count: number, next: (stream: number) => Buffer[] = () => []): Buffer[] {
  const streams = Array.from({ length: count }, (_, n) => 2 * n + 1);
  return streams.flatMap((stream) => [frame(headersFrame, endHeaders, stream, get), ...next(stream)]);
}

test.each<[string, Buffer[]]>([
  [
    'endless headers (CVE-2024-27316)',
    [frame(headersFrame, 0, 1, get), ...Array.from({ length: 100 }, () => frame(continuationFrame, 0, 1))],
  ],
  ['many cancelled streams (CVE-2023-44487)', requests(3_000, (id) => [frame(resetFrame, 0, id, [0, 0, 0, 8])])],
  [
    'streams that make the server reset them (CVE-2025-8671)',
    requests(3_000, (id) => [frame(windowFrame, 0, id, [0, 0, 0, 0])]),
  ],
  ['more than 1,000 streams at once', [frame(settingsFrame, ack, 0), ...requests(1_001)]],
])('a client that sends %s is disconnected', async (_what, frames) => {
  server.on('request', () => undefined);
  const socket = connect(port(), '127.0.0.1');
  socket.write(Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame(settingsFrame, 0, 0)]));
  const chunks: Buffer[] = [];
  socket.on('error', () => undefined).on('data', (chunk: Buffer) => chunks.push(chunk));
  await once(socket, 'data');
  socket.write(Buffer.concat(frames));
  await new Promise((resolve) => socket.once('close', resolve));
  const received = Buffer.concat(chunks);
  const types: number[] = [];
  for (let at = 0; at < received.length; at += 9 + received.readUIntBE(at, 3)) types.push(received[at + 3]!);
  expect(types).toContain(goAwayFrame);
});
