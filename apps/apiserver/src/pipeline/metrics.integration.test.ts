import { connect } from 'node:http2';
import { once } from 'node:events';
import {
  apiServices,
  configMaps,
  customResourceDefinitions,
  priorityLevelConfigurations,
  services,
  validatingWebhookConfigurations,
} from '@wherry/api';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { sumOf } from '@wherry/harness/metrics';
import { eventually } from '@wherry/harness/wait';
import { configMap } from '../testing/objects.ts';
import { RawClient } from '../testing/raw-client.ts';
import { WebhookServer } from '../testing/webhook-server.ts';

let cluster: TestApiserver;
let server: WebhookServer;
let raw: RawClient;
beforeAll(async () => {
  cluster = await startTestApiserver({ enablePriorityAndFairness: false, maxMutatingRequestsInFlight: 1 });
  raw = new RawClient(cluster.config);
  server = new WebhookServer(cluster.serving);
  await server.listen();
});
afterAll(async () => {
  raw.close();
  await cluster.close();
  server.close();
});

const metrics = () => cluster.client.request<string>({ method: 'GET', path: '/metrics' });

async function valueOf(series: string): Promise<number> {
  const text = await metrics();
  const line = text.split('\n').find((one) => one.startsWith(`${series} `) || one.startsWith(`${series}{`));
  return Number(line?.split(' ').at(-1));
}

test('the time of webhooks is not the apiserver’s, and refused requests are terminations', async () => {
  const path = '/api/v1/namespaces/default/configmaps';
  const body = JSON.stringify(configMap('refused'));
  const headers = { 'content-type': 'application/json' };
  const url = server.on('/slow', async () => {
    // The only request that may run is waiting for this answer.
    expect((await raw.send('POST', path, { body, headers })).status).toBe(429);
    await new Promise((resolve) => setTimeout(resolve, 200));
    return { allowed: true };
  });
  const webhook = {
    name: 'slow.example.com',
    clientConfig: { url, caBundle: Buffer.from(cluster.config.ca ?? '').toString('base64') },
    rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }],
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  await cluster.client
    .resource(validatingWebhookConfigurations)
    .create({ metadata: { name: 'slow' }, webhooks: [webhook] });
  await cluster.client.resource(configMaps).create(configMap('accepted'));
  const labels = 'verb="POST",group="",version="v1",resource="configmaps",subresource="",scope="resource"';
  const all = await valueOf(`apiserver_request_duration_seconds_sum{${labels},component="apiserver",dry_run=""}`);
  const own = await valueOf(`apiserver_request_sli_duration_seconds_sum{${labels},component="apiserver"}`);
  expect(all - own).toBeGreaterThan(0.2);
  const refused = `apiserver_request_terminations_total{${labels},component="apiserver",code="429"}`;
  expect(await valueOf(refused)).toBe(1);
});

test('an API whose server is missing is reported as unavailable, until it is deleted', async () => {
  const group = 'lost.example.com';
  const { client } = cluster;
  const spec = { type: 'ExternalName', externalName: '127.0.0.1' };
  await client.resource(services).create({ metadata: { name: 'lost', namespace: 'default' }, spec });
  await client.resource(apiServices).create({
    metadata: { name: `v1.${group}` },
    spec: {
      group,
      version: 'v1',
      groupPriorityMinimum: 1_500,
      versionPriority: 10,
      insecureSkipTLSVerify: true,
      service: { name: 'lost', namespace: 'default', port: 1 },
    },
  });
  await eventually(async () => expect(await valueOf(`aggregator_unavailable_apiservice{name="v1.${group}"}`)).toBe(1));
  expect(await valueOf('aggregator_unavailable_apiservice{name="v1.apps"}')).toBe(0);
  // The failure of another server does not use up the error budget of this one.
  expect((await raw.send('GET', `/apis/${group}/v1/things`)).status).toBe(503);
  expect(await metrics()).not.toContain('code="503"');
  const path = `/apis/apiregistration.k8s.io/v1/apiservices/v1.${group}/status`;
  for (const status of ['True', 'False']) {
    const body = { status: { conditions: [{ type: 'Available', status, reason: 'MadeUp' }] } };
    await client.request({ method: 'PATCH', path, body, contentType: 'application/merge-patch+json' });
  }
  await eventually(async () =>
    expect(await metrics()).toContain(`aggregator_unavailable_apiservice_total{name="v1.${group}"`),
  );
  expect(await metrics()).not.toContain('MadeUp');
  await client.resource(apiServices).delete(`v1.${group}`);
  await eventually(async () => expect(await metrics()).not.toContain(group));
});

test('the size of a response is measured after compression', async () => {
  const path = '/api/v1/namespaces/default/secrets';
  const body = { metadata: { name: 'large' }, stringData: { text: 'x'.repeat(200_000) } };
  await cluster.client.request({ method: 'POST', path, body });
  await raw.send('GET', `${path}/large`, { headers: { 'accept-encoding': 'gzip' } });
  const bytes = sumOf(await metrics(), 'apiserver_response_sizes_sum', { resource: 'secrets' });
  expect(bytes).toBeGreaterThan(100);
  expect(bytes).toBeLessThan(10_000);
});

test('no text of a client becomes a label', async () => {
  const paths = [
    '/api/v1/namespaces/default/pods/x/made-up',
    '/api/v1/namespaces/default/pods/x/status/made-up',
    '/api/v1/namespaces/default/endpoints/x/made-up',
    '/api/v1/made-up',
    '/apis/made-up/v1/pods',
    '/healthz/made-up',
  ];
  for (const path of paths) await raw.send('GET', path);
  const session = connect(cluster.server.url, { ca: cluster.config.ca });
  for (const method of ['made-up', 'constructor', '__proto__', 'PROPFIND'])
    for (const path of ['/version', '/api/v1/pods']) {
      const [headers] = await once(session.request({ ':method': method, ':path': path }).end().resume(), 'response');
      expect(headers[':status']).toBe(method === 'PROPFIND' ? 403 : 405);
    }
  session.close();
  const text = await metrics();
  expect(text).toContain('verb="other"');
  expect(text).not.toMatch(/made-up|constructor|__proto__|propfind/i);
});

test('a client without rights adds no series for resources', async () => {
  const anonymous = new RawClient({ servers: cluster.config.servers, ca: cluster.config.ca });
  expect((await anonymous.send('GET', '/apis/batch/v1/cronjobs')).status).toBe(403);
  anonymous.close();
  const text = await metrics();
  expect(text).toMatch(/^apiserver_request_total\{verb="LIST",.*resource="",.*code="403"\} 1$/m);
  expect(text).not.toMatch(/verb=.*resource="cronjobs"/);
});

test('the series of a custom resource are removed with its definition', async () => {
  const group = 'measured.example.com';
  const definitions = cluster.client.resource(customResourceDefinitions);
  const schema = { openAPIV3Schema: { type: 'object' } };
  const versions = [{ name: 'v1', served: true, storage: true, deprecated: true, schema }];
  const spec = { group, scope: 'Cluster', names: { kind: 'Boat', plural: 'boats' }, versions };
  await definitions.create({ metadata: { name: `boats.${group}` }, spec });
  await eventually(async () => expect((await raw.send('GET', `/apis/${group}/v1/boats`)).status).toBe(200));
  expect(await metrics()).toContain(`apiserver_requested_deprecated_apis{group="${group}"`);
  await definitions.delete(`boats.${group}`);
  await eventually(async () => expect(await metrics()).not.toContain(group));
});

test('the series of a priority level are removed with it', async () => {
  const fair = await startTestApiserver();
  onTestFinished(() => fair.close());
  const read = () => fair.client.request<string>({ method: 'GET', path: '/metrics' });
  const levels = fair.client.resource(priorityLevelConfigurations);
  const spec = { type: 'Limited', limited: { limitResponse: { type: 'Reject' } } };
  await levels.create({ metadata: { name: 'short-lived' }, spec });
  await eventually(async () => expect(await read()).toContain('short-lived'));
  await levels.delete('short-lived');
  await eventually(async () => expect(await read()).not.toContain('short-lived'));
});
