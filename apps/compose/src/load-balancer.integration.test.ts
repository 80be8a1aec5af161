import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, test } from 'vitest';
import { serveLoadBalancerPool, type LoadBalancerPool, parseLoadBalancerPool } from './load-balancer.ts';

const servers: Server[] = [];
let balancers: AbortController[] = [];

afterEach(async () => {
  for (const balancer of balancers) balancer.abort();
  balancers = [];
  for (const server of servers.splice(0)) server.close();
});

/** Starts a server that sends its name and then echoes all input. */
async function backend(name: string): Promise<{ host: string; port: number; server: Server }> {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => socket.destroy());
    socket.write(`${name} `);
    socket.pipe(socket);
  });
  servers.push(server);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port, server };
}

async function balancer(backends: LoadBalancerPool['backends']): Promise<number> {
  const balancing = new AbortController();
  balancers.push(balancing);
  return new Promise((resolve, reject) => {
    serveLoadBalancerPool({ host: '127.0.0.1', port: 0, backends }, balancing.signal, resolve).catch(reject);
  });
}

async function sendText(port: number, payload: string): Promise<string> {
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
  socket.end(payload);
  return text(socket);
}

describe('a pool', () => {
  test('is parsed from an argument', () => {
    expect(parseLoadBalancerPool('6443=a:1,b:2/readyz')).toEqual({
      port: 6443,
      backends: [
        { host: 'a', port: 1 },
        { host: 'b', port: 2 },
      ],
      path: '/readyz',
    });
    expect(parseLoadBalancerPool('80=a:1')).toEqual({ port: 80, backends: [{ host: 'a', port: 1 }], path: undefined });
  });

  test.for(['', '80', '80=', '80=a', '80=a:b', 'x=a:1', '80=a:1,,b:2'])('rejects %j', (value) => {
    expect(() => parseLoadBalancerPool(value)).toThrow('expected PORT=HOST:PORT');
  });
});

describe('a load balancer', () => {
  test('forwards data in both directions until both sides have ended', async () => {
    const port = await balancer([await backend('a')]);
    expect(await sendText(port, 'hello')).toBe('a hello');
  });

  test('chooses the backend with the fewest connections', async () => {
    const port = await balancer([await backend('a'), await backend('b')]);
    const open = [1, 2, 3, 4].map(() => connect(port, '127.0.0.1'));
    const names: string[] = [];
    for (const socket of open) names.push(String((await once(socket, 'data'))[0]));
    expect(names.sort()).toEqual(['a ', 'a ', 'b ', 'b ']);
    for (const socket of open) socket.destroy();
  });

  test('uses another backend while one is unreachable', async () => {
    const [a, b] = [await backend('a'), await backend('b')];
    const port = await balancer([a, b]);
    a.server.close();
    await once(a.server, 'close');
    for (const value of ['1', '2', '3']) expect(await sendText(port, value)).toBe(`b ${value}`);
    b.server.close();
    await once(b.server, 'close');
    expect(await sendText(port, 'nobody')).toBe('');
    const replacement = createServer((socket) => socket.end('back'));
    servers.push(replacement);
    replacement.listen(a.port, '127.0.0.1');
    await once(replacement, 'listening');
    expect(await sendText(port, '')).toBe('back');
  });

  test('closes the connections of a backend that no longer responds', async () => {
    const a = await backend('a');
    const port = await balancer([a]);
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'data');
    a.server.close();
    await once(socket, 'close');
  });
});
