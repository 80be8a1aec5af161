import { expired, type KubeList, type KubeObject } from '@wherry/apimachinery';
import { expect, test, vi } from 'vitest';
import { listInPages } from './list-in-pages.ts';
import type { ListOptions } from './resource-client.ts';

const page = (names: string[], token?: string) =>
  ({
    metadata: { resourceVersion: '9', continue: token },
    items: names.map((name) => ({ metadata: { name } })),
  }) as KubeList<KubeObject>;
const listing = () => vi.fn<(options?: ListOptions) => Promise<KubeList<KubeObject>>>();

test('joins the pages, and sends the resourceVersion only for the first one', async () => {
  const list = listing()
    .mockResolvedValueOnce(page(['a'], 'next'))
    .mockResolvedValueOnce(page(['b']));
  const upper = ({ metadata }: KubeObject) => ({ metadata: { name: metadata.name.toUpperCase() } });
  expect(await listInPages({ list }, { limit: 1, resourceVersion: '7' }, upper)).toEqual(page(['A', 'B']));
  expect(list.mock.calls).toEqual([
    [{ limit: 1, resourceVersion: '7', resourceVersionMatch: 'NotOlderThan' }],
    [{ limit: 1, continue: 'next' }],
  ]);
});

test('reads everything in one response if a later page has expired', async () => {
  const list = listing()
    .mockResolvedValueOnce(page(['a'], 'next'))
    .mockRejectedValueOnce(expired('too old'))
    .mockResolvedValueOnce(page(['b', 'c']));
  expect(await listInPages({ list }, { limit: 1 })).toEqual(page(['b', 'c']));
  expect(list).toHaveBeenLastCalledWith({ limit: undefined });
});
