import { configMaps, customResourceDefinitions } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { configMap } from '../testing/objects.ts';
import { RawClient } from '../testing/raw-client.ts';

const group = 'details.example.com';
const maps = '/api/v1/namespaces/default/configmaps';
const boats = `/apis/${group}/v1/boats`;
const table = 'application/json;as=Table;v=v1;g=meta.k8s.io';

let cluster: TestApiserver;
let raw: RawClient;
beforeAll(async () => {
  cluster = await startTestApiserver();
  raw = new RawClient(cluster.config);
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  const spec = { group, scope: 'Cluster', names: { kind: 'Boat', plural: 'boats' }, versions };
  await cluster.client.resource(customResourceDefinitions).create({ metadata: { name: `boats.${group}` }, spec });
  await cluster.client.resource(configMaps).create(configMap('first', { word: 'größer' }));
  await cluster.client.resource(configMaps).create(configMap('second'));
});
afterAll(async () => {
  raw.close();
  await cluster.close();
});

async function text(path: string, accept = 'application/json', method = 'GET'): Promise<string> {
  return (await raw.send(method, path, { headers: { accept } })).body.toString();
}

async function served(): Promise<void> {
  await eventually(async () => expect((await raw.send('GET', boats)).status).toBe(200));
}

test.for([
  ['GET', maps],
  ['GET', `${maps}?limit=1`],
  ['DELETE', `${maps}?dryRun=All`],
  ['GET', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'],
  ['GET', '/apis/autoscaling/v1/horizontalpodautoscalers'],
])('the items of a built-in kind have no kind and apiVersion: %s %s', async ([method, path]) => {
  const body = {
    metadata: { name: 'converted' },
    spec: { maxReplicas: 1, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' } },
  };
  if (path!.includes('autoscaling'))
    await cluster.client.request({
      method: 'POST',
      path: '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers',
      body,
    });
  const [item] = JSON.parse(await text(path!, undefined, method)).items;
  expect(item).toHaveProperty('metadata.name');
  expect(item).not.toHaveProperty('kind');
  expect(item).not.toHaveProperty('apiVersion');
});

test('the items of a list have all other fields, also in YAML', async () => {
  const { kind: _, apiVersion: __, ...rest } = JSON.parse(await text(`${maps}/first`));
  expect(JSON.parse(await text(maps)).items[0]).toEqual(rest);
  expect((await text(maps, 'application/yaml')).match(/kind: \w+/g)).toEqual(['kind: ConfigMapList']);
});

test('custom resources, rows of tables and the lists of the client keep kind and apiVersion', async () => {
  await served();
  const boat = { apiVersion: `${group}/v1`, kind: 'Boat', metadata: { name: 'a' } };
  await cluster.client.request({ method: 'POST', path: boats, body: boat });
  expect(JSON.parse(await text(boats)).items).toMatchObject([boat]);
  const type = { kind: 'ConfigMap', apiVersion: 'v1' };
  expect(JSON.parse(await text(`${maps}?includeObject=Object`, table)).rows[0].object).toMatchObject(type);
  const client = cluster.client.resource(configMaps);
  expect((await client.list({ namespace: 'default' })).items[0]).toMatchObject(type);
  expect(await client.deleteCollection({ namespace: 'default', dryRun: true })).toHaveProperty(
    'items.0.kind',
    type.kind,
  );
});

test('in a watch of a table, the column definitions are null after the first event', async () => {
  const query =
    'watch=1&timeoutSeconds=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=1';
  const events = (await text(`${maps}?${query}`, table)).trim().split('\n');
  const [first, second, bookmark] = events.map((line) => JSON.parse(line).object.columnDefinitions);
  expect(first).toHaveLength(3);
  expect([second, bookmark]).toEqual([null, null]);
});

test.for(['/openapi/v2', '/openapi/v3/api/v1', '/openapi/v3/apis/apps/v1', `/openapi/v3/apis/${group}/v1`])(
  '%s has no empty lists',
  async (path) => {
    await served();
    const document = await text(path);
    expect(document).toContain('"parameters":[{');
    expect(document.match(/"(?!BearerToken)[\w-]+":\[\]/)?.[0]).toBeUndefined();
  },
);

test('the schema of a custom resource has the phrases that clients look for in kubectl explain', async () => {
  await served();
  const { schemas } = JSON.parse(await text(`/openapi/v3/apis/${group}/v1`)).components;
  const { apiVersion, metadata } = schemas['com.example.details.v1.Boat'].properties;
  const { creationTimestamp } = schemas['io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta'].properties;
  expect(apiVersion.description).toContain('APIVersion defines');
  expect(metadata.description).toContain("Standard object's metadata");
  expect(creationTimestamp.description).toContain('CreationTimestamp is a timestamp');
});

test.for([
  ['GET', 'resourceVersionMatch=Bad', 'Unsupported value: "Bad": supported values: "Exact", "NotOlderThan", ""'],
  ['POST', 'fieldValidation=Bad', 'Unsupported value: "Bad": supported values: "", "Ignore", "Strict", "Warn"'],
  ['POST', 'dryRun=Bad', 'Unsupported value: ["Bad"]: supported values: "All"'],
])('%s with %s names the supported values as upstream does', async ([method, query, message]) => {
  expect(JSON.parse(await text(`${maps}?${query}`, undefined, method)).message).toContain(message);
});
