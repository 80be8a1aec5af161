import { expect, test } from 'vitest';
import { parseRequestInfo } from './request-info.ts';

const parse = (method: string, url: string) => {
  const [path = '', query] = url.split('?');
  const info = parseRequestInfo(method, path, query === undefined ? undefined : new URLSearchParams(query));
  return (
    info && [info.verb, info.group, info.version, info.namespace, info.resource, info.subresource, info.name].join('|')
  );
};

test.each([
  ['GET', '/api/v1/namespaces/a/pods', 'list||v1|a|pods||'],
  ['GET', '/api/v1/namespaces/a/pods/p', 'get||v1|a|pods||p'],
  ['GET', '/api/v1/namespaces/a/pods/p/log', 'get||v1|a|pods|log|p'],
  ['GET', '/api/v1/namespaces/a', 'get||v1|a|namespaces||a'],
  ['PUT', '/api/v1/namespaces/a/finalize', 'update||v1|a|namespaces|finalize|a'],
  ['GET', '/api/v1/namespaces', 'list||v1||namespaces||'],
  ['GET', '/api/v1/nodes?watch=1', 'watch||v1||nodes||'],
  // The Python client sends "False".
  ['GET', '/api/v1/nodes?watch=False', 'list||v1||nodes||'],
  ['GET', '/api/v1/watch/namespaces/a/pods', 'watch||v1|a|pods||'],
  ['GET', '/api/v1/watch/namespaces/a/pods/p', 'watch||v1|a|pods||p'],
  ['GET', '/api/v1/nodes/a/proxy/metrics', 'get||v1||nodes|proxy|a'],
  ['PUT', '/apis/apps/v1/namespaces/a/deployments/d/status/x', 'update|apps|v1|a|deployments|status/x|d'],
  ['DELETE', '/apis/apps/v1/namespaces/a/deployments', 'deletecollection|apps|v1|a|deployments||'],
  ['POST', '/apis/apps/v1/namespaces/a/deployments', 'create|apps|v1|a|deployments||'],
  ['GET', '/apis/apps/v1/deployments?fieldSelector=metadata.name%3Dx', 'list|apps|v1||deployments||x'],
  // The selector may contain other requirements.
  ['GET', '/api/v1/pods?fieldSelector=spec.nodeName%3Dn,metadata.name%3D%3Dx', 'list||v1||pods||x'],
  // Here, metadata.name is a part of a value, or must be unequal.
  ['GET', '/api/v1/pods?fieldSelector=spec.nodeName%3Da%5C,metadata.name%3Dx', 'list||v1||pods||'],
  ['GET', '/api/v1/pods?fieldSelector=metadata.name!%3Dx', 'list||v1||pods||'],
  ['GET', '/apis/apps/v1', 'get||||||'],
  ['GET', '/healthz', 'get||||||'],
  ['GET', '/api/v1/namespaces/a/configmaps/x%2Fy', 'get||v1|a|configmaps||x/y'],
])('%s %s is parsed', (method, url, expected) => {
  expect(parse(method, url)).toBe(expected);
});

test('a path with a malformed escape or too many segments is invalid', () => {
  expect(parse('GET', '/api/v1/%zz/x')).toBeUndefined();
  expect(parse('GET', `/api/v1${'/x'.repeat(40)}`)).toBeUndefined();
});
