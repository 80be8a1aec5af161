import type { Ingress } from '@wherry/api';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { asIngress, namespacesByHost, sitesOf } from './sites.ts';

const ingress = (host: string, spec = {}, metadata = {}): Ingress => ({
  metadata: { name: 'one', namespace: 'shop', creationTimestamp: '2027-01-02T00:00:00Z', ...metadata },
  spec: { rules: [{ host }, {}], ...spec },
});
const route = (spec: unknown) => asIngress({ metadata: { name: 'one' }, spec });
const hostsOf = (...ingresses: Ingress[]) => sitesOf(ingresses).map(({ host }) => host);

test('a host needs no certificate if it has a Secret, another class or the annotation, or routes a challenge', () => {
  expect(
    hostsOf(
      ingress('plain.test'),
      ingress('tls.test', { tls: [{ hosts: ['tls.test'] }, { hosts: ['other.test'], secretName: 'other' }] }),
      ingress('secret.test', { tls: [{ hosts: ['*.test'], secretName: 'own' }] }),
      ingress('solver.test', {}, { labels: { 'acme.cert-manager.io/http01-solver': 'true' } }),
      ingress('nginx.test', { ingressClassName: 'nginx' }),
      ingress('private.test', {}, { annotations: { 'wherry.io/acme': 'false' } }),
    ),
  ).toEqual(['plain.test', 'tls.test']);
});

test('the Secret of a host counts for its own namespace only', () => {
  const withSecret = ingress('a.test', { tls: [{ secretName: 'own' }] });
  expect(hostsOf(withSecret, ingress('a.test'))).toEqual([]);
  expect(hostsOf(withSecret, ingress('a.test', {}, { namespace: 'blog' }))).toEqual(['a.test']);
});

test('the hosts of an IngressRoute are those of its Host matchers', () => {
  const routes = [{ match: '(Host(`A.test`) || Host("b.test")) && !Host(`c.test`) && HostRegexp(`d.test`)' }];
  expect(hostsOf(route({ routes, tls: { certResolver: 'letsencrypt' } }))).toEqual(['a.test', 'b.test']);
  expect(hostsOf(route({ routes, tls: { secretName: 'own' } }))).toEqual([]);
});

test('no IngressRoute yields a host that could change a rule of Traefik', () => {
  fc.assert(
    fc.property(fc.string(), fc.jsonValue(), (text, value) => {
      const routes = [value, { match: value }, { match: `Host(\`${text}\`)` }];
      expect(hostsOf(route(value), route({ routes })).join('')).toMatch(/^[a-z\d.*-]*$/);
    }),
  );
});

test('the namespace with the oldest Ingress of a host is listed first', () => {
  const older = ingress('*.test', {}, { namespace: 'blog', creationTimestamp: '2027-01-01T00:00:00Z' });
  expect(namespacesByHost([ingress('*.test'), ingress('*.test'), older])).toEqual({ '_.test': 'blog,shop' });
});
