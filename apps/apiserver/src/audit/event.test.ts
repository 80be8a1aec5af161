import { expect, test } from 'vitest';
import { parseRequestInfo } from '../request/request-info.ts';
import { objectRefOf } from './event.ts';

/** The object reference of a GET request. */
function referenceOf(uri: string): unknown {
  const { pathname, searchParams } = new URL(uri, 'https://localhost');
  return objectRefOf(parseRequestInfo('GET', pathname, searchParams)!, undefined);
}

test('an object reference has the decoded parts of the path, or the name in a field selector', () => {
  const pods = { resource: 'pods', apiVersion: 'v1' };
  expect(referenceOf('/api/v1/namespaces/a/pods/b/log')).toEqual({
    ...pods,
    namespace: 'a',
    name: 'b',
    subresource: 'log',
  });
  expect(referenceOf('/api/v1/namespaces/%22/pods/%5C%0A')).toEqual({ ...pods, namespace: '"', name: '\\\n' });
  expect(referenceOf('/api/v1/pods?fieldSelector=metadata.name%3Da%22')).toEqual({ ...pods, name: 'a"' });
  expect(referenceOf('/apis/apps/v1/deployments')).toEqual({
    resource: 'deployments',
    apiGroup: 'apps',
    apiVersion: 'v1',
  });
});
