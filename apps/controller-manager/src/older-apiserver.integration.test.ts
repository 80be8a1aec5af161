import { noSuchPath } from '@wherry/apimachinery';
import { configMaps, hasMigrationCondition, storageVersionMigrations } from '@wherry/api';
import { RestClient, type RestRequest } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { garbageCollector } from './garbage-collector/controller.ts';
import { runControllers } from './start.ts';
import { storageVersionMigrator } from './storage-migration/controller.ts';

/** A client that fails over to an apiserver without StorageVersionMigrations. Its watches continue. */
class FailingOverClient extends RestClient {
  isOnOlderServer = false;
  readonly refused: string[] = [];

  override async request<T>(request: RestRequest): Promise<T> {
    if (!this.isOnOlderServer || !request.path.includes(storageVersionMigrations.plural)) return super.request(request);
    this.refused.push(request.path);
    throw noSuchPath();
  }
}

let api: TestApiserver;
let client: FailingOverClient;
let stop: AbortController;
let running: Promise<void>;
beforeEach(async () => {
  api = await startTestApiserver();
  client = new FailingOverClient(await api.configFor('system:kube-controller-manager'));
  stop = new AbortController();
});
afterEach(async () => {
  stop.abort();
  await running;
  client.close();
  await api.close();
});

const namespace = 'default';
const spec = { resource: { group: '', resource: 'secrets' } };
const migrations = () => api.client.resource(storageVersionMigrations);
const maps = () => api.client.resource(configMaps);
const isRetried = (name: string): boolean => client.refused.filter((path) => path.endsWith(`/${name}`)).length > 1;

async function start(controllers = [garbageCollector(1), storageVersionMigrator()]): Promise<void> {
  const log = Object.assign(createLogger('test'), { level: 'silent' });
  let isReady = false;
  running = runControllers({ client, controllers, log }, stop.signal, () => (isReady = true));
  await eventually('the controllers are ready', () => isReady);
}

test('only the controller of a missing kind waits for it, and dependents of its objects stay', async () => {
  const { name, uid = '' } = (await migrations().create({ metadata: { name: 'owner' }, spec })).metadata;
  const ownerReferences = [{ apiVersion: 'storagemigration.k8s.io/v1', kind: 'StorageVersionMigration', name, uid }];
  const dependent = await maps().create({ metadata: { namespace, name: 'dependent', ownerReferences } });
  client.isOnOlderServer = true;
  await start();
  await eventually(() => isRetried(name));
  expect((await maps().list({ namespace })).items).toEqual([dependent]);

  client.isOnOlderServer = false;
  await eventually(async () => hasMigrationCondition(await migrations().get(name), 'Succeeded'));
  await migrations().delete(name);
  await eventually(async () => (await maps().list({ namespace })).items.length === 0);
});

test('an owner that orphans an object of a missing kind stays until the reference is removed', async () => {
  const { name, uid = '' } = (await maps().create({ metadata: { namespace, name: 'owner' } })).metadata;
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name, uid }];
  await migrations().create({ metadata: { name: 'dependent', ownerReferences }, spec });
  await start([garbageCollector(1)]);
  client.isOnOlderServer = true;
  await maps().delete(name, { namespace, propagationPolicy: 'Orphan' });
  await eventually(() => isRetried('dependent'));

  client.isOnOlderServer = false;
  await eventually(async () => (await maps().list({ namespace })).items.length === 0);
  expect((await migrations().get('dependent')).metadata.ownerReferences).toBeUndefined();
});
