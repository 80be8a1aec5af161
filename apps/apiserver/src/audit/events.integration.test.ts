import { once } from 'node:events';
import { configMaps, mutatingWebhookConfigurations, pods, secrets } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { AuditLog, type AuditEvent } from '../testing/audit-log.ts';
import { configMap, pod, refusal } from '../testing/objects.ts';
import { RawClient, type RawAnswer } from '../testing/raw-client.ts';
import { WebhookServer } from '../testing/webhook-server.ts';
import type { AuditPolicy } from './policy.ts';

const policy: AuditPolicy = {
  rules: [
    { level: 'None', nonResourceURLs: ['/healthz*'] },
    { level: 'Metadata', resources: [{ resources: ['secrets', 'serviceaccounts/token'] }] },
    { level: 'Request', verbs: ['delete', 'list'] },
    { level: 'RequestResponse', omitManagedFields: true },
  ],
};
const maps = '/api/v1/namespaces/default/configmaps';
const json = { 'content-type': 'application/json' };

let log: AuditLog;
let cluster: TestApiserver;
let admin: RawClient;
let nobody: RawClient;
let requests = 0;

beforeAll(async () => {
  log = await AuditLog.open(policy);
  cluster = await startTestApiserver({ auditor: log.auditor, metrics: log.metrics });
  admin = new RawClient(cluster.config);
  nobody = new RawClient(await cluster.configFor('nobody', ['guests']));
});
afterAll(async () => {
  admin.close();
  nobody.close();
  await cluster.close();
  await log[Symbol.asyncDispose]();
});

/** Returns the events of a request. The mode `blocking` stores them before the response is sent. */
async function eventsOf(auditId: string): Promise<AuditEvent[]> {
  return (await log.events()).filter(({ auditID }) => auditID === auditId);
}

async function send(
  client: RawClient,
  method: string,
  path: string,
  { body, headers = {} }: { body?: unknown; headers?: Record<string, string> } = {},
): Promise<{ answer: RawAnswer; events: AuditEvent[] }> {
  const auditId = `request-${++requests}`;
  const text = body === undefined || typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body);
  const answer = await client.send(method, path, { body: text, headers: { ...json, 'audit-id': auditId, ...headers } });
  expect(answer.headers['audit-id']).toBe(auditId);
  return { answer, events: await eventsOf(auditId) };
}

const stagesOf = (events: readonly AuditEvent[]): string[] => events.map(({ stage }) => stage);
const normal = ['RequestReceived', 'ResponseComplete'];

test('an event has the same fields as in upstream, in the same order', async () => {
  const { answer, events } = await send(admin, 'POST', `${maps}?fieldManager=me`, {
    body: configMap('first', { a: 'b' }),
    headers: { 'user-agent': 'tester/1' },
  });
  expect(stagesOf(events)).toEqual(normal);
  const [received, complete] = events as [AuditEvent, AuditEvent];
  const micros = expect.stringMatching(/^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}\.\d{6}Z$/) as string;
  const created = JSON.parse(answer.body.toString()) as { metadata: { managedFields?: unknown } };
  delete created.metadata.managedFields;
  const expected = {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'RequestResponse',
    auditID: received.auditID,
    stage: 'ResponseComplete',
    requestURI: `${maps}?fieldManager=me`,
    verb: 'create',
    user: {
      username: 'kubernetes-admin',
      groups: ['system:masters', 'system:authenticated'],
      extra: { 'authentication.kubernetes.io/credential-id': [expect.stringMatching(/^X509SHA256=/) as string] },
    },
    sourceIPs: ['127.0.0.1'],
    userAgent: 'tester/1',
    objectRef: { resource: 'configmaps', namespace: 'default', name: 'first', apiVersion: 'v1' },
    responseStatus: { metadata: {}, code: 201 },
    requestObject: configMap('first', { a: 'b' }),
    responseObject: created,
    requestReceivedTimestamp: micros,
    stageTimestamp: micros,
    annotations: { 'authorization.k8s.io/decision': 'allow', 'authorization.k8s.io/reason': '' },
  };
  expect(complete).toEqual(expected);
  expect(Object.keys(complete)).toEqual(Object.keys(expected));
  expect(received.stageTimestamp).toBe(received.requestReceivedTimestamp);
  expect(complete.requestReceivedTimestamp).toBe(received.requestReceivedTimestamp);
  expect(String(complete.stageTimestamp) > String(received.stageTimestamp)).toBe(true);
  for (const field of ['responseStatus', 'requestObject', 'annotations']) expect(received).not.toHaveProperty(field);
});

test('the events of each request are recorded once and in order', async () => {
  const before = (await log.events()).length;
  const client = cluster.client.resource(configMaps);
  await client.create(configMap('ordered'));
  await client.patch('ordered', { data: { a: 'b' } }, { type: 'merge', namespace: 'default' });
  await client.get('ordered', { namespace: 'default' });
  await client.list();
  await client.delete('ordered', { namespace: 'default' });
  const events = (await log.events()).slice(before);
  expect(events.map(({ verb, stage }) => `${verb} ${stage}`)).toEqual(
    ['create', 'patch', 'get', 'list', 'delete'].flatMap((verb) => normal.map((stage) => `${verb} ${stage}`)),
  );
  expect(new Set(events.map(({ auditID }) => auditID)).size).toBe(5);
});

test('the level decides which bodies are recorded', async () => {
  await send(admin, 'POST', maps, { body: configMap('levels') });
  const patch = await send(admin, 'PATCH', `${maps}/levels`, {
    body: '{\n "data": {"a": "b"}\n}',
    headers: { 'content-type': 'application/merge-patch+json' },
  });
  expect(patch.events[1]).toMatchObject({ requestObject: { data: { a: 'b' } }, responseObject: { data: { a: 'b' } } });
  const list = await send(admin, 'GET', maps);
  expect(list.events[1]).toMatchObject({ level: 'Request', verb: 'list', responseStatus: { code: 200 } });
  expect(list.events[1]).not.toHaveProperty('responseObject');
  const removed = await send(admin, 'DELETE', `${maps}/levels`, { body: { propagationPolicy: 'Background' } });
  expect(removed.events[1]).toMatchObject({
    requestObject: { propagationPolicy: 'Background' },
    responseStatus: { status: 'Success', details: { name: 'levels', kind: 'configmaps' }, code: 200 },
  });
  expect(removed.events[1]).not.toHaveProperty('responseObject');
});

test('the contents of Secrets and tokens stay out of the log at the level Metadata', async () => {
  const client = cluster.client.resource(secrets);
  await client.create({ metadata: { name: 'mine', namespace: 'default' }, stringData: { password: 'hunter2' } });
  await client.get('mine', { namespace: 'default' });
  await cluster.client.request({
    method: 'POST',
    path: '/api/v1/namespaces/default/serviceaccounts',
    body: { metadata: { name: 'robot' } },
  });
  const { status } = await cluster.client.request<{ status: { token: string } }>({
    method: 'POST',
    path: '/api/v1/namespaces/default/serviceaccounts/robot/token',
    body: { spec: { audiences: [] } },
  });
  const text = JSON.stringify(await log.events());
  expect(text).toContain('"subresource":"token"');
  for (const secret of ['hunter2', Buffer.from('hunter2').toString('base64'), status.token])
    expect(text).not.toContain(secret);
});

test('objects that are sent and received as protobuf or YAML are recorded as JSON', async () => {
  await send(admin, 'POST', maps, { body: configMap('encoded', { a: 'b' }) });
  for (const accept of ['application/vnd.kubernetes.protobuf', 'application/yaml']) {
    const got = await send(admin, 'GET', `${maps}/encoded`, { headers: { accept } });
    expect(got.answer.headers['content-type']).toBe(accept);
    expect(got.events[1]).toMatchObject({ responseObject: { kind: 'ConfigMap', apiVersion: 'v1', data: { a: 'b' } } });
    expect(JSON.stringify(got.events[1])).not.toContain('managedFields');
    const sent = await admin.send('GET', `${maps}/encoded`, { headers: { accept } });
    const put = await send(admin, 'PUT', `${maps}/encoded`, {
      body: sent.body,
      headers: { 'content-type': accept },
    });
    expect(put.answer.status).toBe(200);
    expect(put.events[1]).toMatchObject({
      requestObject: { data: { a: 'b' } },
      objectRef: { uid: expect.any(String) },
    });
  }
});

test('auditing a list does not change its response', async () => {
  const path = '/api/v1/namespaces/default/serviceaccounts';
  await using all = await AuditLog.open({ rules: [{ level: 'RequestResponse' }] });
  const other = await startTestApiserver({ auditor: all.auditor });
  const client = new RawClient(other.config);
  for (const accept of ['application/json', 'application/vnd.kubernetes.protobuf']) {
    await client.send('POST', path, { body: JSON.stringify({ metadata: { name: `a-${accept.length}` } }) });
    const answer = await client.send('GET', path, { headers: { accept } });
    expect(answer.headers['content-type']).toBe(accept);
    expect(answer.body.length).toBe(Number(answer.headers['content-length']));
    const event = (await all.events()).at(-1);
    expect(event).toMatchObject({ responseObject: { kind: 'ServiceAccountList', items: expect.any(Array) } });
    expect(JSON.stringify(event)).toContain(`a-${accept.length}`);
  }
  client.close();
  await other.close();
});

test('an impersonated request records both users, and a rejected impersonation only the real one', async () => {
  const headers = { 'impersonate-user': 'alice', 'impersonate-group': 'dev' };
  const allowed = await send(admin, 'GET', `${maps}/none`, { headers });
  expect(allowed.answer.status).toBe(403);
  expect(allowed.events[0]).not.toHaveProperty('impersonatedUser');
  expect(allowed.events[1]).toMatchObject({
    user: { username: 'kubernetes-admin' },
    impersonatedUser: { username: 'alice', groups: ['dev', 'system:authenticated'] },
    annotations: { 'authorization.k8s.io/decision': 'forbid' },
  });
  const refused = await send(nobody, 'GET', maps, { headers });
  expect(refused.answer.status).toBe(403);
  expect(stagesOf(refused.events)).toEqual(normal);
  expect(refused.events[1]).toMatchObject({ user: { username: 'nobody' }, responseStatus: { reason: 'Forbidden' } });
  expect(refused.events[1]).not.toHaveProperty('impersonatedUser');
});

test('rejected requests are recorded with the Status of their response', async () => {
  const forbidden = await send(nobody, 'GET', `${maps}/x`);
  const message =
    'configmaps "x" is forbidden: User "nobody" cannot get resource "configmaps" in API group "" in the namespace "default"';
  expect(forbidden.events[1]).toMatchObject({
    responseStatus: { metadata: {}, status: 'Failure', message, reason: 'Forbidden', code: 403 },
    annotations: { 'authorization.k8s.io/decision': 'forbid', 'authorization.k8s.io/reason': '' },
  });
  const bad = await send(admin, 'POST', maps, { body: '{"metadata":' });
  expect(bad.answer.status).toBe(400);
  expect(bad.events[1]).toMatchObject({ responseStatus: { reason: 'BadRequest', code: 400 } });
  expect(bad.events[1]).not.toHaveProperty('requestObject');
});

test('a request with invalid credentials has one event, without a user', async () => {
  const { cert: _cert, key: _key, ...anonymous } = cluster.config;
  const client = new RawClient(anonymous);
  const { events } = await send(client, 'GET', maps, { headers: { authorization: 'Bearer wrong' } });
  client.close();
  expect(events).toHaveLength(1);
  expect(events[0]).toMatchObject({ stage: 'ResponseStarted', user: {}, responseStatus: { code: 401 } });
});

test('a watch has an event when it starts and when it ends, without objects', async () => {
  const before = (await log.events()).length;
  const watch = new RestClient(cluster.config);
  const { body } = await watch.stream({ method: 'GET', path: maps, query: { watch: 'true', resourceVersion: '0' } });
  await once(body, 'data');
  const stages = async () => stagesOf((await log.events()).slice(before));
  await eventually(async () => expect(await stages()).toEqual(['RequestReceived', 'ResponseStarted']));
  body.destroy();
  watch.close();
  await eventually(async () =>
    expect(await stages()).toEqual(['RequestReceived', 'ResponseStarted', 'ResponseComplete']),
  );
  const last = (await log.events()).at(-1);
  expect(last).toMatchObject({ verb: 'watch', sourceIPs: ['127.0.0.1'], responseStatus: { code: 200 } });
  expect(last).not.toHaveProperty('responseObject');
});

test('a failed exec and a log request have the stages of a stream, without objects', async () => {
  await cluster.client.resource(pods).create(pod('waiting'));
  const path = '/api/v1/namespaces/default/pods/waiting';
  const headers = { connection: 'Upgrade', upgrade: 'SPDY/3.1' };
  const exec = await send(admin, 'POST', `${path}/exec?command=ls&stdout=true`, { headers });
  expect(stagesOf(exec.events)).toEqual(['RequestReceived', 'ResponseStarted', 'ResponseComplete']);
  expect(exec.events[2]).toMatchObject({
    objectRef: { resource: 'pods', name: 'waiting', subresource: 'exec' },
    responseStatus: { message: 'pod waiting does not have a host assigned', code: 400 },
  });
  const logs = await send(admin, 'GET', `${path}/log`);
  expect(stagesOf(logs.events)).toEqual(['RequestReceived', 'ResponseStarted', 'ResponseComplete']);
  expect(logs.events[2]).not.toHaveProperty('responseObject');
});

test('requests of the level None are not recorded, and others are counted', async () => {
  const [events, none] = ['apiserver_audit_event_total', 'apiserver_audit_level_total{level="None"}'];
  const before = [await log.count(events), await log.count(none)] as [number, number];
  expect((await send(admin, 'GET', '/healthz')).events).toEqual([]);
  expect((await send(admin, 'GET', '/version')).events[1]).toMatchObject({ verb: 'get', requestURI: '/version' });
  expect([await log.count(events), await log.count(none)]).toEqual([before[0] + 2, before[1] + 1]);
});

test('admission webhooks add their annotations, also for exec', async () => {
  const server = new WebhookServer(cluster.serving);
  await server.listen();
  const auditAnnotations = { why: 'it is Monday' };
  const caBundle = Buffer.from(cluster.config.ca ?? '').toString('base64');
  const core = { apiGroups: [''], apiVersions: ['v1'] };
  const rules = [
    { ...core, operations: ['CREATE'], resources: ['configmaps'] },
    { ...core, operations: ['CONNECT'], resources: ['pods/exec'] },
  ];
  const clientConfig = { url: server.on('/hook', () => ({ allowed: true, auditAnnotations })), caBundle };
  const webhook = { name: 'hook.example.com', clientConfig, rules, admissionReviewVersions: ['v1'] };
  const client = cluster.client.resource(mutatingWebhookConfigurations);
  await client.create({ metadata: { name: 'hooks' }, webhooks: [{ ...webhook, sideEffects: 'None' }] });
  const { events } = await send(admin, 'POST', maps, { body: configMap('reviewed') });
  await cluster.client.resource(pods).create(pod('executed'));
  const path = '/api/v1/namespaces/default/pods/executed/exec?command=ls&stdout=true';
  const exec = await send(admin, 'POST', path, { headers: { connection: 'Upgrade', upgrade: 'SPDY/3.1' } });
  await client.delete('hooks');
  server.close();
  const annotations = {
    'authorization.k8s.io/decision': 'allow',
    'authorization.k8s.io/reason': '',
    'hook.example.com/why': 'it is Monday',
    'mutation.webhook.admission.k8s.io/round_0_index_0':
      '{"configuration":"hooks","webhook":"hook.example.com","mutated":false}',
  };
  expect(events[1]?.['annotations']).toEqual(annotations);
  expect(exec.events.at(-1)?.['annotations']).toEqual(annotations);
});

test('an unexpected exception is recorded with the stage Panic', async () => {
  await using all = await AuditLog.open({ rules: [{ level: 'Metadata' }] });
  const faults = {
    isArmed: true,
    beforeRequest: () => Promise.reject(new TypeError('x is undefined')),
    watchOpened: () => ({ beforeEvent: () => undefined, closed: () => undefined }),
  };
  const other = await startTestApiserver({ auditor: all.auditor, faults });
  expect((await refusal(other.client.resource(configMaps).list())).code).toBe(500);
  await other.close();
  expect(await all.events()).toMatchObject([
    { stage: 'RequestReceived' },
    { stage: 'Panic', responseStatus: { message: "APIServer panic'd: x is undefined", code: 500 } },
  ]);
});
