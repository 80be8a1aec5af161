import { expect, test } from 'vitest';
import { parseRequestInfo } from '../request/request-info.ts';
import { formatObjectRef, isPlainUri } from './event.ts';
import { quoteJson } from './quote-json.ts';

/** The object reference of a GET request, read back from JSON. */
function referenceOf(uri: string): unknown {
  const { pathname, searchParams } = new URL(uri, 'https://localhost');
  const text = formatObjectRef(parseRequestInfo('GET', pathname, searchParams)!, isPlainUri(uri), undefined);
  return (JSON.parse(`{"a":1${text}}`) as { objectRef: unknown }).objectRef;
}

test('object references are valid JSON for any path and field selector', () => {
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

test('text is quoted as JSON.stringify() does', () => {
  for (const text of ['', 'a b', '"', '\\', '\n', '\u007f', 'ü', '\ud800', '\u2028', '~!#[]^'])
    expect(quoteJson(text)).toBe(JSON.stringify(text));
});
