import { spawn, type ChildProcess } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { namespace, port, query, service, describeMessage } from './testing/dns-fixture.ts';
import { freePort } from '@wherry/harness/free-port';

/** Static snapshot for the daemon, which runs as a separate process. */
const folder = mkdtempSync(join(tmpdir(), 'cluster-dns-'));
const snapshot = join(folder, 'snapshot.json');
afterAll(() => rmSync(folder, { recursive: true }));

const main = new URL('main.ts', import.meta.url).pathname;
const started: ChildProcess[] = [];
function start(...flags: string[]) {
  const child = spawn(process.execPath, [main, '--bind-address=127.0.0.1', '--upstream=none', ...flags], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  started.push(child);
  return child;
}
afterAll(() => started.forEach((child) => child.kill('SIGKILL')));

let daemon: ChildProcess;
let dnsPort = 0;
const ready = async (): Promise<number> => (await fetch(`http://127.0.0.1:${httpPort}/ready`)).status;
let httpPort = 0;

beforeAll(async () => {
  const objects = [
    { kind: 'Namespace', ...namespace('ns') },
    { kind: 'Service', ...service('web', { clusterIP: '10.96.0.1', ports: [port('http', 80)] }) },
  ];
  writeFileSync(snapshot, JSON.stringify({ kind: 'List', items: objects }));
  httpPort = await freePort();
  daemon = start(
    `--static-snapshot=${snapshot}`,
    '--port=0',
    '--lameduck=200ms',
    '--health-bind-address=',
    `--ready-bind-address=127.0.0.1:${httpPort}`,
    '--metrics-bind-address=127.0.0.1:0',
  );
  for await (const line of createInterface({ input: daemon.stderr! })) {
    const { msg, port: told } = JSON.parse(line) as { msg: string; port?: number };
    if (msg === 'serving DNS') dnsPort = told ?? 0;
    if (msg === 'serving a static snapshot') break;
  }
  daemon.stderr!.resume();
});

async function ask(name: string): Promise<Buffer> {
  const socket = createSocket('udp4');
  socket.send(query(name, 'A'), dnsPort, '127.0.0.1');
  const [answer] = (await once(socket, 'message')) as [Buffer];
  socket.close();
  return answer;
}

test('serves a static snapshot and reports ready', async () => {
  expect(describeMessage(await ask('web.ns.svc.cluster.local')).answers).toEqual([
    'web.ns.svc.cluster.local 30 A 10.96.0.1',
  ]);
  expect(describeMessage(await ask('www.example')).rcode).toBe('SERVFAIL');
  expect(await ready()).toBe(200);
});

test('answers during the lameduck time and exits with code 0', async () => {
  const exited = once(daemon, 'exit');
  daemon.kill('SIGTERM');
  expect(describeMessage(await ask('web.ns.svc.cluster.local')).answers).toHaveLength(1);
  expect(await exited).toEqual([0, null]);
});

test.each([
  ['--cluster-domain=a..b', '"a..b" is not a DNS domain'],
  ['--upstream=dns.example', 'not the address of a DNS server: "dns.example"'],
  ['--ready-bind-address=nowhere', '--ready-bind-address: expected ADDRESS:PORT'],
  [`--static-snapshot=${folder}/none.json`, 'no such file or directory'],
])('exits with an error message for %s', async (flag, reason) => {
  const child = start(
    '--port=0',
    '--health-bind-address=',
    '--metrics-bind-address=',
    `--ready-bind-address=127.0.0.1:0`,
    flag,
  );
  let log = '';
  child.stderr.on('data', (data: Buffer) => (log += data.toString()));
  expect(await once(child, 'exit')).toEqual([1, null]);
  // Quotes in the reason are escaped in the JSON log.
  expect(log.replaceAll('\\', '')).toContain(reason);
});
