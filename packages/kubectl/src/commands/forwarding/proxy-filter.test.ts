import { expect, test } from 'vitest';
import { defaultProxyFilter, createProxyFilter } from './proxy-filter.ts';

const request = { method: 'GET', path: '/api/v1/pods', host: '127.0.0.1:8001' };

test('local requests are accepted, and requests from other websites are rejected', () => {
  const filter = createProxyFilter(defaultProxyFilter);
  for (const host of ['127.0.0.1:8001', 'localhost', 'localhost:80', '[::1]:8001'])
    expect(filter({ ...request, host })).toBe(true);
  for (const host of ['evil.com', '127.0.0.1.evil.com:8001', 'xlocalhost', ''])
    expect(filter({ ...request, host })).toBe(false);
});

test.each(['/api/v1/namespaces/default/pods/web/exec', '/api/v1/nodes/n/proxy/run/default/web/c'])(
  'a command in a container is rejected by default: %s',
  (path) => {
    const exec = { ...request, path };
    expect(createProxyFilter(defaultProxyFilter)(exec)).toBe(false);
    expect(createProxyFilter({ ...defaultProxyFilter, 'reject-paths': '^$' })(exec)).toBe(true);
  },
);

test('a path with escapes is checked like the same path without them', () => {
  const filter = createProxyFilter(defaultProxyFilter);
  expect(filter({ ...request, path: '/api/v1/namespaces/default/pods/web/e%78ec' })).toBe(false);
  expect(filter({ ...request, path: '/api/v1/namespaces/default/configmaps/a%3Ab' })).toBe(true);
  expect(filter({ ...request, path: '/api/%zz' })).toBe(false);
});

test('methods and paths are selected by regular expressions, separated by commas', () => {
  const filter = createProxyFilter({
    ...defaultProxyFilter,
    'reject-methods': 'POST,PUT',
    'accept-paths': '^/api/,^/version$',
  });
  expect(filter(request)).toBe(true);
  expect(filter({ ...request, method: 'PUT' })).toBe(false);
  expect(filter({ ...request, path: '/apis/apps/v1' })).toBe(false);
  expect(() => createProxyFilter({ ...defaultProxyFilter, 'accept-hosts': '(' })).toThrow('--accept-hosts');
});

test('an empty list of rejected paths or methods rejects nothing', () => {
  expect(createProxyFilter({ ...defaultProxyFilter, 'reject-paths': '', 'reject-methods': '' })(request)).toBe(true);
});
