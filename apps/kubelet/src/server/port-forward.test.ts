import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { duplexPair } from 'node:stream';
import { text } from 'node:stream/consumers';
import { SpdyConnection } from '@wherry/streaming';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PodDialer } from '../runtime/docker/streams/pod-dialer.ts';
import { parseForwardedPorts, PortForwardPairs } from './port-forward.ts';

let server: Server;
let port: number;
beforeAll(async () => {
  server = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  ({ port } = server.address() as AddressInfo);
});
afterAll(() => server.close());

function client(): SpdyConnection {
  const [clientEnd, serverEnd] = duplexPair();
  const dial = async (to: number) => {
    const socket = connect({ port: to, host: '127.0.0.1', allowHalfOpen: true });
    await once(socket, 'connect');
    return socket;
  };
  const pairs = new PortForwardPairs({ name: 'p', uid: 'u', dial });
  new SpdyConnection('server', serverEnd, pairs.addStream);
  return new SpdyConnection('client', clientEnd);
}

const headers = (streamtype: string, to: number, requestid: string) => ({ streamtype, port: String(to), requestid });

test('a forwarded connection has a stream for data and one for errors, and each direction ends on its own', async () => {
  const spdy = client();
  const error = await spdy.open(headers('error', port, '0'));
  error.end();
  const data = await spdy.open(headers('data', port, '0'));
  data.end('x'.repeat(300_000));
  expect((await text(data)).length).toBe(300_000);
  expect(await text(error)).toBe('');
  spdy.destroy();
});

test('a connection that the pod resets ends without an error, and later ones work', async () => {
  const resetting = createServer((socket) => socket.once('data', () => socket.resetAndDestroy())).listen(
    0,
    '127.0.0.1',
  );
  await once(resetting, 'listening');
  const { port: other } = resetting.address() as AddressInfo;
  const spdy = client();
  const error = await spdy.open(headers('error', other, '0'));
  error.end();
  const data = await spdy.open(headers('data', other, '0'));
  data.on('error', () => undefined).resume();
  data.write('x');
  expect(await text(error)).toBe('');
  const [next, nextError] = [await spdy.open(headers('data', port, '1')), await spdy.open(headers('error', port, '1'))];
  nextError.end();
  next.end('hi');
  expect(await text(next)).toBe('hi');
  spdy.destroy();
  resetting.close();
});

test('the error stream contains the reason of a failed connection', async () => {
  const spdy = client();
  const data = await spdy.open(headers('data', 1, '7'));
  const error = await spdy.open(headers('error', 1, '7'));
  data.on('error', () => undefined).resume();
  expect(await text(error)).toMatch(/^error forwarding port 1 to pod p, uid u: .*ECONNREFUSED/);
  spdy.destroy();
});

test.each([
  { streamtype: 'data', port: '0', requestid: '1' },
  { streamtype: 'data', port: '65536', requestid: '1' },
  { streamtype: 'else', port: '80', requestid: '1' },
  { streamtype: 'data', requestid: '1' },
])('a stream with the headers %j is reset', async (given) => {
  const spdy = client();
  const stream = await spdy.open(given as Record<string, string>);
  stream.on('error', () => undefined).resume();
  if (!stream.closed) await once(stream, 'close');
  spdy.destroy();
});

test('invalid ports in the query are rejected', () => {
  const ports = (query: string) => parseForwardedPorts(new URLSearchParams(query));
  expect(ports('port=80,81&port=82')).toEqual([80, 81, 82]);
  expect(() => ports('')).toThrow('query parameter "port" is required');
  expect(() => ports('port=')).toThrow('query parameter "port" cannot be empty');
  expect(() => ports('port=0')).toThrow('unable to parse "0" as a port');
  expect(() => ports(`port=${'1,'.repeat(200)}1`)).toThrow('too many ports');
});

test('for pods on the host’s network, the kubelet connects to localhost of the node', async () => {
  const socket = await new PodDialer().dialHost(port);
  socket.end('hi');
  expect(await text(socket)).toBe('hi');
});
