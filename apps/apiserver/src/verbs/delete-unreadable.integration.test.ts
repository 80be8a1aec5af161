import { roleBindings, roles, secrets } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { openMemoryStore, type Storage } from '@wherry/store';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { openEncryption } from '../storage/encryption/open-encryption.ts';
import { AuditLog } from '../testing/audit-log.ts';
import { refusal } from '../testing/objects.ts';

let store: Storage;
let audit: AuditLog;
let cluster: TestApiserver;
beforeAll(async () => {
  const log = createLogger('unreadable-test');
  log.level = 'silent';
  const { signal } = new AbortController();
  store = await openMemoryStore();
  audit = await AuditLog.open({ rules: [{ level: 'Metadata', verbs: ['delete'] }] });
  const storage = await openEncryption(store, { path: undefined, reloadMs: 0, signal, log, metrics: new Registry() });
  cluster = await startTestApiserver({ storage, auditor: audit.auditor });
});
afterAll(async () => {
  await cluster.close();
  await audit[Symbol.asyncDispose]();
  await store[Symbol.asyncDispose]();
});

const path = '/api/v1/namespaces/default/secrets';
const inDefault = { namespace: 'default' };
const unsafe = { ignoreStoreReadErrorWithClusterBreakingPotential: true };
const encrypted = 'k8s:enc:aesgcm:v1:lost:data';
const keyOf = (name: string) => `/registry/secrets/default/${name}`;
const isStored = async (name: string) => (await store.get(keyOf(name))).kv !== undefined;
const client = () => cluster.client.resource(secrets);
const remove = (name: string, more = {}, by = cluster.client) =>
  by.request({ method: 'DELETE', path: `${path}/${name}`, body: { ...unsafe, ...more } });

/** Stores a value until the end of the test. Returns its revision. */
async function put(name: string, value: string | Uint8Array = encrypted): Promise<string> {
  const key = keyOf(name);
  onTestFinished(async () => void (await store.txn({ compares: [], success: [{ type: 'delete', key }] })));
  const { revision } = await store.txn({ compares: [], success: [{ type: 'put', key, value: Buffer.from(value) }] });
  return String(revision);
}

test.each([encrypted, '{"kind":"Sec'])(
  'an unreadable object can be deleted, but not in a dry run: %s',
  async (value) => {
    await put('a', value);
    expect((await refusal(client().delete('a', inDefault))).code).toBe(500);
    expect(await remove('a', { dryRun: ['All'] })).toMatchObject({ status: 'Success' });
    expect(await isStored('a')).toBe(true);
    await remove('a');
    expect((await client().list(inDefault)).items).toEqual([]);
    expect((await refusal(remove('a'))).code).toBe(404);
    await eventually(async () => {
      const annotations = { 'apiserver.k8s.io/unsafe-delete-ignore-read-error': '' };
      expect((await audit.events()).at(-1)).toMatchObject({ annotations });
    });
  },
);

test('a readable object stays, even if it is repaired during the request', async () => {
  await client().create({ metadata: { name: 'good', ...inDefault } });
  const { status } = await refusal(remove('good'));
  expect(status).toMatchObject({ code: 409, message: expect.stringContaining('the object is decodable from storage') });

  const good = await store.get(keyOf('good'));
  await put('good');
  const damaged = await cluster.storage.get(keyOf('good'));
  await put('good', good.kv!.value);
  vi.spyOn(cluster.storage, 'get').mockResolvedValueOnce(damaged);
  await expect(remove('good')).rejects.toThrow('the object has been modified');
  expect(await isStored('good')).toBe(true);
});

test('the deletion needs a verb of its own', async () => {
  const grant = async (verb: string) => {
    const metadata = { name: verb, ...inDefault };
    const rules = [{ apiGroups: [''], resources: ['secrets'], resourceNames: ['a'], verbs: [verb] }];
    await cluster.client.resource(roles).create({ metadata, rules });
    const roleRef = { apiGroup: roles.group, kind: 'Role', name: verb };
    await cluster.client
      .resource(roleBindings)
      .create({ metadata, roleRef, subjects: [{ kind: 'User', name: 'ann' }] });
  };
  await using ann = new RestClient(await cluster.configFor('ann'));
  await put('a');
  await grant('delete');
  await expect(remove('a', {}, ann)).rejects.toThrow('not permitted to do "unsafe-delete-ignore-read-errors"');
  await grant('unsafe-delete-ignore-read-errors');
  await remove('a', {}, ann);
  expect(await isStored('a')).toBe(false);
});

test('options that need the object are refused, and so are collections', async () => {
  await put('a');
  const others = { propagationPolicy: 'Orphan', orphanDependents: false, gracePeriodSeconds: 0, preconditions: {} };
  for (const [name, value] of Object.entries(others))
    await expect(remove('a', { [name]: value })).rejects.toThrow(`cannot be set together with .${name}`);
  const all = cluster.client.request({ method: 'DELETE', path, body: unsafe });
  await expect(all).rejects.toThrow('is not allowed with DELETECOLLECTION');
  expect(await isStored('a')).toBe(true);
});

test('clients that watch must list again after the deletion', async () => {
  const resourceVersion = await put('a');
  const { body } = await cluster.client.stream({ method: 'GET', path, query: { watch: '1', resourceVersion } });
  await remove('a');
  expect(await body.toArray()).toEqual([]);
  expect(
    (
      await refusal(
        client()
          .watch({ ...inDefault, resourceVersion })
          .next(),
      )
    ).code,
  ).toBe(410);
});

test('the error of a list names up to 100 unreadable objects of its namespace', async () => {
  await put('a');
  await put('b');
  expect((await refusal(client().list(inDefault))).status).toMatchObject({
    reason: 'StoreReadError',
    message: expect.stringMatching(/^failed to read one or more secrets from the storage: .*\/a, .* \(and 1 more\)$/),
    details: { kind: 'secrets', causes: [{ field: keyOf('a') }, { field: keyOf('b') }] },
  });
  await Promise.all(Array.from({ length: 100 }, (_, i) => put(`more-${i}`)));
  const { causes = [] } = (await refusal(client().list(inDefault))).status.details ?? {};
  expect(causes.slice(100)).toEqual([
    { reason: 'FieldValueTooMany', message: 'too many errors, the list is truncated' },
  ]);
  expect((await client().list({ namespace: 'kube-system' })).items).toEqual([]);
});
