import { configMaps, pods, secrets, type Resource } from '@wherry/api';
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
