import type { Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import {
  configMaps,
  deployments,
  endpointSlices,
  horizontalPodAutoscalers,
  mutatingWebhookConfigurations,
  namespaces,
  nodes,
  pods,
  services,
  selfSubjectReviews,
  subjectAccessReviews,
  tokenReviews,
  validatingWebhookConfigurations,
  type MutatingWebhook,
  type RuleWithOperations,
} from '@wherry/api';
import type { JsonMap } from '@wherry/apimachinery';
import { createCa, issue } from '@wherry/pki';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { warningsOf } from '../../testing/fields/check-table.ts';
import { configMap, deployment, pod, refusal, service } from '../../testing/objects.ts';
import { RawClient } from '../../testing/raw-client.ts';
import { patching, WebhookServer, type AdmissionRequestBody } from '../../testing/webhook-server.ts';

let cluster: TestApiserver;
let server: WebhookServer;
beforeAll(async () => {
  cluster = await startTestApiserver();
  server = new WebhookServer(cluster.serving);
  await server.listen();
});
afterAll(async () => {
  await cluster.close();
  server.close();
});
afterEach(async () => {
  for (const resource of [mutatingWebhookConfigurations, validatingWebhookConfigurations]) {
    const client = cluster.client.resource(resource as typeof mutatingWebhookConfigurations);
    for (const { metadata } of (await client.list()).items) await client.delete(metadata.name);
  }
});

const maps = () => cluster.client.resource(configMaps);
const encoded = (pem: string) => Buffer.from(pem).toString('base64');
const everything: RuleWithOperations = {
  operations: ['*'],
  apiGroups: ['*'],
  apiVersions: ['*'],
  resources: ['configmaps'],
};

function webhook(name: string, url: string, more: Partial<MutatingWebhook> = {}): MutatingWebhook {
  return {
    name: `${name}.example.com`,
    clientConfig: { url, caBundle: encoded(cluster.config.ca ?? '') },
    rules: [everything],
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
    ...more,
  };
}

const mutating = (...webhooks: MutatingWebhook[]) =>
  cluster.client.resource(mutatingWebhookConfigurations).create({ metadata: { name: 'mutating' }, webhooks });
const validating = (...webhooks: MutatingWebhook[]) =>
  cluster.client.resource(validatingWebhookConfigurations).create({ metadata: { name: 'validating' }, webhooks });

/** Registers a validating webhook that allows everything. Returns the requests that it receives. */
async function watching(more: Partial<MutatingWebhook> = {}): Promise<AdmissionRequestBody[]> {
  const seen: AdmissionRequestBody[] = [];
  const url = server.on('/watching', (request) => {
    seen.push(request);
    return { allowed: true };
  });
  await validating(webhook('watching', url, more));
  return seen;
}

test('mutating webhooks run in order, and again after a change if reinvocation is enabled', async () => {
  const seen: string[] = [];
  const data = ({ object }: AdmissionRequestBody) => Object.keys((object['data'] as JsonMap | undefined) ?? {}).join();
  const first = server.on('/first', (request) => {
    seen.push(`first ${data(request)}`);
    return data(request).includes('first')
      ? { allowed: true }
      : patching({ op: 'add', path: '/data/first', value: '1' });
  });
  const never = server.on('/never', (request) => {
    seen.push(`never ${data(request)}`);
    return { allowed: true };
  });
  const last = server.on('/last', (request) => {
    seen.push(`last ${data(request)}`);
    return patching({ op: 'add', path: '/data/last', value: '1' }, { op: 'add', path: '/nonsense', value: 1 });
  });
  await mutating(
    webhook('first', first, { reinvocationPolicy: 'IfNeeded' }),
    webhook('never', never),
    webhook('last', last, { reinvocationPolicy: 'IfNeeded' }),
  );
  const made = await maps().create(configMap('mutated', { own: '1' }));
  expect(made).toMatchObject({ data: { own: '1', first: '1', last: '1' } });
  expect(made).not.toHaveProperty('nonsense');
  expect(seen).toEqual(['first own', 'never own,first', 'last own,first', 'first own,first,last']);
});

test('calls share a connection, but not with a webhook that trusts another CA', async () => {
  const connections = new Set<Socket>();
  const url = server.on('/shared', (_request, { socket }) => {
    connections.add(socket);
    return { allowed: true };
  });
  await mutating(webhook('first', url), webhook('second', url), webhook('third', url));
  const caBundle = encoded((await createCa('other')).cert);
  await validating(webhook('other', url, { clientConfig: { url, caBundle } }));
  await expect(maps().create(configMap('shared'))).rejects.toThrow(/"other.example.com".*unknown authority/);
  expect(connections.size).toBe(1);
});

test('a call is repeated if the webhook closes a connection that was idle', async () => {
  const used = new Set<Socket>();
  const url = server.on('/closing', (_request, { socket }) => {
    if (used.has(socket)) return () => socket.destroy();
    used.add(socket);
    return { allowed: true };
  });
  await mutating(webhook('first', url), webhook('second', url));
  await maps().create(configMap('repeated'));
  expect(used.size).toBe(2);
});

test('a call is repeated only once', async () => {
  let calls = 0;
  const working = server.on('/working', () => ({ allowed: true }));
  const crashing = server.on('/crashing', (_request, { socket }) => {
    calls++;
    return () => socket.destroy();
  });
  await mutating(webhook('working', working), webhook('crashing', crashing));
  await expect(maps().create(configMap('crashed'))).rejects.toThrow('failed calling webhook "crashing.example.com"');
  expect(calls).toBe(2);
});

test('a webhook receives the user, the operation, both objects and the options', async () => {
  const seen = await watching();
  const made = await maps().create(configMap('told', { a: '1' }), { fieldManager: 'me' });
  await maps().update({ ...made, data: { a: '2' } }, { dryRun: true });
  await maps().delete('told', { namespace: 'default', gracePeriodSeconds: 3 });
  const kind = { group: '', version: 'v1', kind: 'ConfigMap' };
  const resource = { group: '', version: 'v1', resource: 'configmaps' };
  expect(seen[0]).toMatchObject({
    uid: expect.stringMatching(/^[\da-f-]{36}$/) as string,
    kind,
    resource,
    requestKind: kind,
    requestResource: resource,
    name: 'told',
    namespace: 'default',
    operation: 'CREATE',
    userInfo: { username: 'kubernetes-admin', groups: ['system:masters', 'system:authenticated'] },
    object: { kind: 'ConfigMap', apiVersion: 'v1', data: { a: '1' } },
    oldObject: null,
    dryRun: false,
    options: { kind: 'CreateOptions', apiVersion: 'meta.k8s.io/v1', fieldManager: 'me' },
  });
  expect(seen[1]).toMatchObject({
    operation: 'UPDATE',
    object: { data: { a: '2' } },
    oldObject: { data: { a: '1' } },
    dryRun: true,
    options: { kind: 'UpdateOptions', dryRun: ['All'] },
  });
  expect(seen[2]).toMatchObject({
    operation: 'DELETE',
    object: null,
    oldObject: { data: { a: '1' } },
    options: { kind: 'DeleteOptions', gracePeriodSeconds: 3 },
  });
});

test('validating webhooks run in parallel, and each of them can deny the request', async () => {
  const both = Promise.withResolvers<JsonMap>();
  let waiting = 0;
  const status = { message: 'not today', reason: 'Forbidden', code: 403 };
  const meet = (answer: JsonMap) => async () => {
    if (++waiting === 2) both.resolve({});
    return { ...(await both.promise), ...answer };
  };
  const yes = server.on('/yes', meet({ allowed: true, warnings: ['mind the gap → here'] }));
  const no = server.on('/no', meet({ allowed: false, status }));
  await validating(webhook('yes', yes), webhook('no', no));
  const raw = new RawClient(cluster.config);
  const body = JSON.stringify(configMap('refused'));
  const headers = { 'content-type': 'application/json' };
  const answer = await raw.send('POST', '/api/v1/namespaces/default/configmaps', { body, headers });
  raw.close();
  expect(answer.status).toBe(403);
  expect(JSON.parse(answer.body.toString())).toMatchObject({
    message: 'admission webhook "no.example.com" denied the request: not today',
    reason: 'Forbidden',
  });
  expect(Buffer.from(String(answer.headers['warning']), 'latin1').toString()).toBe('299 - "mind the gap → here"');
});

test('a denial without a code and a message has the status 400', async () => {
  await validating(
    webhook(
      'mute',
      server.on('/mute', () => ({ allowed: false, status: { code: 200 } })),
    ),
  );
  const { code, message } = await refusal(maps().create(configMap('mute')));
  expect([code, message]).toEqual([400, 'admission webhook "mute.example.com" denied the request without explanation']);
});

test('a webhook that only supports v1beta1 receives it, and can omit the uid', async () => {
  const url = server.on('/old', () => (response) => {
    const patch = Buffer.from('[{"op":"add","path":"/data","value":{"old":"yes"}}]').toString('base64');
    response.end(JSON.stringify({ response: { allowed: true, patch } }));
  });
  await mutating(webhook('old', url, { admissionReviewVersions: ['v1beta1'] }));
  expect((await maps().create(configMap('old'))).data).toEqual({ old: 'yes' });
});

const headOf = 'Internal error occurred: failed calling webhook "odd.example.com":';
const badAnswers: [string, ReturnType<Parameters<WebhookServer['on']>[1]>, string][] = [
  ['a wrong uid', { uid: 'x', allowed: true }, 'received invalid webhook response: expected response.uid='],
  [
    'a patch from a validating webhook',
    patching({ op: 'add', path: '/data', value: {} }),
    'received invalid webhook response: validating webhook may not return response.patch',
  ],
  [
    'a redirect',
    (response) => response.writeHead(302, { location: `https://127.0.0.1:1/` }).end(),
    'failed to call webhook: the server responded with the status code 302 but did not return more information',
  ],
  [
    'an error',
    (response) => response.writeHead(500).end('oops'),
    'failed to call webhook: an error on the server ("oops") has prevented the request from succeeding',
  ],
  ['invalid JSON', (response) => response.end('hello'), 'failed to call webhook: the response is not valid JSON'],
  [
    'too many bytes',
    (response) => response.end(Buffer.alloc(3 * 1024 * 1024 + 1)),
    'failed to call webhook: the response has more than 3145728 bytes',
  ],
];

test.each(badAnswers)('a response with %s is a failed call', async (_, answer, why) => {
  const url = server.on('/odd', () => answer);
  await validating(webhook('odd', url));
  const { code, message } = await refusal(maps().create(configMap('odd')));
  expect(code).toBe(500);
  expect(message).toContain(`${headOf} ${why}`);
});

test('a mutating webhook must return a valid object', async () => {
  const url = server.on('/odd', () => patching({ op: 'replace', path: '/data', value: [1] }));
  await mutating(webhook('odd', url));
  const { code, message } = await refusal(maps().create(configMap('odd', { a: '1' })));
  expect(code).toBe(500);
  expect(message).toContain('cannot be handled as a ConfigMap');
});

test('a timeout is a failed call', async () => {
  const silent = server.on('/silent', () => new Promise<JsonMap>(() => {}));
  await validating(webhook('slow', silent, { timeoutSeconds: 1 }));
  const { message } = await refusal(maps().create(configMap('slow')));
  expect(message).toMatch(/failed calling webhook "slow.example.com": failed to call webhook: Post ".*timeout=1s": /);
  expect(message).toContain('context deadline exceeded');
});

test('failures are ignored if the failure policy is Ignore', async () => {
  const url = server.on('/broken', () => (response) => response.writeHead(500).end());
  await validating(webhook('broken', url, { failurePolicy: 'Ignore' }));
  await mutating(webhook('broken', url, { failurePolicy: 'Ignore' }));
  expect((await maps().create(configMap('unbroken'))).metadata.name).toBe('unbroken');
});

test('selectors, match conditions and subresources decide which webhooks are called', async () => {
  const seen = await watching({
    rules: [{ ...everything, operations: ['UPDATE', 'CREATE'], scope: 'Namespaced' }],
    namespaceSelector: { matchLabels: { team: 'a' } },
    objectSelector: { matchExpressions: [{ key: 'watched', operator: 'Exists' }] },
    matchConditions: [
      { name: 'not-mine', expression: 'request.userInfo.username != "me"' },
      { name: 'big', expression: 'object.data.size() > 1 && oldObject == null' },
    ],
  });
  await cluster.client.resource(namespaces).create({ metadata: { name: 'a', labels: { team: 'a' } }, spec: {} });
  const labels = { watched: 'yes' };
  const big = { a: '1', b: '2' };
  const create = (
    name: string,
    namespace: string,
    data: Record<string, string>,
    own: Record<string, string> = labels,
  ) => maps().create({ metadata: { name, namespace, labels: own }, data });
  await create('elsewhere', 'default', big);
  await create('unlabelled', 'a', big, {});
  await create('small', 'a', { a: '1' });
  await create('asked', 'a', big);
  await maps().patch('asked', { data: { c: '3' } }, { type: 'merge', namespace: 'a' });
  expect(seen.map(({ name }) => name)).toEqual(['asked']);
  expect((await refusal(create('dataless', 'a', undefined as unknown as typeof big))).message).toContain(
    `configmaps "dataless" is forbidden: expression 'object.data.size() > 1 && oldObject == null' resulted in error: no such key: data`,
  );
});

test('invalid match conditions are rejected', async () => {
  const wrong = webhook('wrong', 'https://127.0.0.1/', { matchConditions: [{ name: 'a', expression: 'object. +' }] });
  const { code, message } = await refusal(validating(wrong));
  expect(code).toBe(422);
  expect(message).toContain(
    'webhooks[0].matchConditions[0].expression: Invalid value: "object. +": compilation failed',
  );
});

const autoscaler = { name: 'v1', version: 'v1', target: { targetCPUUtilizationPercentage: 50 } };

test('a webhook for one version of a resource receives objects of other versions converted to it', async () => {
  const url = server.on('/scaler', ({ object }) => {
    expect(object).toMatchObject({ apiVersion: 'autoscaling/v1', spec: autoscaler.target });
    return patching({ op: 'replace', path: '/spec/targetCPUUtilizationPercentage', value: 70 });
  });
  const rule = {
    ...everything,
    apiGroups: ['autoscaling'],
    apiVersions: ['v1'],
    resources: ['horizontalpodautoscalers'],
  };
  await mutating(webhook('scaler', url, { rules: [rule] }));
  const averageUtilization = 50;
  const made = await cluster.client.resource(horizontalPodAutoscalers).create({
    metadata: { name: 'scaled', namespace: 'default' },
    spec: {
      maxReplicas: 3,
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'x' },
      metrics: [{ type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization } } }],
    },
  });
  expect(made).toMatchObject({ spec: { metrics: [{ resource: { target: { averageUtilization: 70 } } }] } });
});

test('webhooks receive subresources with their own kinds', async () => {
  const seen = await watching({
    rules: [{ ...everything, resources: ['deployments/scale', 'pods/binding', 'pods/eviction', 'pods/exec'] }],
  });
  const url = server.on('/double', ({ object }) =>
    patching({ op: 'replace', path: '/spec/replicas', value: 2 * Number((object['spec'] as JsonMap)['replicas']) }),
  );
  await mutating(webhook('double', url, { rules: [{ ...everything, resources: ['deployments/scale'] }] }));
  const { client } = cluster;
  await client.resource(deployments).create(deployment('scaled'));
  const scale = { spec: { replicas: 2 } };
  await client
    .resource(deployments)
    .patch('scaled', scale, { type: 'merge', subresource: 'scale', namespace: 'default' });
  expect((await client.resource(deployments).get('scaled', { namespace: 'default' })).spec.replicas).toBe(4);
  await client.resource(nodes).create({ metadata: { name: 'n1' }, spec: {} });
  await client.resource(pods).create(pod('p'));
  const path = '/api/v1/namespaces/default/pods/p';
  const metadata = { name: 'p' };
  await client.request({ method: 'POST', path: `${path}/binding`, body: { metadata, target: { name: 'n1' } } });
  await client.request({ method: 'POST', path: `${path}/eviction`, body: { metadata } });
  expect(seen.map(({ kind, subResource, operation }) => ({ kind, subResource, operation }))).toEqual([
    { kind: { group: 'autoscaling', version: 'v1', kind: 'Scale' }, subResource: 'scale', operation: 'UPDATE' },
    { kind: { group: '', version: 'v1', kind: 'Binding' }, subResource: 'binding', operation: 'CREATE' },
    { kind: { group: 'policy', version: 'v1', kind: 'Eviction' }, subResource: 'eviction', operation: 'CREATE' },
  ]);
});

test('webhooks can deny connections to pods', async () => {
  const seen: AdmissionRequestBody[] = [];
  const url = server.on('/connect', (request) => {
    seen.push(request);
    return { allowed: false, status: { message: 'no way in' } };
  });
  await validating(
    webhook('connect', url, { rules: [{ ...everything, operations: ['CONNECT'], resources: ['pods/*'] }] }),
  );
  const path = '/api/v1/namespaces/default/pods/any';
  const exec = cluster.client.webSocket(`${path}/exec`, { command: ['id'], stdout: 'true' }, ['v4.channel.k8s.io']);
  expect((await refusal(exec)).message).toContain('"connect.example.com" denied the request: no way in');
  expect((await refusal(cluster.client.request({ method: 'GET', path: `${path}/proxy/` }))).message).toContain(
    'no way in',
  );
  expect(seen.map(({ object }) => object)).toMatchObject([
    { kind: 'PodExecOptions', apiVersion: 'v1', command: ['id'], stdout: true, stdin: false },
    { kind: 'PodProxyOptions', apiVersion: 'v1' },
  ]);
});

test('webhooks are not called for webhook configurations and policies', async () => {
  const refuse = server.on('/refuse', () => ({ allowed: false }));
  await validating(webhook('all', refuse, { rules: [{ ...everything, resources: ['*/*'] }] }));
  expect((await refusal(maps().create(configMap('any')))).code).toBe(400);
  const client = cluster.client.resource(validatingWebhookConfigurations);
  await client.patch('validating', { metadata: { labels: { a: 'b' } } }, { type: 'merge' });
  await client.delete('validating');
  await maps().create(configMap('any'));
});

/** EndpointSlices may not contain loopback addresses, so the test uses another address of this machine. */
const address = Object.values(networkInterfaces())
  .flatMap((list) => list ?? [])
  .find(({ family, internal }) => family === 'IPv4' && !internal)?.address;

test.runIf(address !== undefined)(
  'a webhook behind a Service is called at a ready pod, and its certificate must have the name of the Service',
  async () => {
    const ca = await createCa('webhook-ca');
    const named = (name: string) => issue(ca, { commonName: name, dnsNames: [name], usages: ['server'] });
    const behind = new WebhookServer(await named('hook.default.svc'));
    const port = await behind.listen();
    behind.on('/here', () => ({ allowed: false, status: { message: 'from the Service' } }));
    const { client } = cluster;
    const caBundle = encoded(ca.cert);
    const clientConfig = { service: { name: 'hook', namespace: 'default', path: '/here', port: 8443 }, caBundle };
    const other = { service: { ...clientConfig.service, name: 'other' }, caBundle };
    const create = () => refusal(maps().create(configMap('through')));
    await validating(webhook('hook', '', { clientConfig }));
    expect((await create()).message).toContain(
      'Post "https://hook.default.svc:8443/here?timeout=10s": service "hook" not found',
    );
    await client.resource(pods).create(pod('hook'));
    const body = { status: { podIP: address, podIPs: [{ ip: address }] } };
    const contentType = 'application/merge-patch+json';
    await client.request({ method: 'PATCH', path: '/api/v1/namespaces/default/pods/hook/status', body, contentType });
    for (const name of ['hook', 'other']) {
      await client.resource(services).create(service(name, { ports: [{ name: 'https', port: 8443 }] }));
      await client.resource(endpointSlices).create({
        metadata: { name, namespace: 'default', labels: { 'kubernetes.io/service-name': name } },
        addressType: 'IPv4',
        endpoints: [{ addresses: [address!], targetRef: { kind: 'Pod', name: 'hook', namespace: 'default' } }],
        ports: [{ name: 'https', port }],
      });
    }
    expect((await create()).message).toBe('admission webhook "hook.example.com" denied the request: from the Service');
    await client.resource(validatingWebhookConfigurations).delete('validating');
    await validating(webhook('other', '', { clientConfig: other }));
    expect((await create()).message).toMatch(/failed calling webhook "other.example.com": .*other.default.svc/);
    behind.close();
  },
);

test('webhooks are not called for the deletion of an object that does not exist', async () => {
  const seen = await watching({ rules: [{ ...everything, operations: ['DELETE'] }] });
  await maps().create(configMap('once'));
  await maps().delete('once', { namespace: 'default' });
  expect((await refusal(maps().delete('once', { namespace: 'default' }))).code).toBe(404);
  expect(seen).toHaveLength(1);
  expect(seen[0]?.oldObject).toMatchObject({ kind: 'ConfigMap' });
});

test.for([
  ['//one', '/one'],
  ['//two//x/', '/two/x'],
  ['/three/', '/three'],
  ['/a/../four/.', '/four'],
  ['', '/'],
])('the path %j in the URL of a webhook is called as %j', async ([given, called]) => {
  const urls: unknown[] = [];
  server.on(called!, (_, { url }) => {
    urls.push(url);
    return { allowed: true };
  });
  await validating(webhook('path', `https://127.0.0.1:${server.port}${given}`));
  await maps().create(configMap('path'), { dryRun: true });
  expect(urls).toEqual([`${called}?timeout=10s`]);
});

test('a webhook behind an ExternalName Service is called at that name, and its certificate must name the Service', async () => {
  const ca = await createCa('webhook-ca');
  const behind = new WebhookServer(
    await issue(ca, { commonName: 'outside', dnsNames: ['outside.default.svc'], usages: ['server'] }),
  );
  const port = await behind.listen();
  onTestFinished(() => behind.close());
  behind.on('/', () => ({ allowed: false, status: { message: 'reached' } }));
  const through = async (name: string): Promise<string> => {
    const spec = { type: 'ExternalName', externalName: 'localhost' };
    await cluster.client.resource(services).create({ metadata: { name, namespace: 'default' }, spec });
    const clientConfig = { service: { name, namespace: 'default', port }, caBundle: encoded(ca.cert) };
    await validating(webhook(name, '', { clientConfig }));
    const { message } = await refusal(maps().create(configMap('outside')));
    await cluster.client.resource(validatingWebhookConfigurations).delete('validating');
    return message;
  };
  expect(await through('outside')).toContain('denied the request: reached');
  expect(await through('renamed')).toContain(', not renamed.default.svc');
});

test('webhooks receive no reviews of tokens and access', async () => {
  const seen = await watching({ rules: [{ ...everything, resources: ['*'] }] });
  const spec = { token: 'a', user: 'ann', nonResourceAttributes: { verb: 'get', path: '/' } };
  for (const { group, plural } of [tokenReviews, selfSubjectReviews, subjectAccessReviews])
    await cluster.client.request({ method: 'POST', path: `/apis/${group}/v1/${plural}`, body: { spec } });
  await maps().create(configMap('after-reviews'));
  expect(seen.map(({ name }) => name)).toEqual(['after-reviews']);
});

test('a rule that names a review gives a warning', async () => {
  const anyGroup = { ...everything, resources: ['tokenreviews', 'subjectaccessreviews'] };
  const rules = [anyGroup, { ...anyGroup, apiGroups: [tokenReviews.group] }];
  const webhooks = [
    webhook(
      'reviews',
      server.on('/reviews', () => ({ allowed: true })),
      { rules },
    ),
  ];
  const path = '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations';
  const response = await cluster.client.raw({ method: 'POST', path, body: { metadata: { name: 'a' }, webhooks } });
  expect(warningsOf(response)).toEqual([
    expect.stringContaining(
      'webhooks[0].rules[1]: tokenreviews.authentication.k8s.io is excluded from admission webhooks',
    ),
  ]);
});
