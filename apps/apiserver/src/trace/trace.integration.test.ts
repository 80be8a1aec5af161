import { clusterRoleBindings, clusterRoles, configMaps, pods, secrets } from '@wherry/api';
import { RestClient, type ClientConfig } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { configMap, pod, refusal, take } from '../testing/objects.ts';
import { readTrace, type Line } from '../testing/read-trace.ts';
import { tracePath } from './tracer.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const inDefault = { namespace: 'default' };

async function withClient<T>(config: ClientConfig, use: (client: RestClient) => Promise<T>): Promise<T> {
  await using client = new RestClient(config);
  return await use(client);
}

test('the trace starts with the address of the apiserver', async () => {
  await using trace = await readTrace(cluster.client);
  expect(trace.opened).toMatchObject({
    type: 'OPENED',
    apiserver: expect.stringMatching(/^192\.0\.2\.1:\d+$/) as unknown,
  });
});

test('a request is reported with its sender, its object and the resource version that it wrote', async () => {
  await using trace = await readTrace(cluster.client, { kind: 'ConfigMap', name: 'traced' });
  const { metadata } = await cluster.client.resource(configMaps).create(configMap('traced', { a: 'secret text' }));
  const line = await trace.next();
  expect(line).toEqual({
    type: 'REQUEST',
    time: expect.stringMatching(/^\d{4}-.*\.\d{6}Z$/) as unknown,
    endTime: expect.any(String) as unknown,
    user: 'kubernetes-admin',
    userAgent: 'wherry',
    from: '127.0.0.1',
    verb: 'create',
    code: 201,
    kind: 'ConfigMap',
    namespace: 'default',
    name: 'traced',
    uid: metadata.uid,
    resourceVersion: metadata.resourceVersion,
  });
  expect(Date.parse(String(line['endTime']))).toBeGreaterThanOrEqual(Date.parse(String(line['time'])));
});

test('a request that writes nothing has no resource version', async () => {
  const client = cluster.client.resource(configMaps);
  await client.create(configMap('unchanged'));
  await using trace = await readTrace(cluster.client, { name: 'unchanged' });
  await client.get('unchanged', inDefault);
  await client.patch('unchanged', {}, { type: 'merge', ...inDefault });
  await client.delete('unchanged', inDefault);
  const [read, patched, deleted] = [await trace.next(), await trace.next(), await trace.next()];
  expect([read['verb'], read['resourceVersion']]).toEqual(['get', undefined]);
  expect([patched['verb'], patched['resourceVersion']]).toEqual(['patch', undefined]);
  expect([deleted['verb'], deleted['resourceVersion']]).toEqual(['delete', expect.any(String)]);
});

test('a generated name and a rejected request are reported', async () => {
  await using trace = await readTrace(cluster.client, { kind: 'ConfigMap' });
  const client = cluster.client.resource(configMaps);
  const created = await client.create({ metadata: { name: '', generateName: 'made-', namespace: 'default' } });
  expect(await trace.next()).toMatchObject({ name: created.metadata.name, code: 201 });
  await refusal(client.get('missing', inDefault));
  expect(await trace.next()).toMatchObject({ verb: 'get', name: 'missing', code: 404 });
});

test('a long name is truncated', async () => {
  await using trace = await readTrace(cluster.client, { kind: 'ConfigMap' });
  await refusal(cluster.client.resource(configMaps).get('a'.repeat(10_000), inDefault));
  expect(await trace.next()).toMatchObject({ name: `${'a'.repeat(512)}...TRUNCATED` });
});

test('an object is reported with its owners', async () => {
  await using trace = await readTrace(cluster.client, { kind: 'Pod', name: 'owned' });
  const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-1', uid: 'u-1', controller: true };
  const owned = pod('owned');
  await cluster.client.resource(pods).create({ ...owned, metadata: { ...owned.metadata, ownerReferences: [owner] } });
  expect(await trace.next()).toMatchObject({ owners: [{ kind: 'ReplicaSet', name: 'web-1', uid: 'u-1' }] });
});

test('a pod is reported with its node and its state', async () => {
  const client = cluster.client.resource(pods);
  await using trace = await readTrace(cluster.client, { kind: 'Pod', name: 'followed' });
  const created = await client.create(pod('followed'));
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
  await client.patch('followed', { status }, { type: 'strategic', subresource: 'status', ...inDefault });
  const [first, second] = [await trace.next(), await trace.next()];
  expect([first['node'], first['phase'], first['ready']]).toEqual([created.spec.nodeName, 'Pending', undefined]);
  expect([second['phase'], second['ready'], second['deleting']]).toEqual(['Running', true, undefined]);
  const bound = { ...pod('bound'), spec: { ...pod('bound').spec, nodeName: 'node-1' } };
  await using other = await readTrace(cluster.client, { kind: 'Pod', name: 'bound' });
  await client.create(bound);
  expect(await other.next()).toMatchObject({ node: 'node-1' });
  await client.delete('bound', inDefault);
  expect(await other.next()).toMatchObject({ verb: 'delete', deleting: true });
});

test('a watch event is reported with the client that receives it, also for a watch that started before the trace', async () => {
  const end = new AbortController();
  const config = await cluster.configFor('watcher', ['system:masters']);
  await withClient({ ...config, userAgent: 'operator/2' }, async (client) => {
    const { metadata } = await client.resource(configMaps).list(inDefault);
    const { resourceVersion } = metadata;
    const watched = client.resource(configMaps).watch({ ...inDefault, resourceVersion, signal: end.signal });
    const first = take(watched, 1);
    await cluster.client.resource(configMaps).create(configMap('before-the-trace'));
    await first;
    const again = client.resource(configMaps).watch({ ...inDefault, resourceVersion, signal: end.signal });
    const both = take(again, 2);
    await using trace = await readTrace(cluster.client, { name: 'during-the-trace' });
    const made = await cluster.client.resource(configMaps).create(configMap('during-the-trace'));
    const lines = [await trace.next(), await trace.next()];
    expect(lines.find(({ type }) => type === 'EVENT')).toMatchObject({
      user: 'watcher',
      userAgent: 'operator/2',
      event: 'ADDED',
      kind: 'ConfigMap',
      namespace: 'default',
      resourceVersion: made.metadata.resourceVersion,
    });
    await both;
  });
  end.abort();
});

test('only the name of a Secret is reported', async () => {
  await using trace = await readTrace(cluster.client, { kind: 'Secret' });
  await cluster.client.resource(secrets).create({
    metadata: { name: 'password', namespace: 'default', labels: { hidden: 'label' } },
    stringData: { key: 'hidden' },
  });
  const line = await trace.next();
  expect(Object.keys(line).sort()).toEqual(
    ['type', 'time', 'endTime', 'user', 'userAgent', 'from', 'verb', 'code', 'kind', 'namespace', 'name'].sort(),
  );
});

test('a filter selects namespaces, kinds and names, and refuses a kind that does not exist', async () => {
  await using trace = await readTrace(cluster.client, { namespace: 'default', kind: ['Pod', 'ConfigMap'] });
  await cluster.client.request({ method: 'GET', path: '/version' });
  await cluster.client.resource(configMaps).list({ namespace: 'kube-system' });
  await cluster.client.resource(secrets).list(inDefault);
  await cluster.client.resource(configMaps).list(inDefault);
  await cluster.client.resource(pods).list(inDefault);
  expect([await trace.next(), await trace.next()]).toMatchObject([
    { verb: 'list', kind: 'ConfigMap', namespace: 'default' },
    { verb: 'list', kind: 'Pod', namespace: 'default' },
  ]);
  const error = await refusal(cluster.client.request({ method: 'GET', path: tracePath, query: { kind: 'Pot' } }));
  expect(error.status).toMatchObject({ code: 400, message: 'no kind "Pot" is registered' });
});

test('the trace reports whether the apiserver’s store member is the leader, and when that changes', async () => {
  let isLeader = true;
  const member = await startTestApiserver({ isStoreLeader: () => isLeader });
  try {
    // A kind that nobody uses, so that there are no other messages.
    await using trace = await readTrace(member.client, { kind: 'PodTemplate' });
    expect(await trace.next()).toMatchObject({ type: 'STORE', isLeader: true });
    isLeader = false;
    expect(await trace.next()).toMatchObject({ type: 'STORE', isLeader: false });
  } finally {
    await member.close();
  }
});

test('only GET is allowed', async () => {
  const error = await refusal(cluster.client.request({ method: 'POST', path: tracePath }));
  expect(error.status.code).toBe(405);
});

test('the trace needs a permission of its own', async () => {
  const config = await cluster.configFor('reader');
  const bind = (name: string, role: string) =>
    cluster.client.resource(clusterRoleBindings).create({
      metadata: { name },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role },
      subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'reader' }],
    });
  await bind('views', 'view');
  await bind('monitors', 'system:monitoring');
  await withClient(config, async (client) => {
    const error = await refusal(readTrace(client));
    expect(error.status).toMatchObject({
      code: 403,
      message: `forbidden: User "reader" cannot get path "${tracePath}"`,
    });
    await cluster.client.resource(clusterRoles).create({
      metadata: { name: 'trace-reader' },
      rules: [{ nonResourceURLs: [tracePath], verbs: ['get'] }],
    });
    await bind('traces', 'trace-reader');
    await using trace = await readTrace(client);
    expect(trace.opened['type']).toBe('OPENED');
  });
  // The role cluster-admin includes the permission.
  await cluster.client.resource(clusterRoleBindings).create({
    metadata: { name: 'admins' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'administrator' }],
  });
  await withClient(await cluster.configFor('administrator'), async (client) => {
    await using trace = await readTrace(client);
    expect(trace.opened['type']).toBe('OPENED');
  });
});

test('a slow reader loses messages and receives their number', async () => {
  const { body } = await cluster.client.stream({ method: 'GET', path: tracePath });
  const path = `/missing/${'x'.repeat(8_000)}`;
  const count = 400;
  await Promise.all(Array.from({ length: count }, () => refusal(cluster.client.request({ method: 'GET', path }))));
  let text = '';
  const lines = (): Line[] =>
    text
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Line);
  const { promise, resolve } = Promise.withResolvers<Line>();
  body.on('data', (data: Buffer) => {
    text += data.toString();
    const lost = data.includes('"LOST"') ? lines().find(({ type }) => type === 'LOST') : undefined;
    if (lost !== undefined) resolve(lost);
  });
  const lost = Number((await promise)['count']);
  body.destroy();
  expect(lost).toBeGreaterThan(0);
  const received = lines().filter(({ path: shown }) => shown === path).length;
  expect(received + lost).toBe(count);
});

const connection = {
  from: { namespace: 'clients', name: 'client', node: 'node-1' },
  to: { namespace: 'shop', name: 'web-1', node: 'node-2' },
  service: 'shop/web',
  address: '10.96.0.20',
  port: 80,
  outcome: 'connected',
} as const;

test.each([{}, { namespace: 'clients' }, { kind: 'Pod', name: 'web-1' }])(
  'a reader that asks for connections receives them with the filter %o',
  async (filter) => {
    await using trace = await readTrace(cluster.client, { connections: 'true', ...filter });
    cluster.server.traceConnection(connection);
    let line = await trace.next();
    while (line['type'] !== 'CONNECTION') line = await trace.next();
    expect(line).toEqual({ type: 'CONNECTION', time: expect.any(String) as unknown, ...connection });
  },
);

test('other readers receive no connections', async () => {
  await using plain = await readTrace(cluster.client, { name: ['client', 'later'] });
  await using filtered = await readTrace(cluster.client, { connections: 'true', name: 'later' });
  cluster.server.traceConnection(connection);
  await cluster.client.resource(configMaps).create(configMap('later'));
  expect([await plain.next(), await filtered.next()]).toMatchObject([{ type: 'REQUEST' }, { type: 'REQUEST' }]);
});

test('a flood of connections does not displace other messages', async () => {
  await using trace = await readTrace(cluster.client, { connections: 'true', name: ['client', 'after-flood'] });
  for (let count = 0; count < 20_000; count++) cluster.server.traceConnection(connection);
  await cluster.client.resource(configMaps).create(configMap('after-flood'));
  let line = await trace.next();
  while (line['type'] === 'CONNECTION') line = await trace.next();
  expect(line).toMatchObject({ type: 'REQUEST', name: 'after-flood' });
});
