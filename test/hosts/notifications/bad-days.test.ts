// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync, statfsSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { pods } from '@wherry/api';
import { ConcurrencyLimit } from '@wherry/basics';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { issue, readKeyPair, writeKeyPair } from '@wherry/pki';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { peerSpec } from '../../harness/hosts/peers.ts';
import { ok, run } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { type Lab, longWaitMs, startLab } from './lab.ts';

const podCount = 1_000;
let lab: Lab;

beforeAll(async () => {
  lab = await startLab({ interval: '10s', delay: '30s' });
});
afterAll(() => lab?.[Symbol.asyncDispose]());

async function expectStatus(pattern: RegExp): Promise<void> {
  await eventually(() => expect(lab.owner.ssh('host1', 'sudo wherry status >&2')).rejects.toThrow(pattern), longWaitMs);
}

test('with a receiver that hangs, redirects or answers 429, backups and renewals go on, and status shows it', async () => {
  let answer = (_response: ServerResponse): unknown => undefined;
  const requests: string[] = [];
  const receiver = createServer((request, response) => {
    requests.push(request.url!);
    answer(response);
  }).listen(8091, lab.address);
  await once(receiver, 'listening');
  onTestFinished(() => receiver.close().closeAllConnections());
  await lab.apply({ url: `http://${lab.address}:8091/hook`, format: 'slack' });
  await lab.deploy('shop', 1, { image: 'missing' });
  await expectStatus(/no message was delivered since .*: the receiver did not answer within 10 s/);

  const [host] = lab.hosts;
  const pki = host.virtual.pathOf('/etc/wherry/pki');
  const backups = host.virtual.pathOf('/var/lib/wherry/backups');
  const commonName = 'front-proxy-client';
  const now = new Date(Date.now() - 300 * 86_400_000);
  const old = await issue((await readKeyPair(pki, 'front-proxy-ca'))!, { commonName, usages: ['client'], now });
  await writeKeyPair(pki, commonName, old);
  for (const name of readdirSync(backups)) rmSync(join(backups, name));
  await host.maintainOften();
  await eventually(() => {
    expect(readFileSync(join(pki, `${commonName}.crt`), 'utf8')).not.toBe(old.cert);
    expect(readdirSync(backups).join()).toContain('.backup');
  }, longWaitMs);

  const sendTest = () => lab.owner.ssh('host1', 'sudo wherry notifications test');
  answer = (response) => response.writeHead(302, { location: '/elsewhere' }).end();
  await expect(sendTest()).rejects.toThrow('answered 302 Found; redirects are not followed');
  answer = (response) => response.writeHead(429, { 'retry-after': '600' }).end();
  await expect(sendTest()).rejects.toThrow('answered 429');
  await expectStatus(/no message was delivered since .*: the receiver answered 429 Too Many Requests/);
  expect(new Set(requests)).toEqual(new Set(['/hook']));
  console.log(`The receiver got ${requests.length} requests.`);

  await lab.apply({});
  expect(await lab.take(1)).toEqual([expect.stringMatching(/^1 new problem\n.*Deployment shop cannot start/)]);
  await lab.owner.kubectl(['delete', 'deployment', 'shop']);
  expect(await lab.take(1)).toEqual(['all clear\nNo problem is left with Deployment default/shop.']);
  await lab.expectQuiet();
  await lab.owner.ssh('host1', 'sudo wherry status');
});

test('a full disk of a control plane is one message', async () => {
  const filler = lab.hosts[2].virtual.pathOf('/var/lib/filler');
  const { bavail, bsize } = statfsSync(lab.hosts[2].folder);
  await ok('fallocate', [`--length=${bavail * bsize}`, filler]);
  // The blocks that are reserved for root go too.
  for (let size = 2 ** 30; size >= 4_096; size /= 2) await run('fallocate', [`--length=${size}`, `${filler}-${size}`]);
  await expect(lab.owner.ssh('host3', 'sudo wherry backup --scheduled')).rejects.toThrow();
  const [message] = await lab.take(1);
  expect(message).toMatch(/^1 new problem\nNode host3 takes no new pods, because it has the condition DiskPressure/);
  await ok('sh', ['-c', 'rm "$0"*', filler]);
  expect(await lab.take(1)).toEqual(['all clear\nNo problem is left with Node host3.']);
  await lab.expectQuiet();
});

test('1,000 failing pods are few and short messages', async () => {
  const spec = { ...peerSpec(), nodeSelector: { disk: 'missing' } };
  await lab.apply({ excludedNamespaces: ['default'] });
  await using client = new RestClient(loadKubeconfig({ path: lab.owner.file('admin.kubeconfig') }).config);
  const limit = new ConcurrencyLimit(10);
  const create = (name: string) => client.resource(pods).create({ metadata: { name, namespace: 'default' }, spec });
  await Promise.all(Array.from({ length: podCount }, (_, index) => limit.run(() => create(`pod-${index}`))));
  await lab.apply({});
  const [message] = await lab.take(1);
  expect(message).toMatch(/^1 new problem\n.*No node can run .* The same applies to .* and 994 more/);
  expect(message!.length).toBeLessThan(2_000);
  await client.request({ method: 'DELETE', path: '/api/v1/namespaces/default/pods', timeoutMs: longWaitMs });
  expect(await lab.take(1)).toEqual([expect.stringMatching(/^all clear\nNo problem is left with Pod default\/pod-/)]);
  await lab.expectQuiet();
});
