// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { apiServices, getCondition, nodes, pods, services, type Pod } from '@wherry/api';
import type { ClientConfig } from '@wherry/client';
import { Health, parseFlags, versionInfo, type Logger } from '@wherry/daemon';
import { createMetrics } from '@wherry/daemon/metrics';
import { createCa, issue, type KeyPair } from '@wherry/pki';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { metricsFlags } from './flags.ts';
import { runMetricsServer } from './shell/run-metrics-server.ts';
import { kubeletMetrics, nodeWithKubelet, startFakeKubelet, type FakeKubelet } from './testing/fake-kubelet.ts';

const group = 'metrics.k8s.io';
const versions = ['v1', 'v1beta1'];
const base = `/apis/${group}/v1beta1`;

/** A metrics-server in this process. */
interface RunningServer {
  readonly port: number;
  /** Logged warnings by node. */
  readonly failures: Map<string, Error>;
  readonly health: Health;
  stop(): Promise<void>;
}

let cluster: TestApiserver;
let server: RunningServer;
let stranger: KeyPair;
const kubelets: FakeKubelet[] = [];

async function startMetricsServer(config: ClientConfig): Promise<RunningServer> {
  const flags = await parseFlags({ name: 'metrics-server', description: '', version: '' }, metricsFlags, [
    '--bind-address=127.0.0.1',
    '--secure-port=0',
    '--kubelet-preferred-address-types=InternalIP',
    '--kubelet-use-node-status-port',
    '--kubelet-request-timeout=2s',
  ]);
  const serving = Promise.withResolvers<number>();
  const failures = new Map<string, Error>();
  const log = {
    info: (fields: { port?: number }, message?: string) => message === 'serving' && serving.resolve(fields.port!),
    warn: ({ node, err }: { node?: string; err: Error }) => node && failures.set(node, err),
    error: ({ err }: { err: Error }) => serving.reject(err),
    debug: () => undefined,
  } as unknown as Logger;
  const stop = new AbortController();
  const health = new Health();
  const context = { flags, log, signal: stop.signal, health, metrics: createMetrics(), version: versionInfo };
  const running = runMetricsServer(context, config);
  running.catch(serving.reject);
  const port = await serving.promise;
  return {
    port,
    failures,
    health,
    async stop() {
      stop.abort();
      await running;
    },
  };
}

async function addNode(name: string, respond: (response: ServerResponse) => void, serving = cluster.serving) {
  const kubelet = await startFakeKubelet(serving, respond);
  kubelets.push(kubelet);
  await cluster.client.resource(nodes).create(nodeWithKubelet(name, kubelet.port, { zone: name }));
  return kubelet;
}

const healthy = (response: ServerResponse): void => {
  const containers = {
    'default/web/app': { cpuCores: 0.1, memoryBytes: 2 ** 24 },
    'default/gone/app': { cpuCores: 1, memoryBytes: 2 ** 24 },
  };
  response.end(kubeletMetrics(Date.now(), { cpuCores: 0.5, memoryBytes: 2 ** 30 }, containers));
};

beforeAll(async () => {
  const [proxyCa, strangerCa] = await Promise.all([createCa('front-proxy-ca'), createCa('stranger')]);
  const proxyClient = await issue(proxyCa, { commonName: 'front-proxy-client', usages: ['client'] });
  stranger = await issue(strangerCa, { commonName: 'stranger', ipAddresses: ['127.0.0.1'], usages: ['server'] });
  const requestHeader = {
    clientCa: proxyCa.cert,
    allowedNames: ['front-proxy-client'],
    usernameHeaders: ['X-Remote-User'],
    uidHeaders: ['X-Remote-Uid'],
    groupHeaders: ['X-Remote-Group'],
    extraHeaderPrefixes: ['X-Remote-Extra-'],
  };
  cluster = await startTestApiserver({ proxyClient, authentication: { requestHeader } });
  const { client } = cluster;
  const pod = { metadata: { name: 'web', namespace: 'default', labels: { app: 'web' } }, spec: podSpec };
  await client.resource(pods).create(pod as Pod);
  server = await startMetricsServer(cluster.config);
  const spec = { type: 'ExternalName', externalName: '127.0.0.1' };
  await client.resource(services).create({ metadata: { name: 'metrics-server', namespace: 'kube-system' }, spec });
  for (const version of versions)
    await client.resource(apiServices).create({
      metadata: { name: `${version}.${group}` },
      spec: {
        group,
        version,
        groupPriorityMinimum: 100,
        versionPriority: 100,
        insecureSkipTLSVerify: true,
        service: { name: 'metrics-server', namespace: 'kube-system', port: server.port },
      },
    });
});
afterAll(async () => {
  await server?.stop();
  for (const kubelet of kubelets) kubelet.close();
  await cluster?.close();
});

const podSpec = { nodeName: 'good', containers: [{ name: 'app', image: 'web:1' }] };
const get = <T>(path: string): Promise<T> => cluster.client.request<T>({ method: 'GET', path });

interface Named {
  metadata: { name: string };
}
const namesOf = async (path: string): Promise<string[]> =>
  (await get<{ items: Named[] }>(base + path)).items.map(({ metadata }) => metadata.name);

test('the apiserver serves the usage of nodes and pods, whatever other kubelets do', async () => {
  expect(await server.health.answer('/readyz/metric-storage-ready')).toMatchObject({ status: 500 });
  await addNode('hanging', () => undefined);
  await addNode('untrusted', healthy, stranger);
  await addNode('failing', (response) => void response.writeHead(503).end('not now'));
  const { headers } = await addNode('good', healthy);
  await eventually(async () => expect(await namesOf('/nodes')).toEqual(['good']));
  expect(await get(`${base}/nodes/good`)).toMatchObject({
    kind: 'NodeMetrics',
    metadata: { name: 'good', labels: { zone: 'good' } },
    usage: { cpu: expect.stringMatching(/^(49999\d+n|500m|500\d+n)$/) as string, memory: '1Gi' },
  });
  // The pod "gone" exists only for its kubelet.
  expect(await get(`${base}/namespaces/default/pods?labelSelector=app%3Dweb`)).toMatchObject({
    items: [{ metadata: { name: 'web' }, containers: [{ name: 'app', usage: { memory: '16Mi' } }] }],
  });
  expect(await namesOf('/pods')).toEqual(['web']);
  expect(await server.health.answer('/readyz')).toMatchObject({ status: 200 });
  expect(headers).not.toHaveProperty('x-remote-user');
  await eventually(async () => expect(server.failures.get('hanging')?.message).toBe('no response within 2000 ms'));
  expect(server.failures.get('untrusted')?.message).toMatch(/certificate/);
  expect(server.failures.get('failing')?.message).toBe('the kubelet returned status 503: not now');
});

test('a user with 2,000 groups can read metrics', async () => {
  const groups = [...Array.from({ length: 2_000 }, (_, index) => `team-${index}`), 'system:masters'];
  const headers = { 'impersonate-user': 'jane', 'impersonate-group': groups };
  const { cert, key } = cluster.config;
  const [code] = await direct(`${base}/nodes`, { port: cluster.server.port, cert, key, headers });
  expect(code).toBe(200);
});

test('errors reach the client as upstream words them', async () => {
  await expect(get(`${base}/nodes/none`)).rejects.toMatchObject({ code: 404, message: 'node "none" not found' });
  await expect(get(`${base}/nodes?labelSelector=a%3D%3D%3Db`)).rejects.toMatchObject({ code: 400 });
  await expect(get(`${base}/things`)).rejects.toMatchObject({ code: 404 });
});

test('the values of a node disappear with it', async () => {
  await cluster.client.resource(nodes).delete('good');
  await eventually(async () => expect(await namesOf('/nodes')).toEqual([]));
  expect(await namesOf('/pods')).toEqual([]);
});

test.for(versions)('discovery and OpenAPI of the apiserver include the metrics in %s', async (version) => {
  const path = `apis/${group}/${version}`;
  const url = await eventually(async () => {
    const { paths } = await get<{ paths: Record<string, { serverRelativeURL: string }> }>('/openapi/v3');
    expect(paths).toHaveProperty([path]);
    return paths[path]!.serverRelativeURL;
  });
  const { components } = await get<{ components: { schemas: object } }>(url);
  expect(Object.keys(components.schemas)).toContain(`io.k8s.metrics.pkg.apis.metrics.${version}.PodMetrics`);
  const { definitions } = await get<{ definitions: object }>('/openapi/v2');
  expect(Object.keys(definitions)).toContain(`io.k8s.metrics.pkg.apis.metrics.${version}.PodMetrics`);
  const service = await cluster.client.resource(apiServices).get(`${version}.${group}`);
  expect(getCondition(service.status?.conditions, 'Available')?.status).toBe('True');
});

/** Sends a request to the metrics-server itself, unless the options have another port. */
async function direct(path: string, options: object): Promise<[code: number | undefined, message: string]> {
  const where = { host: '127.0.0.1', port: server.port, path, rejectUnauthorized: false, agent: false };
  const [response] = (await once(request({ ...where, ...options }).end(), 'response')) as [IncomingMessage];
  const body = await text(response);
  return [response.statusCode, body.startsWith('{') ? (JSON.parse(body) as { message: string }).message : body];
}

test('only users with permission read metrics, and only a front proxy can name another user', async () => {
  const headers = { 'x-remote-user': 'root', 'x-remote-group': 'system:masters' };
  const denied = (user: string): string =>
    `nodes.metrics.k8s.io is forbidden: User "${user}" cannot list resource "nodes" in API group "metrics.k8s.io" at the cluster scope`;
  expect(await direct(`${base}/nodes`, { headers })).toEqual([403, denied('system:anonymous')]);
  const { cert, key } = await cluster.configFor('jane');
  expect(await direct(`${base}/nodes`, { cert, key, headers })).toEqual([403, denied('jane')]);
  expect(await direct('/metrics', { cert, key })).toEqual([403, 'forbidden: User "jane" cannot get path "/metrics"']);
  expect(await direct(`${base}/nodes`, { headers: { authorization: 'Bearer wrong' } })).toEqual([401, 'Unauthorized']);
  const { cert: adminCert, key: adminKey } = cluster.config;
  const [code, metrics] = await direct('/metrics', { cert: adminCert, key: adminKey });
  expect([code, metrics]).toEqual([
    200,
    expect.stringMatching(/^metrics_server_kubelet_request_total\{success="true"\}/m),
  ]);
  expect(await direct('/livez', {})).toEqual([200, 'ok']);
});
