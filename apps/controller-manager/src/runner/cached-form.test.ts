import { configMaps, pods, secrets, type Resource } from '@wherry/api';
import { createCa } from '@wherry/pki';
import { expect, test } from 'vitest';
import { reductionOf } from './cached-form.ts';

const widgets = { ...configMaps, group: 'shop.example.com', plural: 'widgets' };
const reduced = (resource: unknown, name: string, type?: string) => {
  const object = { metadata: { name, finalizers: ['a'], annotations: { large: 'x' } }, type, data: { large: 'x' } };
  return reductionOf(resource as Resource)?.(object) ?? object;
};

test('the data of Secrets, ConfigMaps and custom resources is not cached', () => {
  for (const resource of [secrets, configMaps, widgets])
    expect(reduced(resource, 'release', 'Opaque')).toEqual({ metadata: { name: 'release', finalizers: ['a'] } });
});

test('objects that controllers read or update are cached whole', () => {
  expect(reduced(secrets, 'a', 'bootstrap.kubernetes.io/token')).toHaveProperty('data');
  expect(reduced(secrets, 'a', 'kubernetes.io/service-account-token')).toHaveProperty('data');
  expect(reduced(configMaps, 'cluster-info')).toHaveProperty('data');
  expect(reduced(configMaps, 'kube-root-ca.crt')).toHaveProperty('data');
  expect(reduced(pods, 'a')).toHaveProperty('metadata.annotations');
});

test('a TLS Secret is reduced to the times of its certificate, if it has a valid one', async () => {
  const metadata = { name: 'tls' };
  const { cert, key } = await createCa('shop.test', { now: new Date('2026-01-01'), days: 1 });
  const reduce = (chain: string) => {
    const secret = { metadata, data: { 'tls.crt': btoa(chain), 'tls.key': btoa(key) } };
    return reductionOf(secrets)(secret);
  };
  const validity = { notBeforeMs: expect.any(Number), notAfterMs: Date.parse('2026-01-02') };
  expect(reduce(cert)).toEqual({ metadata, validity });
  expect(reduce('text')).toEqual({ metadata });
});
