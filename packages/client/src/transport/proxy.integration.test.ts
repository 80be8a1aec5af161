import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer as createHttpServer, type IncomingMessage } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { createSecureServer } from 'node:http2';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { tlsIdentity } from '../client-config.ts';
import { RestClient } from '../rest/rest-client.ts';
import { openTunnel } from './proxy.ts';

const pem = (name: string): string => readFileSync(new URL(`../testing/${name}`, import.meta.url), 'utf8');
const pair = { cert: pem('localhost.crt'), key: pem('localhost.key') };
const ping = { method: 'GET', path: '/ping' } as const;

/** Returns the address of a server that lasts as long as the test. */
async function listen(server: Server): Promise<string> {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => socket.destroy())));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function startServer(protocol: 'http' | 'https' | 'h2'): Promise<string> {
  const servers = {
    http: () => createHttpServer(),
    https: () => createHttpsServer(pair),
    h2: () => createSecureServer({ ...pair, allowHTTP1: true }),
  };
  const server: Server = servers[protocol]();
  server.on('request', (_request, response: Socket) => response.end('pong'));
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    if (request.headers.upgrade === 'websocket')
      new WebSocketServer({ noServer: true }).handleUpgrade(request, socket, head, (peer) => peer.send('message'));
    else socket.write('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: test\r\n\r\nbytes');
  });
  return `${protocol === 'http' ? 'http' : 'https'}://${await listen(server)}`;
}

/** Starts a proxy that connects everybody to one server, and records the credentials and target of each tunnel. */
async function startProxy(scheme: string, server: string): Promise<{ proxyUrl: string; tunnels: string[] }> {
  const tunnels: string[] = [];
  const relay = (socket: Socket, tunnel: string): void => {
    tunnels.push(tunnel);
    const upstream = connect(Number(new URL(server).port), '127.0.0.1').on('error', () => socket.destroy());
    socket.on('error', () => upstream.destroy());
    socket.pipe(upstream).pipe(socket);
  };
  const serveSocks = async (socket: Socket): Promise<void> => {
    const answer = async (...reply: number[]): Promise<Buffer> => {
      const [message] = (await once(socket, 'data')) as [Buffer];
      socket.write(Buffer.from(reply));
      return message;
    };
    await answer(5, 2);
    const login = String(await answer(1, 0));
    const target = await answer(5, 0, 0, 1, 0, 0, 0, 0, 0, 0);
    relay(
      socket,
      `${login.slice(2, 4)}:${login.slice(5)} ${target.subarray(4, 8).join('.')}:${target.readUInt16BE(8)}`,
    );
  };
  const webProxy: Server = scheme === 'https' ? createHttpsServer(pair) : createHttpServer();
  webProxy.on('connect', ({ url, headers }: IncomingMessage, socket: Socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    relay(socket, `${atob(headers['proxy-authorization']!.slice('Basic '.length))} ${url}`);
  });
  const proxy = scheme === 'socks5' ? createServer((socket) => void serveSocks(socket)) : webProxy;
  return { proxyUrl: `${scheme}://me:p%40ss@${await listen(proxy)}`, tunnels };
}

for (const scheme of ['http', 'https', 'socks5']) {
  test.for(['http', 'https', 'h2'] as const)(
    `all connections to an %s server use the ${scheme} proxy`,
    async (protocol) => {
      const server = await startServer(protocol);
      const { proxyUrl, tunnels } = await startProxy(scheme, server);
      // A direct connection would reach this address, which serves nothing.
      const address = await listen(createServer((socket) => socket.destroy()));
      await using client = new RestClient({
        servers: [`${new URL(server).protocol}//${address}`],
        ca: pair.cert,
        proxyUrl,
      });
      expect(await client.request(ping)).toBe('pong');
      const webSocket = await client.webSocket('/exec', {}, []);
      expect(String((await once(webSocket, 'message'))[0])).toBe('message');
      webSocket.terminate();
      const { socket } = await client.upgrade('/exec', 'test');
      expect(String(await once(socket, 'data'))).toBe('bytes');
      socket.destroy();
      expect(new Set(tunnels)).toEqual(new Set([`me:p@ss ${address}`]));
    },
  );
}

test('the server behind a proxy is verified, and so is an https proxy', async () => {
  const server = await startServer('h2');
  const { proxyUrl, tunnels } = await startProxy('https', server);
  await using distrusting = new RestClient({ servers: [server], proxyUrl });
  await expect(distrusting.request(ping)).rejects.toThrow(/proxyconnect .*certificate/);
  expect(tunnels).toEqual([]);
  await using misnaming = new RestClient({ servers: [server], ca: pair.cert, tlsServerName: 'other', proxyUrl });
  await expect(misnaming.request(ping)).rejects.toThrow(`${server}: Hostname/IP does not match`);
});

test.for(['http', 'h2'] as const)(
  'the refusal of a proxy is reported without its password, for %s',
  async (protocol) => {
    const server = await startServer(protocol);
    const proxy = await listen(createServer((socket) => socket.resume().end('HTTP/1.1 403 Forbidden\r\n\r\n')));
    await using client = new RestClient({ servers: [server], proxyUrl: `http://me:secret@${proxy}` });
    const message = `${server}: proxyconnect ${proxy}: 403 Forbidden`;
    await expect(client.request(ping)).rejects.toMatchObject({ message, sent: false });
  },
);

test.for(['http', 'https', 'socks5'])('a silent %s proxy has a time limit', async (scheme) => {
  const address = await listen(createServer());
  const tunnel = openTunnel(
    new URL(`${scheme}://${address}`),
    new URL(`https://${address}`),
    tlsIdentity({ servers: [] }),
    20,
  );
  await expect(tunnel).rejects.toThrow(/within 20 ms|timed out/);
});

test.for(['proxy:3128', 'ftp://proxy', 'socks5://', 'http://a b'])('the proxy %s is refused', (proxyUrl) => {
  expect(() => new RestClient({ servers: ['https://server'], proxyUrl })).toThrow("invalid 'proxy-url'");
});
