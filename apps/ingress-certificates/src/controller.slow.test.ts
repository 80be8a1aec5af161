import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { configMaps, events, ingresses, secrets } from '@wherry/api';
import { acmeRecordOf, ingressCertificates } from '@wherry/api/ingress-certificates';
import { RestClient, systemClock } from '@wherry/client';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { eventually } from '@wherry/harness/wait';
import { beforeEach, expect, test, vi } from 'vitest';
import { runController } from './controller.ts';
import type { PlaceOrder } from './order/traefik-client.ts';

const { namespace, servingNamespace, name, credentialsName } = ingressCertificates;
const manifest = `${import.meta.dirname}/../../../deploy/addons/ingress-certificates.yaml`;
const merge = { type: 'merge', namespace } as const;
/** The date stands still, so the pause after an attempt never ends. */
const clock = { ...systemClock, epochMs: () => 1_800_000_000_000 };
const log = { info: vi.fn(), warn: vi.fn() };
const issue: PlaceOrder = async ({ name: host, server }) => ({
  account: 'registered',
  certificate: { name: host, server, notBeforeMs: 0, notAfterMs: 2 * Date.now(), chain: `for ${host}`, key: 'key' },
});
const placeOrder = vi.fn(issue);

let cluster: Cluster;
beforeEach(async () => {
  placeOrder.mockReset();
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  await cluster.apply(manifest);
  await configure();
  return () => cluster.stop();
});

const clientOf = (user: string) => new RestClient({ ...cluster.config, impersonate: { user } });
const record = async () => acmeRecordOf(await cluster.client.resource(configMaps).get(name, { namespace }));
const secretData = async () => (await cluster.client.resource(secrets).get(name, { namespace })).data!;
const orderedNames = () => placeOrder.mock.calls.map(([order]) => order.name);
const expectServed = (host: string) => eventually(async () => expect(await servedChains()).toContain(`for ${host}`));
const applySecret = (one: string, content: object) =>
  cluster.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: one, namespace }, ...content });

async function servedChains() {
  const { spec } = await cluster.client.resource(ingresses).get(name, { namespace: servingNamespace });
  const { items } = await cluster.client.resource(secrets).list({ namespace: servingNamespace });
  expect(spec.tls?.map(({ secretName }) => secretName).toSorted()).toEqual(items.map(({ metadata }) => metadata.name));
  return items.map(({ data }) => atob(data!['tls.crt']!));
}

function configure(more = {}) {
  const settings = JSON.stringify({ email: 'me@example.com', server: 'https://ca.test', requestedAt: '', ...more });
  return cluster.client.resource(configMaps).patch(name, { data: { settings } }, merge);
}

function ingressFor(host: string, metadata = {}) {
  return { metadata: { name: host, namespace: 'default', ...metadata }, spec: { rules: [{ host }] } };
}
const addSite = (host: string) => cluster.client.resource(ingresses).create(ingressFor(host));

/** Starts the controller with the rights of the manifest. */
function startController(): AsyncDisposable {
  const client = clientOf(`system:serviceaccount:${namespace}:${name}`);
  const stop = new AbortController();
  const running = runController({ client, log: log as never, placeOrder, clock }, stop.signal);
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
      client.close();
    },
  };
}

test('after a restart, the account is used again, and no finished or interrupted order is repeated', async () => {
  {
    await using _first = startController();
    await addSite('a.test');
    await expectServed('a.test');
    placeOrder.mockImplementationOnce((_, signal) => sleep(600_000, {}, { signal }));
    await addSite('interrupted.test');
    await eventually(() => orderedNames().length === 2);
  }
  await using _second = startController();
  await addSite('z.test');
  await expectServed('z.test');
  expect(orderedNames()).toEqual(['a.test', 'interrupted.test', 'z.test']);
  expect(placeOrder.mock.lastCall?.[0].account).toBe('registered');
});

test('a certificate is served as long as its host exists, even if the state is deleted', async () => {
  await using _ = startController();
  await addSite('a.test');
  await expectServed('a.test');
  placeOrder.mockResolvedValueOnce({ error: 'away' });
  await eventually(async () => expect((await record()).status?.certificates[0]?.notAfter).toBeDefined());
  await cluster.client.resource(secrets).delete(name, { namespace });
  await eventually(async () => expect((await record()).status?.certificates[0]?.error).toBe('away'));
  expect(await servedChains()).toEqual(['for a.test']);
  await addSite('b.test');
  await cluster.client.resource(ingresses).delete('a.test', { namespace: 'default' });
  await eventually(async () => expect(await servedChains()).toEqual(['for b.test']));
});

test('a certificate that cannot be stored at first is not ordered again', async () => {
  await using _ = startController();
  placeOrder.mockImplementationOnce(async (...args) => {
    await cluster.client.resource(secrets).patch(name, { immutable: true }, merge);
    return issue(...args);
  });
  await addSite('a.test');
  await eventually(async () => expect((await record()).problem).toContain('immutable'));
  await cluster.client.resource(secrets).delete(name, { namespace });
  await expectServed('a.test');
  expect(orderedNames()).toEqual(['a.test']);
});

test.for([
  { state: Buffer.from('garbage'), problem: 'is damaged; delete it' },
  { state: gzipSync('{"version":2}'), problem: 'of a newer version' },
])('a Secret that cannot be read is not overwritten: $problem', async ({ state, problem }) => {
  const data = { 'state.json.gz': state.toString('base64') };
  await applySecret(name, { data });
  await addSite('a.test');
  await using _ = startController();
  await eventually(async () => expect((await record()).problem).toContain(problem));
  expect(await secretData()).toEqual(data);
  await cluster.client.resource(secrets).delete(name, { namespace });
  await expectServed('a.test');
  expect((await record()).problem).toBeUndefined();
});

test('credentials are used only for the listed names, and appear in no message', async () => {
  await applySecret(credentialsName, { stringData: { TOKEN: 'wrong-token\n' } });
  await configure({ dns: { provider: 'any', domains: ['*.home.test'], resolvers: [] } });
  placeOrder.mockImplementationOnce(async ({ credentials }) => ({ error: `${credentials['TOKEN']} is invalid` }));
  await Promise.all(['nas.home.test', 'www.test'].map(addSite));
  await using _ = startController();
  await expectServed('www.test');
  expect(placeOrder.mock.lastCall?.[0]).toEqual(expect.objectContaining({ dns: undefined, credentials: {} }));
  const messages = async () => (await cluster.client.resource(events).list()).items.map(({ message }) => message);
  await eventually(async () =>
    expect(await messages()).toContain('no certificate for *.home.test: <TOKEN> is invalid'),
  );
  expect(JSON.stringify([await record(), log.warn.mock.calls])).not.toContain('wrong-token');
  await applySecret(credentialsName, { stringData: { TOKEN: 'right-token' } });
  await expectServed('*.home.test');
});

test('an account that the authority has forgotten is replaced', async () => {
  await using _ = startController();
  await addSite('a.test');
  await expectServed('a.test');
  placeOrder.mockResolvedValueOnce({ error: 'urn:ietf:params:acme:error:accountDoesNotExist' });
  await addSite('b.test');
  await expectServed('b.test');
  expect(placeOrder.mock.calls.map(([order]) => order.account)).toEqual([undefined, 'registered', undefined]);
});

test('a second namespace can use a host only with the annotation, and with rights in the first one', async () => {
  await cluster.apply({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: 'tenant', namespace: 'kube-public' },
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'User', name: 'tenant' }],
  });
  await using _ = startController();
  await using tenant = clientOf('tenant');
  const attempt = (client: RestClient, annotations = {}) =>
    client
      .resource(ingresses)
      .create(ingressFor('a.test', { namespace: 'kube-public', annotations }), { dryRun: true });
  const shared = { 'wherry.io/shared-host': 'true' };
  const message = 'the host a.test is in use in the namespace default';
  await addSite('a.test');
  await eventually(() => expect(attempt(cluster.client)).rejects.toThrow(message));
  await expect(attempt(tenant, shared)).rejects.toThrow(message);
  await attempt(cluster.client, shared);
  const solve = (path: string) => {
    const metadata = {
      name: 'solver',
      namespace: 'kube-public',
      labels: { 'acme.cert-manager.io/http01-solver': 'true' },
    };
    const paths = [
      { path, pathType: 'Exact' as const, backend: { service: { name: 'solver', port: { number: 80 } } } },
    ];
    return tenant.resource(ingresses).create({ metadata, spec: { rules: [{ host: 'a.test', http: { paths } }] } });
  };
  await expect(solve('/')).rejects.toThrow(message);
  await solve('/.well-known/acme-challenge/token');
  await cluster.client.resource(ingresses).delete('a.test', { namespace: 'default' });
  await eventually(() => attempt(tenant));
});
