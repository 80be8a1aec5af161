import { Server, Socket } from 'node:net';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { configMaps, pods } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { connectionReset, startCluster, type Cluster } from './index.ts';

const metadata = { name: 'web', namespace: 'default' };
const socketCalls = [vi.spyOn(Server.prototype, 'listen'), vi.spyOn(Socket.prototype, 'connect')];
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster({ sockets: false, realistic: true, nodes: { pods: () => ({ log: ['hello'] }) } });
});
afterAll(async () => {
  await cluster.stop();
  const calls = socketCalls.flatMap((spy): unknown[] => spy.mock.calls);
  vi.restoreAllMocks();
  expect(calls).toEqual([]);
});

test('a cluster without sockets runs a pod, and serves its log and its metrics', async () => {
  await cluster.client.resource(pods).create({ metadata, spec: { containers: [{ name: 'c', image: 'nginx' }] } });
  await cluster.clock.advance('1m');
  const get = (path: string) => cluster.client.request({ method: 'GET', path });
  expect(await get('/api/v1/namespaces/default/pods/web/log')).toContain('hello');
  expect(await get('/apis/metrics.k8s.io/v1/namespaces/default/pods/web')).toMatchObject({ metadata });
});

test('requests without sockets are authenticated, authorized and validated', async () => {
  await using stranger = new RestClient({ ...cluster.config, token: 'wrong' });
  await expect(stranger.resource(pods).list()).rejects.toMatchObject({ code: 401 });
  await using jane = new RestClient(await cluster.clientConfig('jane', ['a', 'b']));
  await expect(jane.resource(pods).list()).rejects.toThrow('User "jane" cannot list');
  const create = (data: Record<string, string>) => cluster.client.resource(configMaps).create({ metadata, data });
  await expect(create({ 'no key': '' })).rejects.toMatchObject({ code: 422 });
  await expect(create({ large: 'x'.repeat(2 ** 22) })).rejects.toMatchObject({ code: 413 });
});

test('a lost response without sockets has an unknown outcome', async () => {
  cluster.faults.inject({ client: 'admin', verb: 'create', times: 1 }, connectionReset());
  await expect(cluster.client.resource(configMaps).create({ metadata })).rejects.toMatchObject({ sent: true });
  expect(await cluster.client.resource(configMaps).get('web', metadata)).toMatchObject({ metadata });
});

test('kubeconfigs, upgrades and ports are refused without sockets', async () => {
  await expect(cluster.writeKubeconfig()).rejects.toThrow('has no kubeconfig');
  await expect(cluster.kubeconfigFor({ user: 'jane' })).rejects.toThrow('has no kubeconfig');
  await expect(cluster.client.webSocket('/x', {}, [])).rejects.toThrow('cannot be upgraded');
  await expect(startCluster({ sockets: false, port: 6443 })).rejects.toThrow('needs sockets');
});
