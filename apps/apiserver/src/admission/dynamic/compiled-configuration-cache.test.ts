import { expect, test, vi } from 'vitest';
import type { Registry } from '../../registry/registry.ts';
import { CompiledConfigurationCache } from './compiled-configuration-cache.ts';

/** A registry with one webhook configuration. */
const cache = { size: 1, lastChange: 7, list: () => [{ object: { metadata: { name: 'hook' } } }] };
const registry = {
  served: new Map([['admissionregistration.k8s.io/v1/validatingwebhookconfigurations', { cache }]]),
} as unknown as Registry;

test('a compiled configuration is cached, but a failed compilation is not', async () => {
  const compile = vi.fn(async () => Promise.resolve('compiled'));
  compile.mockRejectedValueOnce(new Error('module not loaded'));
  const configurations = new CompiledConfigurationCache(['validatingwebhookconfigurations'], compile);
  await expect(configurations.of(registry)).rejects.toThrow('module not loaded');
  expect(await configurations.of(registry)).toBe('compiled');
  expect(await configurations.of(registry)).toBe('compiled');
  expect(compile).toHaveBeenCalledTimes(2);
});
