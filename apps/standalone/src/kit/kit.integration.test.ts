import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { configMaps, customResourceDefinitions, namespaces, pods, selfSubjectReviews } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { customResource, loadKubeconfig, RestClient } from '@wherry/client';
import { createCa, issue } from '@wherry/pki';
import { afterAll, beforeAll, expect, expectTypeOf, onTestFinished, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { startCluster, type Cluster, type ClusterOptions } from '../index.ts';

const namespace = 'default';
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.stop());

async function folderWith(files: Record<string, string>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'wherry-kit-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

function definition(group: string, spec: object = {}) {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema }));
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `boats.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind: 'Boat', plural: 'boats' }, versions, ...spec },
  };
}

const configMap = (name: string, data = {}) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data });
const namesOf = (objects: KubeObject[]): string[] => objects.map(({ metadata }) => metadata.name);

test('apply creates namespaces and definitions before the objects that need them', async () => {
  const boat = { apiVersion: 'folder.example.com/v1', kind: 'Boat', metadata: { name: 'skiff', namespace: 'pier' } };
  const folder = await folderWith({
    'a.yaml': `${stringify(boat)}---\n---\n${stringify(definition('folder.example.com'))}`,
    'b.json': JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'pier' } }),
    'kustomization.yaml': 'resources: [a.yaml]',
    'README.md': 'not a manifest',
    'more/c.yml': stringify({ apiVersion: 'v1', kind: 'List', items: [configMap('listed')] }),
  });
  expect(namesOf(await cluster.apply(folder))).toEqual(['pier', 'boats.folder.example.com', 'skiff']);
  const all = await cluster.apply([pathToFileURL(folder)], { recursive: true, namespace: 'pier' });
  expect(all[2]?.metadata).toMatchObject({ name: 'listed', namespace: 'pier' });
});

test('apply updates objects, and creates those with generateName', async () => {
  await cluster.apply(configMap('twice', { a: '1' }));
  const generated = { ...configMap(''), metadata: { generateName: 'made-' } };
  expect(await cluster.apply([configMap('twice', { b: '2' }), generated])).toEqual([
    expect.objectContaining({ data: { b: '2' } }),
    expect.objectContaining({ metadata: expect.objectContaining({ name: expect.stringMatching(/^made-./) }) }),
  ]);
});

test.each([
  ['a: [', /bad\.yaml: line 1: /],
  ['a: b', 'bad.yaml: an object of a manifest must have apiVersion and kind'],
  ['{apiVersion: v1, kind: Secret}', 'bad.yaml: Secret: metadata.name or metadata.generateName is required'],
  ['{apiVersion: a.b/v1, kind: A, metadata: {name: a}}', 'bad.yaml: A a: no matches for kind "A" in version "a.b/v1"'],
  ['{apiVersion: v1, kind: Secret, metadata: {name: a}, dta: {}}', /bad\.yaml: Secret a: .*dta/],
])('the error of apply names the file that contains %s', async (text, message) => {
  await expect(cluster.apply(await folderWith({ 'bad.yaml': text }))).rejects.toThrow(message);
});

test('apply rejects a missing path, an empty folder and a definition whose names are taken', async () => {
  const folder = await folderWith({});
  await expect(cluster.apply(join(folder, 'absent'))).rejects.toThrow('does not exist');
  await expect(cluster.apply(folder)).rejects.toThrow('contains no .yaml, .yml or .json files');
  const first = definition('taken.example.com');
  const names = { kind: 'Boat', plural: 'ships' };
  const second = { ...definition('taken.example.com', { names }), metadata: { name: 'ships.taken.example.com' } };
  await expect(cluster.apply([first, second])).rejects.toThrow('the names are not accepted');
});

test('apply points admission and conversion webhooks at a server in the test', async () => {
  const ca = await createCa('ca');
  const pair = await issue(ca, { commonName: 'hook', ipAddresses: ['127.0.0.1'], usages: ['server'] });
  const paths = new Set<string>();
  await using server = createServer(pair, (incoming, response) => {
    paths.add(incoming.url?.split('?')[0] ?? '');
    void json(incoming).then((body) => {
      const { request, ...type } = body as { request: { uid: string; desiredAPIVersion?: string; objects?: object[] } };
      const convertedObjects = request.objects?.map((one) => ({ ...one, apiVersion: request.desiredAPIVersion }));
      const result = { uid: request.uid, allowed: true, result: { status: 'Success' }, convertedObjects };
      response.end(JSON.stringify({ ...type, response: result }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const group = 'hooks.example.com';
  const clientConfig = (path: string) => ({ service: { name: 'webhook-service', namespace: 'system', path } });
  const rules = [{ operations: ['CREATE'], apiGroups: [group], apiVersions: ['*'], resources: ['boats'] }];
  const common = { name: group, admissionReviewVersions: ['v1'], sideEffects: 'None', rules };
  const configurations = ['Mutating', 'Validating'].map((type) => ({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: `${type}WebhookConfiguration`,
    metadata: { name: 'boats' },
    webhooks: [{ ...common, clientConfig: clientConfig(`/${type}`) }],
  }));
  const webhook = { conversionReviewVersions: ['v1'], clientConfig: clientConfig('/convert') };
  await cluster.apply([...configurations, definition(group, { conversion: { strategy: 'Webhook', webhook } })], {
    webhooks: { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, ca: ca.cert },
  });
  const boats = customResource({ group, version: 'v2', kind: 'Boat', plural: 'boats' });
  await cluster.client.resource(boats).create({ metadata: { name: 'a', namespace } });
  expect(paths).toEqual(new Set(['/Mutating', '/Validating', '/convert']));
  expect(webhook.clientConfig).toEqual(clientConfig('/convert'));
});

test('a custom resource can be created directly after its definition', async () => {
  const group = 'once.example.com';
  await cluster.client.resource(customResourceDefinitions).create(definition(group));
  const boats = cluster.client.resource(customResource({ group, version: 'v1', kind: 'Boat', plural: 'boats' }));
  expect(await boats.create({ metadata: { name: 'a', namespace } })).toMatchObject({ kind: 'Boat' });
});

test('a pod can be created directly after its namespace, with generateName', async () => {
  await cluster.client.resource(namespaces).create({ metadata: { name: 'fresh' } });
  const metadata = { generateName: 'a-', namespace: 'fresh' };
  const pod = await cluster.client
    .resource(pods)
    .create({ metadata, spec: { containers: [{ name: 'c', image: 'x' }] } });
  expect(pod.metadata.name).toMatch(/^a-./);
});

test('the kubeconfig of a service account has its groups and its namespace', async () => {
  const user = 'system:serviceaccount:pier:operator';
  const path = await cluster.writeKubeconfig({ user });
  expect(await readFile(path, 'utf8')).toContain('namespace: pier');
  await using client = new RestClient(loadKubeconfig({ path }).config);
  const review = await client.resource(selfSubjectReviews).create({ metadata: { name: '' } });
  expect(review.status?.userInfo).toMatchObject({
    username: user,
    groups: expect.arrayContaining(['system:serviceaccounts', 'system:serviceaccounts:pier']),
  });
  await expect(client.resource(pods).list()).rejects.toThrow('forbidden');
});

test('waitFor awaits an async condition, and checks the states that arrive meanwhile', async () => {
  await cluster.apply(configMap('steps', { step: '1' }));
  const found = await cluster.waitFor(configMaps, { name: 'steps', namespace }, async (current) => {
    if (current?.data?.['step'] === '2') return true;
    await cluster.apply(configMap('steps', { step: '2' }));
    return false;
  });
  expect(found.data).toEqual({ step: '2' });
});

test('waitFor ends with the error of its condition, of its signal or of its timeout', async () => {
  const absent = { name: 'absent', namespace };
  await expect(cluster.waitFor(pods, absent, () => Promise.reject(new Error('broken')))).rejects.toThrow('broken');
  const stop = new AbortController();
  const aborting = (): boolean => {
    stop.abort(new Error('stopped'));
    return false;
  };
  await expect(cluster.waitFor(pods, { ...absent, signal: stop.signal }, aborting)).rejects.toThrow('stopped');
  const brief = { ...absent, timeoutMs: 1_000 };
  const unserved = customResource({ group: 'no.example.com', version: 'v1', kind: 'Boat', plural: 'boats' });
  await Promise.all([
    expect(cluster.waitFor(pods, brief, () => new Promise<boolean>(() => undefined))).rejects.toThrow(
      'it does not exist',
    ),
    expect(cluster.waitFor(unserved, brief, () => true)).rejects.toThrow('boats cannot be listed'),
  ]);
});

test('the result of waitFor may be undefined if the condition waits for a deletion', async () => {
  const result = await cluster.waitFor(pods, { name: 'absent', namespace }, (found) => found === undefined);
  expectTypeOf(result).toBeNullable();
  expect(result).toBeUndefined();
});

test('unknown options and options of a wrong type give warnings that name them', async () => {
  using emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue();
  const options = {
    node: 3,
    nodes: '3',
    store: './data',
    apiserver: { featureGates: {} },
    controllers: { names: '*' },
  };
  await expect(startCluster(options as unknown as ClusterOptions)).rejects.toThrow(`must be 'memory' or { path }`);
  expect(emitWarning.mock.calls.map(([message]) => String(message).split(';')[0])).toEqual([
    'startCluster(): the option "node" is unknown',
    `startCluster(): the option "nodes" must be of type number or object, not '3'`,
    'startCluster(): the option "apiserver.featureGates" is unknown',
    `startCluster(): the option "controllers.names" must be of type array, not '*'`,
  ]);
});
