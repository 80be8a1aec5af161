import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer, request, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { HttpError } from './http-error.ts';
import { NodeLogs } from './node-logs.ts';

let root: string;
let server: Server;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'node-logs-'));
  const dir = join(root, 'log');
  await mkdir(join(dir, 'pods'), { recursive: true });
  await mkdir(join(root, 'log-private'));
  const files = { 'log/syslog': '0123456789', 'log/<b> #1': '', 'log-private/key': 'key', 'container.log': 'hello' };
  for (const [name, content] of Object.entries(files)) await writeFile(join(root, name), content);
  const links = { '0.log': '../../container.log', inside: '../syslog', file: '../../log-private/key', dir: root };
  for (const [name, target] of Object.entries(links)) await symlink(target, join(dir, 'pods', name));
  execFileSync('mkfifo', [join(dir, 'pods/pipe')]);
  const options = { dir, containerLogs: () => [join(root, 'container.log')] };
  await mkdir(join(dir, 'wherry'));
  await writeFile(join(dir, 'wherry/example.log'), 'started');
  server = createServer((incoming, response) => {
    const enableSystemLogQuery = incoming.headers['queries'] !== 'off';
    new NodeLogs(options, { enableSystemLogQuery }).serve(incoming, response).catch((error: unknown) => {
      response.writeHead(error instanceof HttpError ? error.code : 500).end();
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterAll(async () => {
  server.close();
  await rm(root, { recursive: true });
});

async function get(path: string, headers = {}, method = 'GET'): Promise<string> {
  const { port } = server.address() as AddressInfo;
  const sent = request({ host: '127.0.0.1', port, path, headers, method, agent: false }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return `${response.statusCode} ${response.headers.location ?? (await text(response))}`;
}

test('a directory is a list of links, in which names stay text', async () => {
  expect(await get('/logs/')).toContain(
    '<pre>\n<a href="%3Cb%3E%20%231">&#60;b&#62; #1</a>\n<a href="pods/">pods/</a>\n<a href="syslog">syslog</a>\n<a href="wherry/">wherry/</a>\n</pre>\n',
  );
});

test.each([
  ['/logs/syslog', '200 0123456789'],
  ['/logs/%3Cb%3E%20%231', '200 '],
  ['/logs/pods/inside', '200 0123456789'],
  ['/logs/pods/0.log', '200 hello'],
  ['/logs/pods', '301 ./pods/'],
  ['/logs', '301 ./logs/'],
  ['/logs/?query=/syslog', '200 0123456789'],
  ['/logs/?query=example&query=absent', '200 started\nlog not found for absent\n'],
  [
    '/logs/?query=example&tailLines=1',
    '200 \noptions present and query resolved to log files for [example]\ntry without specifying options\n',
  ],
  ['/logs/?query=../log-private/key', '406 '],
  ['/logs/?query=pods/file', '406 '],
  ['/logs/?query=pods/pipe', '406 '],
])('%s is answered with %j', async (path, expected) => {
  expect(await get(path)).toBe(expected);
});

test.each([
  ['2-4', '206 234'],
  ['7-', '206 789'],
  ['-2', '206 89'],
  ['8-99', '206 89'],
  ['10-', '416 '],
  ['0-1,4-5', '200 0123456789'],
])('the range %s of a file is %j', async (range, expected) => {
  expect(await get('/logs/syslog', { range: `bytes=${range}` })).toBe(expected);
});

test.each([
  'missing',
  '..%2Flog-private%2Fkey',
  'pods%2F..%2F..%2Fcontainer.log',
  'pods/file',
  'pods/dir/',
  'pods/dir/log-private/key',
  'pods/pipe',
  'syslog/x',
  '%00',
  '%zz',
])('/logs/%s is not found', async (path) => {
  expect(await get(`/logs/${path}`)).toBe('404 ');
});

test('logs can only be read', async () => {
  expect(await get('/logs/syslog', {}, 'DELETE')).toBe('405 ');
});

test('without the flag, a query is ignored', async () => {
  expect(await get('/logs/?query=example', { queries: 'off' })).toBe(await get('/logs/'));
});
