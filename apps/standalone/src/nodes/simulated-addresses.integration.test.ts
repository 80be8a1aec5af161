import { once } from 'node:events';
import { createServer } from 'node:http';
import { Socket, type AddressInfo } from 'node:net';
import { apiServices, configMaps, endpoints, endpointSlices, nodes, pods, services } from '@wherry/api';
import { joinHostPort } from '@wherry/basics';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { startCluster, type Cluster } from '../index.ts';

const web = { name: 'web', namespace: 'default' };
const refusal = /is simulated/;
/** The hosts other than 127.0.0.1 to which this process has tried to connect. No such connection is opened. */
const dialled: string[] = [];

beforeAll(() => {
  const connect = Reflect.get(Socket.prototype, 'connect');
  const spy = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket, ...args: unknown[]) {
    const [{ host }] = args.flat() as [{ host: string }];
    if (host === '127.0.0.1') return Reflect.apply(connect, this, args) as Socket;
    dialled.push(host);
    setImmediate(() => this.destroy(new Error('stopped by the test')));
    return Object.assign(this, { connecting: true });
  });
  return () => spy.mockRestore();
});
afterEach(() => expect(dialled.splice(0)).toEqual([]));

describe.for(['10.96.0.0/16', 'fd00:96::/112'])('with Services in %s', (serviceClusterIpRange) => {
  let cluster: Cluster;
  const get = (path: string) => cluster.client.raw({ method: 'GET', path: `/api/v1/${path}` });

  async function callWebhook(clientConfig: object): Promise<void> {
    const rules = [{ apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'], operations: ['CREATE'] }];
    const objectSelector = { matchLabels: web };
    const webhook = { name: 'a.example.com', sideEffects: 'None', admissionReviewVersions: ['v1'] };
    await cluster.apply({
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'hook' },
      webhooks: [{ ...webhook, rules, objectSelector, clientConfig }],
    });
    await cluster.client.resource(configMaps).create({ metadata: { ...web, labels: web } });
  }

  beforeAll(async () => {
    cluster = await startCluster({ realistic: true, apiserver: { serviceClusterIpRange } });
    const { client } = cluster;
    const containers = [{ name: 'app', image: 'app' }];
    await client.resource(pods).create({ metadata: { ...web, labels: web }, spec: { containers } });
    const spec = { type: 'LoadBalancer', selector: web, ports: [{ port: 443 }] };
    await client.resource(services).create({ metadata: web, spec });
    await cluster.clock.advance('1m');
    const { items } = await client.resource(endpointSlices).list({ labelSelector: 'kubernetes.io/service-name=web' });
    expect(items).toMatchObject([{ endpoints: [{ conditions: { ready: true } }] }]);
  }, 300_000);
  afterAll(() => cluster.stop());

  test.for(['namespaces/default/pods/web', 'namespaces/default/services/web:443', 'nodes/node-0:80'])(
    'the proxy of %s is refused',
    (path) => expect(get(`${path}/proxy/`)).rejects.toThrow(refusal),
  );

  test('a webhook at a simulated address is not called', async () => {
    const { client } = cluster;
    await expect(callWebhook({ service: web })).rejects.toThrow(refusal);
    const service = await client.resource(services).get('web', web);
    for (const address of [
      service.spec.clusterIP,
      service.status?.loadBalancer?.ingress?.[0]?.ip,
      (await client.resource(pods).get('web', web)).status?.podIP,
      (await client.resource(nodes).get('node-0')).status?.addresses?.[0]?.address,
      (await client.resource(endpoints).get('kubernetes', web)).subsets?.[0]?.addresses?.[0]?.ip,
    ])
      await expect(callWebhook({ url: `https://${joinHostPort(address!, 443)}` })).rejects.toThrow(refusal);
  });

  test('a webhook at another address is called, also in the range of a simulated node', async () => {
    await expect(callWebhook({ url: 'https://10.128.0.200' })).rejects.toThrow('stopped by the test');
    expect(dialled.splice(0)).toEqual(['10.128.0.200']);
  });

  test('a pod whose status a test has written is reached', async () => {
    const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
    onTestFinished(() => server.close().closeAllConnections());
    await once(server, 'listening');
    const api = cluster.client.resource(pods);
    const spec = { schedulerName: 'none', containers: [{ name: 'app', image: 'app' }] };
    const pod = await api.create({ metadata: { ...web, name: 'own' }, spec });
    await api.updateStatus({ ...pod, status: { podIP: '127.0.0.1' } });
    const { port } = server.address() as AddressInfo;
    expect(await get(`namespaces/default/pods/own:${port}/proxy/`)).toMatchObject({ status: 200 });
  });

  test('an aggregated API in a simulated pod is unavailable, and says why', async () => {
    const metadata = { name: 'v1.example.com' };
    const spec = { group: 'example.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1, service: web };
    await cluster.client.resource(apiServices).create({ metadata, spec });
    const { status } = await cluster.waitFor(apiServices, metadata, (found) => found?.status?.conditions?.length === 1);
    expect(status?.conditions?.[0]?.message).toMatch(refusal);
  });
});
