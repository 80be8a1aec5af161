import { secrets, storageVersionMigrations, type Resource } from '@wherry/api';
import { expect, test } from 'vitest';
import type { DiscoveredResources, ViewSources } from '../runner/controller.ts';
import { storageVersionMigrator } from './controller.ts';
import type { Position } from './reconcile.ts';

const running = { type: 'Running', status: 'True' };
const migration = {
  metadata: { name: 'a', uid: 'a' },
  spec: { resource: { group: '', resource: 'secrets' } },
  status: { resourceVersion: '10', conditions: [running] },
};
const keepsRunning = { status: [{ object: { status: { conditions: [running] } } }], requeueAfterMs: 5_000 };

/** Returns the next plan of a running migration of one Secret, with the given result of the discovery. */
async function planWith(served: readonly Resource[], failures: DiscoveredResources['failures'] = []) {
  const resources = served.map((resource) => ({ resource, verbs: ['list', 'patch', 'update'] }));
  const items = [{ metadata: { name: 'login', resourceVersion: '9' } }];
  const live = {
    get: async () => undefined,
    discover: async () => ({ resources, failures }),
    page: async () => ({ metadata: { resourceVersion: '10' }, items }),
  };
  const sources = { cache: { list: () => [migration] }, live } as unknown as ViewSources<Position>;
  const controller = storageVersionMigrator();
  return controller.reconcile((await controller.view('secrets', sources))!, 0);
}

test('a migration makes no progress through an apiserver that is too old for migrations', async () => {
  expect((await planWith([secrets, storageVersionMigrations])).rewrite).toHaveLength(1);
  const plan = await planWith([secrets]);
  expect([plan.rewrite, plan.remember]).toEqual([undefined, undefined]);
  expect(plan).toMatchObject(keepsRunning);
});

test('a failed discovery of the core group does not end a migration', async () => {
  const failures = [{ groupVersion: 'v1', message: 'too many requests' }];
  expect(await planWith([storageVersionMigrations], failures)).toMatchObject(keepsRunning);
});
