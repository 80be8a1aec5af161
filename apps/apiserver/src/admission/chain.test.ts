import { configMaps, resources, type ConfigMap } from '@wherry/api';
import { expect, test } from 'vitest';
import { apiserverUser } from '../access/identify.ts';
import type { Served } from '../registry/served.ts';
import { noSideEffects } from '../registry/strategy.ts';
import { mutate } from './chain.ts';
import { AdmissionDurations } from './durations.ts';
import type { AdmissionPlugin, AdmissionRequest, ServerRegistry } from './plugin.ts';
import { selectAdmissionPlugins } from './plugins.ts';

test('every resource that a plugin declares is served', () => {
  const served = new Set(resources.map(({ group, plural }) => `${group}/${plural}`));
  const plugins = selectAdmissionPlugins({
    enableAdmissionPlugins: ['DenyServiceExternalIPs'],
    disableAdmissionPlugins: [],
  });
  const unknown = plugins.flatMap(({ concerns = [] }) => concerns.filter((id) => !served.has(id)));
  expect(unknown).toEqual([]);
  expect(plugins.some(({ concerns }) => concerns?.includes('/services'))).toBe(true);
});

test('plugins run one after another, and only for the resources that they declare', async () => {
  const asked: string[] = [];
  const plugin = (name: string, concerns: string[] | undefined, waits = false): AdmissionPlugin => ({
    name,
    ...(concerns ? { concerns } : {}),
    mutate() {
      if (!waits) return void asked.push(name);
      return Promise.resolve().then(() => void asked.push(name));
    },
  });
  const admission = [
    plugin('waits', ['/pods', '/configmaps'], true),
    plugin('pods', ['/pods']),
    plugin('all', undefined),
    plugin('mine', ['/configmaps']),
  ];
  const object: ConfigMap = { metadata: { name: 'a', namespace: 'b' } };
  const request: AdmissionRequest = {
    operation: 'CREATE',
    served: { resource: configMaps } as unknown as Served,
    namespace: 'b',
    name: 'a',
    subresource: '',
    user: apiserverUser,
    now: new Date(0),
    dryRun: false,
    effects: noSideEffects(),
    object,
  };
  await mutate({ admission, admissionDurations: new AdmissionDurations() } as unknown as ServerRegistry, request);
  expect(asked).toEqual(['waits', 'all', 'mine']);
});
