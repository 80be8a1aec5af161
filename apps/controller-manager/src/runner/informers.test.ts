import { object } from '@wherry/apimachinery';
import type { ListOptions, RestClient } from '@wherry/client';
import { configMaps, type Resource } from '@wherry/api';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { Informers } from './informers.ts';

const widgets: Resource = {
  ...configMaps,
  group: 'shop.example.com',
  version: 'v1',
  kind: 'Widget',
  plural: 'widgets',
  schema: object('', {}),
};

test('the informer of a kind stops while the kind is not served', async () => {
  const lists: { plural: string; signal: AbortSignal | undefined }[] = [];
  const client = {
    resource: ({ plural }: Resource) => ({
      list: ({ signal }: ListOptions) => {
        lists.push({ plural, signal });
        return new Promise((_, reject) => signal?.addEventListener('abort', () => reject(new Error('aborted'))));
      },
    }),
  };
  const informers = new Informers({ client: client as unknown as RestClient, onError: () => undefined });
  informers.of(widgets);
  informers.of(configMaps as Resource);
  const stop = new AbortController();
  const started = informers.start(stop.signal).catch(() => 'aborted');
  await eventually(() => lists.length === 2);
  informers.discovered({ resources: [], failures: [{ groupVersion: 'shop.example.com/v1', message: 'stale' }] });
  expect(lists.map(({ signal }) => signal?.aborted)).toEqual([false, false]);
  informers.discovered({ resources: [], failures: [] });
  // Built-in kinds are always served.
  expect(lists.map(({ plural, signal }) => [plural, signal?.aborted])).toEqual([
    ['widgets', true],
    ['configmaps', false],
  ]);
  informers.discovered({ resources: [{ resource: widgets, verbs: ['list'] }], failures: [] });
  await eventually(() => lists.length === 3);
  expect(lists[2]).toMatchObject({ plural: 'widgets', signal: { aborted: false } });
  stop.abort();
  expect(await started).toBe('aborted');
  await informers.stopped();
});
