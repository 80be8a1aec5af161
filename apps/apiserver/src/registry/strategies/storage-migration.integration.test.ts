import { storageVersionMigrations } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const migrations = () => cluster.client.resource(storageVersionMigrations);
const spec = { resource: { group: 'apps', resource: 'deployments' } };
const conditions = (...types: string[]) => ({
  conditions: types.map((type) => ({
    type,
    status: 'True',
    reason: 'Test',
    message: '',
    lastTransitionTime: '2027-01-01T00:00:00Z',
  })),
});
const report = (name: string, status: object) =>
  migrations().patch(name, { status }, { type: 'merge', subresource: 'status' });

test.each([
  [{ group: '', resource: '' }, 'spec.resource.resource: Required value: resource is required to be set'],
  [{ group: '', resource: 'jobs.batch' }, 'spec.resource.resource: Invalid value: "jobs.batch": a DNS-1035 label'],
  [{ group: 'batch/v1', resource: 'jobs' }, 'spec.resource.group: Invalid value: "batch/v1": a lowercase RFC 1123'],
])('a migration of %j is rejected', async (resource, message) => {
  await expect(migrations().create({ metadata: { name: 'a' }, spec: { resource } })).rejects.toThrow(message);
});

test('a new migration has no status, and its resource cannot change', async () => {
  const created = await migrations().create({ metadata: { name: 'new' }, spec, status: conditions('Succeeded') });
  expect(created.status).toEqual({});
  created.spec.resource.resource = 'daemonsets';
  await expect(migrations().update(created)).rejects.toThrow('field is immutable');
});

test.each([
  ['not well formed: 01', {}, { resourceVersion: '01' }],
  [
    'status.resourceVersion: Invalid value: "6": field is immutable',
    { resourceVersion: '5' },
    { resourceVersion: '6' },
  ],
  ['status.conditions[0].type: Invalid value', {}, conditions('no name')],
  ['Both success and failed conditions cannot be true', {}, conditions('Succeeded', 'Failed')],
  ['Success condition cannot be set to false', conditions('Succeeded'), conditions('Running')],
  ['Failed condition cannot be set to false', conditions('Failed'), conditions('Running')],
])('a status is rejected with: %s', async (message, before, after) => {
  const { name } = (await migrations().create({ metadata: { generateName: 'status-' }, spec })).metadata;
  await report(name, before);
  await expect(report(name, after)).rejects.toThrow(message);
});

test('the table shows the resource and the state', async () => {
  await migrations().create({ metadata: { name: 'shown' }, spec });
  const table = () =>
    cluster.client.request({
      method: 'GET',
      path: migrations().path(undefined, 'shown'),
      accept: 'application/json;as=Table;g=meta.k8s.io;v=v1',
    });
  expect(await table()).toMatchObject({ rows: [{ cells: ['shown', 'deployments.apps', 'Unknown'] }] });
  await report('shown', conditions('Running', 'Failed'));
  expect(await table()).toMatchObject({ rows: [{ cells: ['shown', 'deployments.apps', 'Failed'] }] });
});
