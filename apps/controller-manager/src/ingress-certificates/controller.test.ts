import type { Ingress } from '@wherry/api';
import { expect, test } from 'vitest';
import { usedCertificates } from './controller.ts';

const ingress = (namespace: string, ...names: (string | undefined)[]): Ingress => ({
  metadata: { name: 'web', namespace },
  spec: { tls: names.map((secretName) => (secretName === undefined ? {} : { secretName })) },
});

test('each certificate that Ingresses name is listed once', () => {
  const all = [ingress('shop', 'tls', 'missing', undefined), ingress('shop', 'tls'), ingress('blog', 'tls')];
  const validity = { notBeforeMs: 0, notAfterMs: 7000 };
  expect(usedCertificates(all, (key) => (key.endsWith('/tls') ? validity : undefined))).toEqual([
    { namespace: 'shop', name: 'tls', notAfterMs: 7000, warningMs: 6000 },
    { namespace: 'blog', name: 'tls', notAfterMs: 7000, warningMs: 6000 },
  ]);
});

test('only the 1,000 most urgent certificates are listed', () => {
  const names = Array.from({ length: 1500 }, (_, index) => String(1500 - index));
  const validityOf = (key: string) => ({ notBeforeMs: 0, notAfterMs: Number(key.split('/')[1]) });
  const listed = usedCertificates([ingress('shop', ...names)], validityOf);
  expect(listed.map(({ name }) => name)).toEqual(names.slice(500).toReversed());
});
