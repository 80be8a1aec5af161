import { customResourceDefinitions, type CustomResourceDefinition } from '@wherry/api';
import { openMemoryStore, type Storage } from '@wherry/store';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { Entry } from '../cache/entry.ts';

const stored = 300;
const atOnce = 50;

let storage: Storage;
let cluster: TestApiserver;
/** The definitions and APIServices whose content was read since the last test. */
const lookedInto = new Set<string>();

beforeAll(async () => {
  storage = await openMemoryStore();
  for (let n = 0; n < stored; n += atOnce) await store(Array.from({ length: atOnce }, (_, i) => definition(n + i)));
  cluster = await startTestApiserver({ storage });
  const { get } = Object.getOwnPropertyDescriptor(Entry.prototype, 'object')!;
  vi.spyOn(Entry.prototype, 'object', 'get').mockImplementation(function (this: Entry) {
    const { kind } = this.encoding;
    if (kind === 'CustomResourceDefinition' || kind === 'APIService') lookedInto.add(this.key);
    return get!.call(this) as Entry['object'];
  });
  // Wait until startup work is finished, and build every document once.
  await serves(stored);
  for (const path of documents) await ask(path);
}, 60_000);
afterAll(async () => {
  vi.restoreAllMocks();
  await cluster.close();
  await storage[Symbol.asyncDispose]();
});
beforeEach(() => lookedInto.clear());

const documents = ['/apis', '/openapi/v3', '/openapi/v2'];
const groupOf = (n: number) => `group-${n % 100}.example.com`;
const nameOf = (n: number) => `things${n}.${groupOf(n)}`;

function definition(n: number): CustomResourceDefinition {
  const names = { plural: `things${n}`, singular: `thing${n}`, kind: `Thing${n}`, listKind: `Thing${n}List` };
  const condition = (type: string) => ({ type, status: 'True', reason: 'Fine', message: '' });
  return {
    kind: 'CustomResourceDefinition',
    apiVersion: 'apiextensions.k8s.io/v1',
    metadata: { name: nameOf(n), uid: `uid-${n}`, generation: 1 },
    spec: {
      group: groupOf(n),
      scope: 'Namespaced',
      names,
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
      conversion: { strategy: 'None' },
    },
    status: {
      acceptedNames: names,
      storedVersions: ['v1'],
      conditions: [condition('NamesAccepted'), condition('Established')],
    },
  };
}

async function store(definitions: readonly CustomResourceDefinition[]): Promise<void> {
  const prefix = '/registry/customresourcedefinitions.apiextensions.k8s.io/';
  const success = definitions.map((each) => {
    return { type: 'put', key: prefix + each.metadata.name, value: Buffer.from(JSON.stringify(each)) } as const;
  });
  await storage.txn({ compares: [], success });
}

const ask = <T>(path: string) => cluster.client.request<T>({ method: 'GET', path });

/** Creates a definition and waits until it is established and has an APIService. */
async function serves(n: number): Promise<void> {
  const { status: _status, ...wanted } = definition(n);
  await cluster.client.resource(customResourceDefinitions).create(wanted);
  const isThere = (path: string) =>
    ask(path).then(
      () => true,
      () => false,
    );
  await eventually(() => isThere(`/apis/${groupOf(n)}/v1/namespaces/default/things${n}`));
  await eventually(() => isThere(`/apis/apiregistration.k8s.io/v1/apiservices/v1.${groupOf(n)}`));
  await eventually(async () => {
    const { status } = await cluster.client.resource(customResourceDefinitions).get(nameOf(n));
    return status?.conditions?.some(({ type, status: is }) => type === 'Established' && is === 'True') ?? false;
  });
}

test('a new definition does not cause work for hundreds of others', async () => {
  const n = stored + 1;
  await serves(n);
  await ask('/apis');
  expect([...lookedInto].filter((key) => key !== nameOf(n) && key !== `v1.${groupOf(n)}`)).toEqual([]);
});

test('a changed definition updates only its own part of OpenAPI', async () => {
  const { client } = cluster;
  for (const path of documents) await ask(path);
  lookedInto.clear();
  const changed = await client.resource(customResourceDefinitions).get(nameOf(7));
  changed.spec.versions[0]!.schema!.openAPIV3Schema!.description = 'Something new.';
  await client.resource(customResourceDefinitions).update(changed);
  const isDescribed = async () => JSON.stringify(await ask('/openapi/v2')).includes('Something new.');
  await eventually(isDescribed);
  await ask('/openapi/v3');
  expect([...lookedInto].sort()).toEqual([nameOf(7), `v1.${groupOf(7)}`]);
});

test('deleting a definition reconciles only the definitions that wait for its names', async () => {
  const { client } = cluster;
  const rival = definition(900);
  rival.spec.group = groupOf(8);
  rival.spec.names.kind = 'Thing8';
  rival.metadata.name = `things900.${groupOf(8)}`;
  delete rival.status;
  await client.resource(customResourceDefinitions).create(rival);
  const accepted = async () => {
    const { status } = await client.resource(customResourceDefinitions).get(rival.metadata.name);
    return status?.conditions?.find(({ type }) => type === 'NamesAccepted')?.status;
  };
  await eventually(async () => (await accepted()) === 'False');
  await client.resource(customResourceDefinitions).delete(nameOf(8));
  await eventually(async () => (await accepted()) === 'True');
  const concerned = [nameOf(8), rival.metadata.name, `v1.${groupOf(8)}`];
  expect([...lookedInto].filter((key) => !concerned.includes(key))).toEqual([]);
});
