import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  secrets,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
  validatingWebhookConfigurations,
} from '@wherry/api';
import { createLogger } from '@wherry/daemon';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { AuditLog } from '../testing/audit-log.ts';
import { RawClient } from '../testing/raw-client.ts';
import { WebhookServer, type Webhook } from '../testing/webhook-server.ts';

const password = 'MyPassword';
const encoded = Buffer.from(password).toString('base64');
const collection = '/api/v1/namespaces/default/secrets';
const stored = `${collection}/db`;
const rule = { operations: ['*'], apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'] };

let audit: AuditLog;
let cluster: TestApiserver;
let admin: RawClient;
let webhooks: WebhookServer;

beforeAll(async () => {
  audit = await AuditLog.open({ rules: [{ level: 'Request', namespaces: ['kube-public'] }, { level: 'Metadata' }] });
  const log = createLogger('test', { v: 6, file: join(audit.folder, 'daemon.log') });
  cluster = await startTestApiserver({ auditor: audit.auditor, log });
  admin = new RawClient(cluster.config);
  webhooks = new WebhookServer(cluster.serving);
  await webhooks.listen();
  await cluster.client
    .resource(secrets)
    .create({ metadata: { name: 'db', namespace: 'default' }, stringData: { password } });
});
afterAll(async () => {
  admin.close();
  webhooks.close();
  await cluster.close();
  await audit[Symbol.asyncDispose]();
});

async function send(method: string, path: string, body: unknown, type = 'application/json'): Promise<string> {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const answer = await admin.send(method, path, { body: text, headers: { 'content-type': type } });
  return `${answer.status} ${answer.body.toString()}`;
}

const label = () =>
  send('PATCH', `${stored}?dryRun=All`, { metadata: { labels: { a: 'b' } } }, 'application/merge-patch+json');

/** Returns the last audit event, after checking that neither log has the value. */
async function lastEvent(): Promise<unknown> {
  const events = (await audit.events()).filter(({ level }) => level === 'Metadata');
  const written = JSON.stringify(events) + (await readFile(join(audit.folder, 'daemon.log'), 'utf8'));
  for (const value of [password, encoded]) expect(written.includes(value), `a log contains ${value}`).toBe(false);
  return events.at(-1);
}

const broken = { stringData: { password, port: 5_432 } };

test.for([
  ['a strategic merge patch', 'PATCH', stored, broken, 'application/strategic-merge-patch+json'],
  ['a merge patch', 'PATCH', stored, broken, 'application/merge-patch+json'],
  ['a JSON patch', 'PATCH', stored, [{ op: 'add', path: '/data/port', value: 1 }], 'application/json-patch+json'],
  [
    'server-side apply',
    'PATCH',
    `${stored}?fieldManager=a`,
    `{apiVersion: v1, kind: Secret, stringData: ${password}}`,
    'application/apply-patch+yaml',
  ],
  ['YAML', 'POST', collection, `stringData: {password: *${password}}`, 'application/yaml'],
  ['an unknown field', 'POST', `${collection}?fieldValidation=Strict`, { [password]: '' }, undefined],
  ['a key', 'POST', collection, { metadata: { name: 'a' }, stringData: { [`password=${password}`]: '' } }, undefined],
  [
    'a token review',
    'POST',
    '/apis/authentication.k8s.io/v1/tokenreviews',
    `spec: {token: *${password}}`,
    'application/yaml',
  ],
] as const)('an error in %s puts no value into a log', async ([, method, path, body, type]) => {
  const code = Number.parseInt(await send(method, path, body, type), 10);
  expect(code).toBeGreaterThanOrEqual(400);
  expect(await lastEvent()).toMatchObject({ responseStatus: { status: 'Failure', code } });
});

const failing: Webhook = () => (response) => response.writeHead(500).end(`cannot handle ${encoded}`);

test.for<[string, Webhook, string]>([
  [
    'denial',
    () => ({ allowed: false, status: { message: password, reason: password, details: { name: password } } }),
    'Fail',
  ],
  ['annotation', () => ({ allowed: true, auditAnnotations: { seen: password }, warnings: [password] }), 'Fail'],
  ['failure', failing, 'Fail'],
  ['ignored failure', failing, 'Ignore'],
])('the %s of a webhook puts no value into a log', async ([, hook, failurePolicy]) => {
  const handler = vi.fn(hook);
  const clientConfig = {
    url: webhooks.on('/', handler),
    caBundle: Buffer.from(cluster.config.ca ?? '').toString('base64'),
  };
  const webhook = {
    name: 'a.example.com',
    clientConfig,
    rules: [rule],
    failurePolicy,
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  const configurations = cluster.client.resource(validatingWebhookConfigurations);
  await configurations.create({ metadata: { name: 'a' }, webhooks: [webhook] });
  onTestFinished(async () => void (await configurations.delete('a')));
  await label();
  await send('DELETE', `${stored}?dryRun=All`, '');
  expect(handler).toHaveBeenCalledTimes(2);
  expect(await lastEvent()).toMatchObject({ verb: 'delete', objectRef: { name: 'db' } });
});

test('the messages and annotations of a policy put no value into a log', async () => {
  const value = 'string(object.data.password)';
  const spec = {
    matchConstraints: { resourceRules: [rule] },
    validations: [{ expression: 'false', messageExpression: value }],
    auditAnnotations: [{ key: 'seen', valueExpression: value }],
  };
  await cluster.client.resource(validatingAdmissionPolicies).create({ metadata: { name: 'p' }, spec });
  const bindings = cluster.client.resource(validatingAdmissionPolicyBindings);
  await bindings.create({ metadata: { name: 'b' }, spec: { policyName: 'p', validationActions: ['Deny', 'Audit'] } });
  onTestFinished(async () => void (await bindings.delete('b')));
  expect(await label()).toContain(encoded);
  expect(await lastEvent()).toMatchObject({
    responseStatus: { reason: 'Invalid' },
    annotations: {
      'p/seen': expect.stringContaining('omitted'),
      'validation.policy.admission.k8s.io/validation_failure': expect.stringContaining('"policy":"p"'),
    },
  });
});

test('the level Request records the message', async () => {
  await send('POST', '/api/v1/namespaces/kube-public/secrets?fieldValidation=Strict', { [password]: '' });
  expect((await audit.events()).at(-1)).toHaveProperty('responseStatus.message', expect.stringContaining(password));
});
