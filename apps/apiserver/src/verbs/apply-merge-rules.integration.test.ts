import { controllerRevisions, deployments, persistentVolumes, serviceCidrs } from '@wherry/api';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { deployment } from '../testing/objects.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const namespace = 'default';
const asOwner = { type: 'apply', fieldManager: 'owner' } as const;
const asBinder = { type: 'merge', fieldManager: 'binder' } as const;
const claim = { namespace, name: 'media' };
const volumes = () => cluster.client.resource(persistentVolumes);
const bind = (name: string) => volumes().patch(name, { spec: { claimRef: { uid: 'u' } } }, asBinder);

async function applyClaimRef(name: string, claimRef: object | undefined): Promise<object | undefined> {
  const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/a' }, claimRef };
  const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec };
  return (await volumes().patch(name, volume, asOwner)).spec.claimRef;
}

/** Returns a patch that replaces the managed fields. */
function ownedBy(manager: string, operation: string, apiVersion: string, fieldsV1: object): object {
  return { metadata: { managedFields: [{ manager, operation, apiVersion, fieldsType: 'FieldsV1', fieldsV1 }] } };
}

test('a reserved volume can be applied again after it was bound', async () => {
  await applyClaimRef('reserved', claim);
  await bind('reserved');
  expect(await applyClaimRef('reserved', claim)).toEqual({ ...claim, uid: 'u' });
});

test('a claimRef that the binder of 0.4.0 owns as a whole can be applied again, but not changed', async () => {
  await applyClaimRef('bound', claim);
  await bind('bound');
  await volumes().patch('bound', ownedBy('binder', 'Update', 'v1', { 'f:spec': { 'f:claimRef': {} } }), asBinder);
  await expect(applyClaimRef('bound', { ...claim, name: 'other' })).rejects.toThrow('conflict with "binder"');
  for (const claimRef of [claim, claim, undefined])
    expect(await applyClaimRef('bound', claimRef)).toEqual({ ...claim, uid: 'u' });
});

test('a claimRef that was applied to 0.4.0 can be removed', async () => {
  await applyClaimRef('freed', claim);
  await volumes().patch('freed', ownedBy('owner', 'Apply', 'v1', { 'f:spec': { 'f:claimRef': {} } }), asBinder);
  expect(await applyClaimRef('freed', undefined)).toBeUndefined();
});

test('raw data has one owner, also if 0.4.0 has recorded owners of its parts', async () => {
  const revisions = cluster.client.resource(controllerRevisions);
  const head = { apiVersion: 'apps/v1', kind: 'ControllerRevision', metadata: { name: 'raw' }, revision: 1 };
  const apply = (data: object, fieldManager: string) =>
    revisions.patch('raw', { ...head, data }, { type: 'apply', namespace, fieldManager });
  await apply({ a: 1 }, 'owner');
  const parts = ownedBy('owner', 'Apply', 'apps/v1', { 'f:data': { 'f:a': {} } });
  await revisions.patch('raw', parts, { type: 'merge', namespace });
  await expect(apply({ b: 2 }, 'other')).rejects.toThrow(/conflict with "owner": \.data$/);
  expect((await apply({ a: 1 }, 'owner')).data).toEqual({ a: 1 });
});

test('a pull secret without a name, as charts render it, can be applied twice', async () => {
  const object = { apiVersion: 'apps/v1', kind: 'Deployment', ...deployment('pulls') };
  object.spec.template.spec.imagePullSecrets = [{ name: '' }];
  const apply = () => cluster.client.resource(deployments).patch('pulls', object, { ...asOwner, namespace });
  expect(await apply()).toEqual(await apply());
});

test('an apply to the status of a ServiceCIDR owns no label', async () => {
  const metadata = { name: 'kubernetes', labels: { a: 'b' } };
  const object = { apiVersion: 'networking.k8s.io/v1', kind: 'ServiceCIDR', metadata };
  const options = { ...asOwner, subresource: 'status' };
  const applied = await cluster.client.resource(serviceCidrs).patch('kubernetes', object, options);
  expect(JSON.stringify(applied.metadata.managedFields)).not.toContain('f:labels');
});
