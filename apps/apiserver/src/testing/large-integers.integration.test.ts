import { resources, type Resource } from '@wherry/api';
import { getOwn, isInvalid, isMap, parseExactJson, type Schema } from '@wherry/apimachinery';
import type { RestRequest } from '@wherry/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { accepted, maximalObject } from './maximal-objects.ts';
import { patching, WebhookServer } from './webhook-server.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const largest = 2n ** 63n - 1n;
const odd = 2n ** 53n + 1n;
const protobuf = 'application/vnd.kubernetes.protobuf';
const table = 'application/json;as=Table;v=v1;g=meta.k8s.io';
const pods = '/api/v1/namespaces/default/pods';
const containers = [{ name: 'app', image: 'app:1' }];
const dryRun = { dryRun: 'All' };

const send = async (request: RestRequest) => (await cluster.client.raw(request)).body.toString();
const create = (path: string, body: unknown, more: Partial<RestRequest> = {}) =>
  send({ method: 'POST', path, body, ...more });
const get = (path: string, accept?: string) => send({ method: 'GET', path, accept });

describe('built-in kinds', () => {
  const path = '/apis/apps/v1/namespaces/default/controllerrevisions';
  const expected = { revision: largest, data: { seed: -odd } };

  test('keep large integers in JSON, YAML, protobuf and tables', async () => {
    const yaml = `metadata: {name: formats}\nrevision: ${largest}\ndata: {seed: ${-odd}}`;
    expect(parseExactJson(await create(path, yaml, { contentType: 'application/yaml' }))).toMatchObject(expected);
    expect(await get(path, 'application/yaml')).toContain(`revision: ${largest}`);
    expect(await get(`${path}/formats`, 'application/yaml')).toContain(`seed: ${-odd}`);
    expect(await get(path, table)).toContain(`,${largest},`);
    const { body } = await cluster.client.raw({ method: 'GET', path: `${path}/formats`, accept: protobuf });
    const replaced = await send({ method: 'PUT', path: `${path}/formats`, body, contentType: protobuf });
    expect(parseExactJson(replaced)).toMatchObject(expected);
  });

  test.each([
    ['merge-patch+json', { revision: largest }],
    ['strategic-merge-patch+json', { revision: largest }],
    ['json-patch+json', [{ op: 'replace', path: '/revision', value: largest }]],
    [
      'apply-patch+yaml',
      `apiVersion: apps/v1\nkind: ControllerRevision\nmetadata: {name: apply}\nrevision: ${largest}`,
    ],
  ])('can change a large integer by one with %s', async (type, body) => {
    const [name] = type.split('-');
    await create(path, { metadata: { name }, ...expected, revision: largest - 1n });
    const query = name === 'apply' ? { fieldManager: 'test', force: 'true' } : {};
    await send({ method: 'PATCH', path: `${path}/${name}`, contentType: `application/${type}`, query, body });
    expect(parseExactJson(await get(`${path}/${name}`))).toMatchObject(expected);
  });

  test('accept a large integer as a quantity, but not in a field of 32 bits', async () => {
    const quota = { metadata: { name: 'large' }, spec: { hard: { pods: odd } } };
    expect(await create('/api/v1/namespaces/default/resourcequotas', quota, { query: dryRun })).toContain(`"${odd}"`);
    await expect(create(pods, { metadata: { name: 'a' }, spec: { containers, priority: odd } })).rejects.toThrow(
      `cannot unmarshal number ${odd} into Go struct field PodSpec.spec.priority of type int32`,
    );
  });

  // These fields have the type `number`, so only this test finds calculations that fail with a bigint.
  test('keep or reject a large integer in each field of 64 bits, without an internal error', async () => {
    let keptCount = 0;
    for (const resource of (resources as readonly Resource[]).filter(({ stored }) => stored !== false)) {
      const { status: _, ...object } = maximalObject(resource, 0);
      const client = cluster.client.resource(resource);
      await accepted(object, (valid) => client.create(valid as never, { dryRun: true }));
      for (const changed of withLargeInteger(resource.schema, object)) {
        try {
          await client.create(changed as never, { dryRun: true });
          keptCount++;
        } catch (error) {
          if (!isInvalid(error)) throw error;
        }
      }
    }
    expect(keptCount).toBeGreaterThan(20);
  }, 120_000);

  test.each([10n ** 12n, largest])(
    'a pod with a grace period of %d seconds gets a valid deletion time',
    async (seconds) => {
      const name = `grace-${seconds}`;
      await create(pods, {
        metadata: { name },
        spec: { containers, nodeName: 'a', terminationGracePeriodSeconds: seconds },
      });
      expect(await send({ method: 'DELETE', path: `${pods}/${name}` })).toMatch(/"deletionTimestamp":"\d{4}-/);
    },
  );
});

test('definitions can have large defaults and limits, and columns show large integers', async () => {
  const properties = {
    seed: { type: 'integer', default: odd, enum: [odd, largest], maximum: largest },
    amount: { type: 'number', maximum: 1e18, multipleOf: 1e17 },
    names: { type: 'array', maxItems: largest, items: { type: 'string', maxLength: largest } },
  };
  const rules = [{ rule: 'self.amount / 2.0 > 1.0 && self.seed % 2 == 1' }];
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: 'object', properties, 'x-kubernetes-validations': rules } },
    additionalPrinterColumns: [{ name: 'Seed', type: 'integer', jsonPath: '.seed' }],
  };
  const spec = {
    group: 'example.com',
    scope: 'Cluster',
    names: { kind: 'Seed', plural: 'seeds' },
    versions: [version],
  };
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  await create(definitions, { metadata: { name: 'seeds.example.com' }, spec });
  const path = '/apis/example.com/v1/seeds';
  await eventually(() => get(path));
  expect(await create(path, { metadata: { name: 'a' }, amount: 1e18 })).toContain(`"seed":${odd}`);
  await expect(create(path, { metadata: { name: 'b' }, amount: 1e18, seed: odd - 1n })).rejects.toThrow(
    `Unsupported value: ${odd - 1n}:`,
  );
  expect(await get(path, table)).toContain(`["a",${odd}]`);
  expect(await get(definitions, protobuf)).toContain(String(odd));
  expect(await get('/openapi/v3/apis/example.com/v1')).toContain(`"default":${odd}`);
  expect(await get('/openapi/v2', 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf')).toContain(
    'com.example.v1.Seed',
  );
});

test('mutating webhooks and policies can set large integers', async ({ onTestFinished }) => {
  const server = new WebhookServer(cluster.serving);
  await server.listen();
  onTestFinished(() => server.close());
  const admission = '/apis/admissionregistration.k8s.io/v1';
  const metadata = { name: 'large' };
  const rules = [
    { operations: ['CREATE'], apiGroups: ['apps'], apiVersions: ['*'], resources: ['controllerrevisions'] },
  ];
  const clientConfig = {
    url: server.on('/large', () => patching({ op: 'add', path: '/data/seed', value: largest })),
    caBundle: btoa(cluster.config.ca ?? ''),
  };
  const webhook = {
    name: 'large.example.com',
    clientConfig,
    rules,
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  await create(`${admission}/mutatingwebhookconfigurations`, { metadata, webhooks: [webhook] });
  const expression = '[JSONPatch{op: "replace", path: "/revision", value: object.revision + 2}]';
  const mutations = [{ patchType: 'JSONPatch', jsonPatch: { expression } }];
  const spec = { matchConstraints: { resourceRules: rules }, mutations, reinvocationPolicy: 'Never' };
  await create(`${admission}/mutatingadmissionpolicies`, { metadata, spec });
  await create(`${admission}/mutatingadmissionpolicybindings`, { metadata, spec: { policyName: 'large' } });
  const created = await create('/apis/apps/v1/namespaces/default/controllerrevisions', {
    metadata,
    revision: odd,
    data: {},
  });
  expect(parseExactJson(created)).toMatchObject({ revision: odd + 2n, data: { seed: largest } });
});

/** Returns one copy of the value for each of its fields of 64 bits, with the largest integer in that field. */
function withLargeInteger(schema: Schema | undefined, value: unknown): unknown[] {
  if (schema?.type === 'integer') return schema.format === 'int64' ? [largest] : [];
  if (schema?.type === 'list' && Array.isArray(value))
    return value.flatMap((item, i) => withLargeInteger(schema.items, item).map((changed) => value.with(i, changed)));
  if ((schema?.type !== 'object' && schema?.type !== 'map') || !isMap(value)) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    const innerSchema = schema.type === 'map' ? schema.values : getOwn(schema.fields, key)?.schema;
    return withLargeInteger(innerSchema, inner).map((changed) => ({ ...value, [key]: changed }));
  });
}
