import { expect, test } from 'vitest';
import type { HTTPIngressPath, Ingress } from '../../types/networking.ts';
import { findIngressBackend } from './ingress-routing.ts';

/** A rule is written as `HOST TYPE PATH`, and has a Service of that name. The host `-` stands for none. */
function ingress(name: string, rules: readonly string[], defaultService?: string, year = 2020): Ingress {
  const toRule = (text: string) => {
    const [host, pathType, path] = text.split(' ');
    const entry = { path, pathType, backend: { service: { name: text } } } as HTTPIngressPath;
    return { ...(host !== '-' && { host }), http: { paths: [entry] } };
  };
  return {
    metadata: { name, namespace: 'default', creationTimestamp: `${year}-01-01T00:00:00Z` },
    spec: {
      rules: rules.map(toRule),
      ...(defaultService && { defaultBackend: { service: { name: defaultService } } }),
    },
  };
}

const serviceFor = (all: Ingress[], host: string, path: string) =>
  findIngressBackend(all, host, path)?.backend.service?.name;

test.each([
  ['Prefix /', '/any', true],
  ['Exact /foo', '/foo', true],
  ['Exact /foo', '/foo?a=/b', true],
  ['Exact /foo', '/foo/', false],
  ['Exact /foo/', '/foo', false],
  ['Prefix /foo', '/foo/', true],
  ['Prefix /foo/', '/foo', true],
  ['Prefix /foo', '/FOO', false],
  ['Prefix /aaa/bb', '/aaa/bbb', false],
  ['Prefix /aaa/bbb', '/aaa/bbb/ccc', true],
  ['ImplementationSpecific /foo', '/foo/bar', true],
  ['ImplementationSpecific', '/foo', true],
])('the path "%s" and a request for %s match: %s', (rule, path, isMatch) => {
  expect(serviceFor([ingress('a', [`- ${rule}`])], 'any', path) !== undefined).toBe(isMatch);
});

test.each([
  ['*.foo.com', 'bar.foo.com', true],
  ['*.foo.com', 'baz.bar.foo.com', false],
  ['*.foo.com', 'foo.com', false],
  ['foo.com', 'Foo.com.:8080', true],
  ['foo.com', '', false],
  ['-', '[::1]:80', true],
])('the host %s and a request for "%s" match: %s', (rule, host, isMatch) => {
  expect(serviceFor([ingress('a', [`${rule} Prefix /`])], host, '/') !== undefined).toBe(isMatch);
});

test.each([
  ['a.b.c', '/x/y/z', 'a.b.c Prefix /x/y'],
  ['a.b.c', '/x', 'a.b.c Exact /x'],
  ['a.b.c', '/x/', 'a.b.c Prefix /x/'],
  ['a.b.c', '/w', '*.b.c Prefix /'],
  ['other', '/w', '- Prefix /w'],
])('the most specific rule gets %s%s', (host, path, service) => {
  const rules = ['- Prefix /w', '*.b.c Prefix /', 'a.b.c Prefix /x/', 'a.b.c Exact /x', 'a.b.c Prefix /x/y'];
  expect(serviceFor([ingress('a', rules)], host, path)).toBe(service);
  expect(serviceFor([ingress('a', rules.toReversed())], host, path)).toBe(service);
});

test('a default backend gets the other requests, and first those for the hosts of its Ingress', () => {
  const shop = ingress('a', ['shop Prefix /cart'], 'shop-default');
  const all = [shop, ingress('b', [], 'catch-all')];
  expect(serviceFor(all, 'shop', '/')).toBe('shop-default');
  expect(serviceFor(all, 'other', '/')).toBe('catch-all');
  expect(serviceFor([shop], 'other', '/')).toBe('shop-default');
});

test('the oldest Ingress wins a conflict, and then the first by name', () => {
  const all = Object.entries({ a: 2021, b: 2020, c: 2020 }).map(([name, year]) =>
    ingress(name, ['- Prefix /'], undefined, year),
  );
  expect(findIngressBackend(all, 'any', '/')?.ingress.metadata.name).toBe('b');
  expect(findIngressBackend(all.toReversed(), 'any', '/')?.ingress.metadata.name).toBe('b');
});
