import { once } from 'node:events';
import { createServer as createProxy } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { createCa, issue } from '@wherry/pki';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { fetchJson } from './fetch-json.ts';

const ca = await createCa('issuer');
const names = { commonName: 'login', dnsNames: ['login.test'], ipAddresses: ['127.0.0.1'] };
const redirects: Record<string, string> = { '/moved': '/good', '/loop': '/loop', '/plain': 'http://127.0.0.1/' };
const server = createServer(await issue(ca, { ...names, usages: ['server'] }), ({ url = '' }, response) => {
  if (url in redirects) response.writeHead(302, { location: redirects[url] }).end();
  else response.end(url === '/large' ? '"'.padEnd(2 * 1024 * 1024, 'x') : '{"a":1}');
});
await once(server.listen(0, '127.0.0.1'), 'listening');
afterAll(() => void server.close());
const { port } = server.address() as AddressInfo;
const origin = `https://127.0.0.1:${port}`;

test('documents are fetched only with a trusted certificate, up to a maximum size', async () => {
  expect(await fetchJson(`${origin}/good`, ca.cert)).toEqual({ a: 1 });
  await expect(fetchJson(`${origin}/good`, undefined)).rejects.toThrow('certificate');
  await expect(fetchJson(`${origin}/large`, ca.cert)).rejects.toThrow('larger than');
});

test('up to ten redirects are followed, and only to HTTPS', async () => {
  expect(await fetchJson(`${origin}/moved`, ca.cert)).toEqual({ a: 1 });
  await expect(fetchJson(`${origin}/loop`, ca.cert)).rejects.toThrow('more than 10 times');
  await expect(fetchJson(`${origin}/plain`, ca.cert)).rejects.toThrow('does not use https');
});

test('HTTPS_PROXY is used, the issuer is still verified, and errors do not show the password', async () => {
  const proxy = createProxy().on('connect', ({ url }, client) => {
    if (url === 'refused.test:443') return void client.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    const target = connect(port, '127.0.0.1').on('error', () => client.destroy());
    client.on('error', () => target.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(target).pipe(client);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void (proxy.close(), vi.unstubAllEnvs()));
  vi.stubEnv('https_proxy', `http://me:hunter2@127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  expect(await fetchJson('https://login.test/moved', ca.cert)).toEqual({ a: 1 });
  await expect(fetchJson('https://other.test/', ca.cert)).rejects.toThrow('does not match');
  await expect(fetchJson('https://refused.test/', ca.cert)).rejects.toThrow(/via http:\/\/127\.0\.0\.1.*403/);
});
