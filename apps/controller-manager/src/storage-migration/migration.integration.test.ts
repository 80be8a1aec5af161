import { statusError, type KubeObject } from '@wherry/apimachinery';
import {
  configMaps,
  customResourceDefinitions,
  getCondition,
  storageVersionMigrations,
  type Resource,
} from '@wherry/api';
import { RestClient, systemClock, type Clock, type RestRequest } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { runControllers } from '../start.ts';
import { storageVersionMigrator } from './controller.ts';

const group = 'example.com';
const definitionName = `boats.${group}`;
const boats: Resource = { ...configMaps, group, version: 'v2', kind: 'Boat', plural: 'boats' };

/** Counts the controller's requests for single boats, and lets a test act before each request. */
class ObservedClient extends RestClient {
  rewrites = 0;
  beforeRewrite: (count: number) => unknown = () => undefined;
  beforeList: (token: unknown) => void = () => undefined;

  override async request<T>(request: RestRequest): Promise<T> {
    if (request.path.includes('/boats/')) await this.beforeRewrite(++this.rewrites);
    if (request.path.endsWith('/boats')) this.beforeList(request.query?.['continue']);
    return super.request(request);
  }
}

let api: TestApiserver;
let client: ObservedClient;
let kill: () => Promise<void>;
beforeEach(async () => {
  api = await startTestApiserver();
  client = new ObservedClient(await api.configFor('system:kube-controller-manager'));
  kill = startMigrator();
});
afterEach(async () => {
  await kill();
  client.close();
  await api.close();
});

/** Starts the controller with a clock that runs a hundred times as fast. Returns a function that stops it. */
function startMigrator(): () => Promise<void> {
  const speed = 100;
  const clock: Clock = {
    epochMs: () => performance.timeOrigin + speed * performance.now(),
    monotonicMs: () => speed * performance.now(),
    after: (delayMs, action) => systemClock.after(delayMs / speed, action),
  };
  const log = Object.assign(createLogger('test'), { level: 'silent' });
  const stop = new AbortController();
  const running = runControllers({ client, clock, log, controllers: [storageVersionMigrator()] }, stop.signal);
  return () => {
    stop.abort();
    return running;
  };
}

const definitions = () => api.client.resource(customResourceDefinitions);
const migrations = () => api.client.resource(storageVersionMigrations);
const migrate = (name = 'first', resource = { group, resource: 'boats' }) =>
  migrations().create({ metadata: { name }, spec: { resource } });

/** Stores boats in v1, and then makes v2 the storage version. The preferred version v3 lacks their length. */
async function storeOldBoats(count: number): Promise<void> {
  const versions = (storage: string) =>
    ['v1', 'v2', 'v3'].map((name) => ({
      name,
      served: true,
      storage: name === storage,
      schema: {
        openAPIV3Schema: { type: 'object', properties: { [name === 'v3' ? 'size' : 'length']: { type: 'integer' } } },
      },
    }));
  const names = { plural: 'boats', kind: 'Boat' };
  await definitions().create({
    metadata: { name: definitionName },
    spec: { group, names, scope: 'Namespaced', versions: versions('v1') },
  });
  await eventually(() => api.client.resource(boats).list());
  for (let index = 0; index < count; index++)
    await api.client
      .resource(boats)
      .create({ metadata: { namespace: 'default', name: `boat-${index}` }, length: 7 } as KubeObject);
  const spec = { versions: versions('v2'), names: { shortNames: ['bt'] } };
  await definitions().patch(definitionName, { spec }, { type: 'merge' });
  // The short name shows that the change is served, because the fast clock leaves the apiserver no time for that.
  await eventually(async () =>
    JSON.stringify(await api.client.request({ method: 'GET', path: `/apis/${group}/v2` })).includes('"bt"'),
  );
}

async function expectMigratedBoats(count: number): Promise<void> {
  const { items } = await api.storage.list(`/registry/${definitionName}/`);
  const stored = items.map(({ value }) => JSON.parse(Buffer.from(value).toString()) as unknown);
  expect(stored).toMatchObject(Array.from({ length: count }, () => ({ apiVersion: `${group}/v2`, length: 7 })));
}

async function expectCondition(type: string, message: string, name = 'first'): Promise<void> {
  await eventually(async () => {
    const { status } = await migrations().get(name);
    expect(status?.conditions).toContainEqual(expect.objectContaining({ type, status: 'True', message }));
  });
}

async function expectDefinition(reason: string, storedVersions: string[]): Promise<void> {
  await eventually(async () => {
    const { status } = await definitions().get(definitionName);
    expect([getCondition(status?.conditions, 'StorageMigrating')?.reason, status?.storedVersions]).toEqual([
      reason,
      storedVersions,
    ]);
  });
}

/** Holds the rewrites after the first `count`. Returns a function that lets them continue. */
function holdAfter(count: number): () => void {
  const held = Promise.withResolvers<void>();
  client.beforeRewrite = (sent) => (sent > count ? held.promise : undefined);
  return held.resolve;
}

test('custom resources are stored in the new version, and a new controller continues where a killed one was', async () => {
  await storeOldBoats(120);
  const release = holdAfter(100);
  await migrate();
  await expectCondition('Running', 'The migration is running, 20/120 objects not yet migrated');
  await expectDefinition('MigrationRunning', ['v1', 'v2']);
  const killed = kill();
  release();
  await killed;

  client.rewrites = 0;
  kill = startMigrator();
  await expectCondition('Succeeded', 'Migration completed');
  expect(client.rewrites).toBe(20);
  await expectMigratedBoats(120);
  await expectDefinition('MigrationSucceeded', ['v2']);
});

test('an empty patch in any version migrates an object once, and keeps its fields', async () => {
  await storeOldBoats(1);
  const patch = () =>
    api.client.resource({ ...boats, version: 'v3' }).patch('boat-0', {}, { type: 'merge', namespace: 'default' });
  expect(await patch()).toEqual(await patch());
  await expectMigratedBoats(1);
});

test('an expired list and a deleted object do not stop a migration', async () => {
  await storeOldBoats(102);
  client.beforeRewrite = (count) =>
    count === 1 && api.client.resource(boats).delete('boat-0', { namespace: 'default' });
  client.beforeList = (token) => {
    if (typeof token !== 'string') return;
    client.beforeList = () => undefined;
    const expired = statusError(410, 'Expired', 'too old');
    expired.status.metadata = { continue: token };
    throw expired;
  };
  await migrate();
  await expectCondition('Succeeded', 'Migration completed');
  await expectMigratedBoats(101);
});

test('a server error is retried, and a rejected object fails the migration and keeps the stored versions', async () => {
  await storeOldBoats(1);
  client.beforeRewrite = () => Promise.reject(statusError(500, 'InternalError', 'no webhook'));
  await migrate();
  await expectCondition('Running', 'The migration is running; transient error: default/boat-0: no webhook');
  client.beforeRewrite = () => Promise.reject(statusError(403, 'Forbidden', 'denied'));
  await expectCondition('Failed', 'migration encountered unhandled error: default/boat-0: denied');
  await expectDefinition('MigrationFailed', ['v1', 'v2']);
});

test('a change of the definition during a migration keeps the stored versions', async () => {
  await storeOldBoats(1);
  client.beforeRewrite = () =>
    definitions().patch(definitionName, { spec: { names: { categories: ['all'] } } }, { type: 'merge' });
  await migrate();
  await expectCondition('Succeeded', 'Migration completed');
  await expectDefinition('MigrationSucceeded', ['v1', 'v2']);
});

test('a migration waits for an earlier one of its resource, and starts when that is deleted', async () => {
  await storeOldBoats(1);
  client.beforeRewrite = () => Promise.reject(statusError(500, 'InternalError', 'no webhook'));
  await migrate();
  await migrate('second');
  await migrate('other', { group: '', resource: 'configmaps' });
  await expectCondition('Succeeded', 'Migration completed', 'other');
  expect((await migrations().get('second')).status).toEqual({});
  await migrations().delete('first');
  client.beforeRewrite = () => undefined;
  await expectCondition('Succeeded', 'Migration completed', 'second');
  await expectDefinition('MigrationSucceeded', ['v2']);
});

test('a migration fails if its kind is deleted meanwhile', async () => {
  await storeOldBoats(1);
  client.beforeRewrite = async () => {
    await definitions().delete(definitionName);
    await eventually(async () => (await definitions().list()).items.length === 0);
  };
  await migrate();
  await expectCondition('Failed', 'migration encountered unhandled error: unable to obtain GVR from discovery');
});

test('a migration fails if its kind does not exist, or is not stored', async () => {
  await migrate();
  await migrate('bindings', { group: '', resource: 'bindings' });
  await expectCondition('Failed', 'resource does not exist in discovery');
  const message = 'resource "/v1, Resource=bindings" does not support discovery operations: [update patch list]';
  await expectCondition('Failed', message, 'bindings');
});
