import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { apiServices, endpointSlices, getCondition, services } from '@wherry/api';
import { createCa, issue } from '@wherry/pki';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { RawClient } from '../testing/raw-client.ts';
import { RemoteApi } from './remote-api.ts';

const group = 'shop.example.com';
const path = `/apis/${group}/v1`;
/** Serves an empty group-version, and prints its port. With this backlog, the kernel accepts two connections for it. */
const program = `
  const list = { kind: 'APIResourceList', groupVersion: '${group}/v1', resources: [] };
  const server = require('node:https').createServer({ cert: process.env.CERT, key: process.env.KEY });
  server.on('request', (request, response) => response.end(JSON.stringify(list)));
  server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => console.log(server.address().port));`;

let cluster: TestApiserver;
let admin: RawClient;
let server: ChildProcess;
let port: number;
const held: Socket[] = [];

beforeAll(async () => {
  const { cert, key } = await issue(await createCa('shop-ca'), { commonName: 'shop', usages: ['server'] });
  server = spawn(process.execPath, ['-e', program], {
    env: { CERT: cert, KEY: key },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [line] = (await once(server.stdout!, 'data')) as [Buffer];
  port = Number(line.toString());
  cluster = await startTestApiserver();
  admin = new RawClient(cluster.config);
  const spec = { type: 'ExternalName', externalName: '127.0.0.1' };
  await cluster.client.resource(services).create({ metadata: { name: 'shop', namespace: 'default' }, spec });
  await cluster.client.resource(apiServices).create({
    metadata: { name: `v1.${group}` },
    spec: {
      group,
      version: 'v1',
      groupPriorityMinimum: 1_500,
      versionPriority: 10,
      insecureSkipTLSVerify: true,
      service: { name: 'shop', namespace: 'default', port },
    },
  });
  await available('True');
});
afterAll(async () => {
  for (const socket of held) socket.destroy();
  server?.kill('SIGKILL');
  admin?.close();
  await cluster?.close();
});

const available = (status: string) =>
  eventually(async () => {
    const object = await cluster.client.resource(apiServices).get(`v1.${group}`);
    const condition = getCondition(object.status?.conditions, 'Available');
    expect(condition?.status).toBe(status);
    return condition!;
  });

/** Makes the server disappear like a lost host: its connections stay open, and new ones get no answer. */
async function loseServer(): Promise<void> {
  server.kill('SIGSTOP');
  held.push(...Array.from({ length: 4 }, () => connect({ host: '127.0.0.1', port }).on('error', () => undefined)));
  await eventually(() => expect(held.filter(({ connecting }) => !connecting)).toHaveLength(2));
}

test('a request on the idle connection of a lost server fails soon, and later ones fail at once', async () => {
  expect((await admin.send('GET', `${path}/widgets`)).status).toBe(200);
  await loseServer();
  const { status, body } = await admin.send('GET', `${path}/widgets`);
  const message = `error trying to reach service: dial tcp 127.0.0.1:${port}: i/o timeout`;
  expect([status, (JSON.parse(body.toString()) as { message: string }).message]).toEqual([503, message]);
  expect(await available('False')).toMatchObject({
    reason: 'FailedDiscoveryCheck',
    message: `failing or missing response from https://127.0.0.1:${port}${path}: dial tcp 127.0.0.1:${port}: i/o timeout`,
  });
  expect((await admin.send('GET', `${path}/widgets`)).body.toString()).toBe('service unavailable\n');
  expect((await admin.send('GET', '/apis')).status).toBe(200);
  for (const socket of held.splice(0)) socket.destroy();
  server.kill('SIGCONT');
  await available('True');
});

test('a change of the Service or its endpoints causes a check', async () => {
  const checkNow = vi.spyOn(RemoteApi.prototype, 'checkNow');
  const causesCheck = async (change: () => Promise<unknown>) => {
    checkNow.mockClear();
    await change();
    await eventually(() => expect(checkNow).toHaveBeenCalled());
  };
  const slices = cluster.client.resource(endpointSlices);
  const metadata = { name: 'shop-1', namespace: 'default', labels: { 'kubernetes.io/service-name': 'shop' } };
  await causesCheck(() => slices.create({ metadata, addressType: 'IPv4', endpoints: [] }));
  await causesCheck(() => slices.delete('shop-1', { namespace: 'default' }));
  await causesCheck(() => cluster.client.resource(services).delete('shop', { namespace: 'default' }));
  expect(await available('False')).toMatchObject({ reason: 'ServiceNotFound' });
});
