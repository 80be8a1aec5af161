import { expect, test, vi } from 'vitest';
import type { AdmissionRequest, ServerRegistry } from '../plugin.ts';
import { CompiledConfigurationCache } from './compiled-configuration-cache.ts';

/** A registry with one webhook configuration. */
const cache = { size: 1, lastChange: 7, list: () => [{ object: { metadata: { name: 'hook' } } }] };
const registry = {
  served: new Map([['admissionregistration.k8s.io/v1/validatingwebhookconfigurations', { cache }]]),
} as unknown as ServerRegistry;
const request = { served: { resource: { group: '' } } } as AdmissionRequest;

test('a compiled configuration is cached, but a failed compilation is not', async () => {
  const compile = vi.fn(async () => Promise.resolve(['compiled']));
  compile.mockRejectedValueOnce(new Error('module not loaded'));
  const configurations = new CompiledConfigurationCache(['validatingwebhookconfigurations'], compile);
  await expect(configurations.of(request, registry)).rejects.toThrow('module not loaded');
  expect(await configurations.of(request, registry)).toEqual(['compiled']);
  expect(await configurations.of(request, registry)).toEqual(['compiled']);
  expect(compile).toHaveBeenCalledTimes(2);
});
