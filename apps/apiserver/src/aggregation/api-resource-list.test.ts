import { expect, test } from 'vitest';
import { parseApiResourceList } from './api-resource-list.ts';

test('a subresource without an entry for its resource gets a resource without verbs', () => {
  const resources = [{ name: 'machines/console', namespaced: true, kind: 'Console', version: 'v3', verbs: ['get'] }];
  expect(parseApiResourceList(JSON.stringify({ resources }), 'sub.example.com', 'v1')).toEqual([
    {
      resource: 'machines',
      responseKind: { group: '', version: '', kind: '' },
      scope: 'Namespaced',
      singularResource: '',
      verbs: [],
      subresources: [
        {
          subresource: 'console',
          responseKind: { group: 'sub.example.com', version: 'v3', kind: 'Console' },
          verbs: ['get'],
        },
      ],
    },
  ]);
});

test.each(['fine', '[]', 'null', '{"resources":[{}]}', '{"resources":[null]}'])(
  '%s is not a list of resources',
  (text) => {
    expect(parseApiResourceList(text, 'g', 'v1')).toBeUndefined();
  },
);
