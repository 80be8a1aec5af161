import { configMaps, secrets, type ConfigMap, type Secret } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import type { ViewSources } from '../runner/controller.ts';
import { garbageCollector } from './controller.ts';

const owner: Secret = { metadata: { name: 'owner', namespace: 'default', uid: 'u1' } };
const owned: ConfigMap = {
  metadata: {
    name: 'owned',
    namespace: 'default',
    uid: 'u2',
    ownerReferences: [{ apiVersion: 'v1', kind: 'Secret', name: 'owner', uid: 'u1' }],
  },
};

/** The apiserver has the owner, but the cache does not have it yet. */
function sources(): ViewSources<unknown> {
  const cache = {
    get: (resource: { plural: string }) => (resource.plural === 'configmaps' ? owned : undefined),
    list: () => [],
    byIndex: () => [],
    isWatching: () => true,
  };
  const live = { get: () => Promise.resolve(owner as KubeObject) };
  return { cache, live, memory: undefined, failure: undefined } as unknown as ViewSources<unknown>;
}

test('an existing owner is checked again later if the cache does not have it', async () => {
  const collector = garbageCollector(1);
  const verbs = ['list', 'watch', 'delete'];
  collector.inputsOf?.({ resources: [configMaps, secrets].map((resource) => ({ resource, verbs })), failures: [] });
  const view = await collector.view('configmaps|default/owned', sources());
  expect(collector.reconcile(view as never, 0)).toEqual({ events: [], requeueAfterMs: 30_000 });
});

test('an owner in another namespace counts as absent and causes an event', async () => {
  const collector = garbageCollector(1);
  const verbs = ['list', 'watch', 'delete'];
  collector.inputsOf?.({ resources: [configMaps, secrets].map((resource) => ({ resource, verbs })), failures: [] });
  const from = sources();
  const elsewhere = { metadata: { ...owner.metadata, namespace: 'other' } };
  const cache = {
    ...from.cache,
    byIndex: (resource: { plural: string }, index: string, value: string) =>
      resource.plural === 'secrets' && index === 'uid' && value === 'u1' ? [elsewhere] : [],
  };
  const view = await collector.view('configmaps|default/owned', { ...from, cache } as unknown as ViewSources<unknown>);
  expect(collector.reconcile(view as never, 0)).toMatchObject({
    delete: [{ resource: 'configmaps', name: 'owned' }],
    events: [
      {
        about: owned,
        type: 'Warning',
        reason: 'OwnerRefInvalidNamespace',
        message: 'ownerRef [v1/Secret, namespace: default, name: owner, uid: u1] does not exist in namespace "default"',
      },
    ],
  });
});
