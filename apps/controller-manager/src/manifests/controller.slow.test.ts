import { chmodSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configMaps, events, leases } from '@wherry/api';
import { RestClient, type ClientConfig } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { ManifestsController } from './controller.ts';

const inDefault = { namespace: 'default' };
const log = createLogger('test');
log.level = 'silent';

let cluster: TestApiserver;
let parts: AsyncDisposableStack;
beforeEach(async () => {
  parts = new AsyncDisposableStack();
  cluster = parts.adopt(await startTestApiserver(), (one) => one.close());
});
afterEach(() => parts.disposeAsync());

/** Starts the controller of a control plane, with the permissions that it has there. */
async function startControlPlane(files: Record<string, string>, admin: ClientConfig = cluster.config) {
  const home = parts.adopt(mkdtempSync(join(tmpdir(), 'manifests-')), (path) => rmSync(path, { recursive: true }));
  const [folder, kubeconfig] = [join(home, 'manifests'), join(home, 'kubeconfig')];
  const replace = (path: string, text: string): void => {
    writeFileSync(join(home, 'new'), text, { mode: 0o600 });
    renameSync(join(home, 'new'), path);
  };
  const write = (name: string, text: string): void => replace(join(folder, name), text);
  const setAdmin = (config: ClientConfig): void => replace(kubeconfig, kubeconfigOf(config));
  mkdirSync(folder, { mode: 0o755 });
  for (const [name, text] of Object.entries(files)) write(name, text);
  setAdmin(admin);
  const client = parts.use(new RestClient(await cluster.configFor('system:kube-controller-manager')));
  const stop = new AbortController();
  const options = { folder, kubeconfig, client, log, syncPeriodMs: 100, checkPeriodMs: 20 };
  const running = new ManifestsController(options).run(stop.signal);
  parts.defer(() => {
    stop.abort();
    return running;
  });
  return { folder, write, setAdmin };
}

function kubeconfigOf({ servers, ca = '', cert = '', key = '' }: ClientConfig): string {
  return JSON.stringify({
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    clusters: [{ name: 'test', cluster: { server: servers[0], 'certificate-authority-data': btoa(ca) } }],
    users: [{ name: 'test', user: { 'client-certificate-data': btoa(cert), 'client-key-data': btoa(key) } }],
  });
}

const configMap = (name: string, value: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {value: ${value}}\n`;

async function values(): Promise<Record<string, string | undefined>> {
  const { items } = await cluster.client.resource(configMaps).list(inDefault);
  return Object.fromEntries(items.map(({ metadata, data }) => [metadata.name, data?.['value']]));
}

const readLease = async () =>
  (await cluster.client.resource(leases).get('cluster-manifests', { namespace: 'kube-system' })).spec;

async function messages(): Promise<string> {
  const { items } = await cluster.client.resource(events).list({ namespace: 'kube-system' });
  return items.map(({ reason, message }) => `${reason} ${message}`).join('\n');
}

test('applies namespaces and definitions before their objects, and roles of any power', async () => {
  await startControlPlane({
    'a.yaml': 'apiVersion: example.com/v1\nkind: Boat\nmetadata: {name: one, namespace: harbour}\n',
    'b.json': JSON.stringify({
      kind: 'List',
      items: [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'harbour' } }],
    }),
    'c.yml': `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: boats.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Boat, plural: boats}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: owner, namespace: ignored}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
`,
    'd.yaml': 'apiVersion: example.com/v1\nkind: Raft\nmetadata: {name: last}\n',
  });
  // Problems are reported together after a pass, so no other object has failed in the first one.
  await eventually(async () =>
    expect(await messages()).toMatch(/^ApplyFailed \S+d\.yaml: Raft last: no matches for kind "Raft".*$/),
  );
  const path = '/apis/example.com/v1/namespaces/harbour/boats/one';
  expect(await cluster.client.request({ method: 'GET', path })).toMatchObject({ kind: 'Boat' });
});

test('repairs changed and deleted objects, follows files, and deletes nothing', async () => {
  const { folder, write } = await startControlPlane({
    'a.yaml': configMap('a', 'one'),
    'b.yaml': configMap('b', 'one'),
  });
  await eventually(async () => expect(await values()).toEqual({ a: 'one', b: 'one' }));
  const maps = cluster.client.resource(configMaps);
  await maps.patch('a', { data: { value: 'drift', other: 'kept' } }, { type: 'merge', ...inDefault });
  await maps.delete('b', inDefault);
  await eventually(async () => expect(await values()).toEqual({ a: 'one', b: 'one' }));
  expect((await maps.get('a', inDefault)).data).toEqual({ value: 'one', other: 'kept' });
  rmSync(join(folder, 'a.yaml'));
  write('b.yaml', configMap('b', 'two'));
  await eventually(async () => expect(await values()).toEqual({ a: 'one', b: 'two' }));
  write('b.yaml', `${configMap('b', 'three')}---\n[`);
  await eventually(async () => expect(await messages()).toMatch(/InvalidManifest \S+b\.yaml: line 6: /));
  expect(await values()).toEqual({ a: 'one', b: 'two' });
});

test('reports each mistake and applies everything else', async () => {
  await startControlPlane({
    'a.yaml': `${configMap('a', 'one')}dta: {}\n---\n${configMap('good', 'one')}`,
    'b.yaml': configMap('good', 'two'),
    'c.yaml': 'apiVersion: v1\nkind: ConfigMap\n',
    'd.yaml': 'apiVersion: v1\nkind: Secret\nmetadata: {name: d}\nstringData: {pin: 987654321}\n',
    '.hidden.yaml': configMap('hidden', 'one'),
    'old.yaml.bak': configMap('old', 'one'),
  });
  await eventually(async () => expect((await messages()).split('\n')).toHaveLength(4));
  const text = await messages();
  expect(text).toMatch(/a\.yaml: ConfigMap a: .*dta/);
  expect(text).toMatch(/b\.yaml: ConfigMap good: the object is already defined in \S+a\.yaml/);
  expect(text).toContain('c.yaml: document 1: metadata.name must be set to a string');
  expect(text).toContain('d.yaml: Secret d: rejected with status');
  expect(text).not.toContain('987654321');
  expect(await values()).toEqual({ good: 'one' });
});

test('does not read a folder or a file that others can write', async () => {
  const { folder, write } = await startControlPlane({});
  chmodSync(folder, 0o777);
  write('a.yaml', configMap('a', 'one'));
  write('b.yaml', configMap('b', 'one'));
  chmodSync(join(folder, 'b.yaml'), 0o666);
  await eventually(async () => expect(await messages()).toContain(`run "chmod go-w ${folder}"`));
  expect(await values()).toEqual({});
  chmodSync(folder, 0o755);
  await eventually(async () => expect(await messages()).toContain(`run "chmod go-w ${folder}/b.yaml"`));
  await eventually(async () => expect(await values()).toEqual({ a: 'one' }));
});

test('one control plane with manifests applies them, and another one takes over', async () => {
  await startControlPlane({});
  const first = await startControlPlane({ 'a.yaml': configMap('a', 'first') });
  await eventually(async () => expect(await values()).toEqual({ a: 'first' }));
  await startControlPlane({ 'a.yaml': configMap('a', 'second'), 'b.yaml': configMap('b', 'second') });
  // A renewal of the Lease takes as long as many passes.
  const renewal = async () => (await readLease()).renewTime;
  const before = await renewal();
  await eventually(async () => expect(await renewal()).not.toBe(before));
  expect(await values()).toEqual({ a: 'first' });
  rmSync(join(first.folder, 'a.yaml'));
  await eventually(async () => expect(await values()).toEqual({ a: 'second', b: 'second' }));
});

test('reports a kubeconfig that cannot be used, and uses a new one without a restart', async () => {
  const { setAdmin } = await startControlPlane({ 'a.yaml': configMap('a', 'one') }, { ...cluster.config, servers: [] });
  await eventually(async () => expect(await messages()).toContain('kubeconfig cannot be used'));
  setAdmin(cluster.config);
  await eventually(async () => expect(await values()).toEqual({ a: 'one' }));
  const holder = async () => (await readLease()).holderIdentity;
  const before = await holder();
  setAdmin(await cluster.configFor('renewed', ['system:masters']));
  await eventually(async () => expect([before, ''].includes(await holder())).toBe(false));
});
