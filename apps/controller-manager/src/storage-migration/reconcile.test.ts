import type { CustomResourceDefinition, StorageVersionMigration } from '@wherry/api';
import { expect, test } from 'vitest';
import { reconcileMigration, type Target } from './reconcile.ts';

const start = '2027-01-01T00:00:00Z';
const conditions = [
  { type: 'Running', status: 'True', reason: 'MigrationRunning', message: '', lastTransitionTime: start },
];
const items = Array.from({ length: 100 }, (_, index) => ({ metadata: { name: `a${index}`, resourceVersion: '9' } }));
const listed = { state: 'listed', version: 'v2', page: { metadata: { resourceVersion: '10' }, items } } as Target;

function planAfter(seconds: number, target: Target, status: StorageVersionMigration['status']) {
  const migration = {
    metadata: { name: 'a', creationTimestamp: start },
    spec: { resource: { group: 'example.com', resource: 'boats' } },
    status,
  };
  const definition = { status: { storedVersions: ['v1', 'v2'] } } as CustomResourceDefinition;
  const work = { migration, target, position: undefined, failure: undefined };
  return reconcileMigration({ definition, work }, Date.parse(start) + seconds * 1_000);
}

test('a missing resource gets a minute to appear', () => {
  expect(planAfter(59, { state: 'missing' }, {})).toEqual({ requeueAfterMs: 5_000 });
  expect(planAfter(60, { state: 'missing' }, {}).status).toHaveLength(1);
});

test('the apiservers get five seconds to load a new storage version', () => {
  expect(planAfter(1, listed, { conditions })).toEqual({ requeueAfterMs: 4_000 });
  expect(planAfter(5, listed, { conditions }).status).toMatchObject([
    { object: { status: { resourceVersion: '10' } } },
  ]);
});

test('a migration rewrites at most 200 objects in a second', () => {
  const { rewrite, requeueAfterMs } = planAfter(5, listed, { conditions, resourceVersion: '10' });
  expect([rewrite?.length, requeueAfterMs]).toEqual([100, 500]);
});
