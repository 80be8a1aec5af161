import { createHash } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { download, type DownloadOptions } from './download.ts';

const content = 'kind: Example\n';
const sha256 = createHash('sha256').update(content).digest('hex');

async function serve(handler?: http.RequestListener): Promise<{ server: http.Server; host: string }> {
  const server = http.createServer(handler).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { server, host: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

async function get(url: string, options: Partial<DownloadOptions> = {}): Promise<string> {
  const defaults = { sha256, maxBytes: 1_000, timeoutMs: 60_000, env: {}, signal: new AbortController().signal };
  return String(await download(url, { ...defaults, ...options }));
}

test('a download follows redirects, but not forever', async () => {
  const { host } = await serve(({ url }, response) => {
    if (url === '/file') response.end(content);
    else response.writeHead(302, { location: url === '/release' ? '/file' : url }).end();
  });
  expect(await get(`http://${host}/release`)).toBe(content);
  await expect(get(`http://${host}/loop`)).rejects.toThrow('the server redirected more than 10 times');
});

test('other content, an error page and an endless response are rejected', async () => {
  const { host } = await serve(({ url }, response) => {
    if (url === '/endless') response.write('x'.repeat(1_001));
    else response.writeHead(url === '/other' ? 200 : 404).end('other');
  });
  await expect(get(`http://${host}/other`)).rejects.toThrow(new RegExp(`checksum is \\w{64} instead of ${sha256}`));
  await expect(get(`http://${host}/gone`)).rejects.toThrow('the server responded with 404 Not Found');
  await expect(get(`http://${host}/endless`)).rejects.toThrow('it is larger than 1000 bytes');
});

test.for(['/silent', '/slow'])('the server %s is given up at the time limit', async (path) => {
  const { host } = await serve(({ url }, response) => {
    if (url !== '/slow') return;
    const timer = setInterval(() => response.write('x'), 20);
    response.on('close', () => clearInterval(timer));
  });
  const slow = get(`http://${host}${path}`, { timeoutMs: 200, maxBytes: 1e6 });
  await expect(slow).rejects.toThrow('it took longer than 0.2 seconds');
});

test('an interruption ends a download', async () => {
  const stop = new AbortController();
  const { host } = await serve(() => stop.abort(new Error('interrupted')));
  await expect(get(`http://${host}/`, { signal: stop.signal })).rejects.toThrow('interrupted');
});

test('a server that cannot be reached is reported as being offline', async () => {
  const { server, host } = await serve();
  await once(server.close(), 'close');
  await expect(get(`http://${host}/`)).rejects.toThrow(`this host seems to be offline (connect ECONNREFUSED ${host})`);
});

test('HTTP_PROXY is used, except for the hosts in NO_PROXY', async () => {
  const origin = await serve((_, response) => response.writeHead(403).end());
  const proxy = await serve(({ url }, response) => response.end(url === `http://${origin.host}/file` ? content : ''));
  const env = { HTTP_PROXY: `http://${proxy.host}` };
  expect(await get(`http://${origin.host}/file`, { env })).toBe(content);
  await expect(get(`http://${origin.host}/file`, { env: { ...env, NO_PROXY: '127.0.0.1' } })).rejects.toThrow('403');
});

test('the refusal of HTTPS_PROXY is reported without its password', async () => {
  const [origin, proxy] = [await serve(), await serve()];
  proxy.server.on('connect', (_, socket: Duplex) => socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n'));
  const env = { HTTPS_PROXY: `http://me:hunter2@${proxy.host}` };
  const message = await get(`https://${origin.host}/`, { env }).catch((error: Error) => error.message);
  expect(message).toContain('407');
  expect(message).not.toContain('hunter2');
});

test('a proxy that does not respond is given up at the time limit', async () => {
  const [origin, proxy] = [await serve(), await serve()];
  proxy.server.on('connect', (_, socket: Duplex) => socket.resume().on('end', () => socket.destroy()));
  const options = { env: { HTTPS_PROXY: `http://${proxy.host}` }, timeoutMs: 200 };
  await expect(get(`https://${origin.host}/`, options)).rejects.toThrow('it took longer than 0.2 seconds');
});
