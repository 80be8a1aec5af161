import { expect, test } from 'vitest';
import { allowsRequest, holdsName, holdsPath, holdsResource, ruleSetsOf, userOfSubject } from './rbac.ts';

const request = { isResource: true, verb: 'get', path: '', group: '', resource: 'pods', subresource: '', name: '' };

test('a wildcard with a subresource matches only that subresource', () => {
  const sets = ruleSetsOf({ verbs: ['get'], apiGroups: [''], resources: ['*/log'] });
  expect(holdsResource(sets, 'pods/log')).toBe(true);
  expect(holdsResource(sets, 'pods')).toBe(false);
  expect(allowsRequest(sets, { ...request, subresource: 'log' })).toBe(true);
  expect(allowsRequest(sets, { ...request, subresource: 'exec' })).toBe(false);
  expect(allowsRequest(sets, { ...request, resource: 'pods/log' })).toBe(false);
});

test('a null in a manifest is an empty list', () => {
  const sets = ruleSetsOf({ verbs: ['get'], resources: null, resourceNames: null, nonResourceURLs: null });
  expect(holdsResource(sets, 'pods')).toBe(false);
  expect(holdsPath(sets, '/healthz')).toBe(false);
  expect(holdsName(sets, 'web')).toBe(true);
});

test('a service account without a namespace is in the namespace of its binding', () => {
  const account = { kind: 'ServiceAccount', name: 'web' };
  expect(userOfSubject(account, 'shop')).toBe('system:serviceaccount:shop:web');
  expect(userOfSubject({ ...account, namespace: 'other' }, 'shop')).toBe('system:serviceaccount:other:web');
  expect(userOfSubject(account, '')).toBeUndefined();
  expect(userOfSubject({ kind: 'Group', name: 'web' }, 'shop')).toBeUndefined();
});
