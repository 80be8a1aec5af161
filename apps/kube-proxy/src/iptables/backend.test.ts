import { Registry } from '@wherry/daemon/metrics';
import { IptablesError } from '@wherry/node-iptables';
import { expect, test } from 'vitest';
import { createModelBuilder } from '@wherry/service-rules';
import { defaultConfig } from '../testing/scenarios.ts';
import { createIptablesBackend } from './backend.ts';

const model = createModelBuilder(defaultConfig)([]);
const save = () => Promise.resolve(new Map());

test('counts failed restores, and throws their error', async () => {
  const registry = new Registry();
  const restore = () => Promise.reject(new IptablesError('refused', 'line 3 failed'));
  const backend = createIptablesBackend(4, { save, restore }, registry);
  for (const full of [true, false]) await expect(backend.sync(model, full)).rejects.toThrow('line 3 failed');
  const text = await registry.metrics();
  expect(text).toContain('kubeproxy_sync_proxy_rules_iptables_restore_failures_total{ip_family="IPv4"} 2');
  expect(text).toContain('kubeproxy_sync_proxy_rules_iptables_partial_restore_failures_total{ip_family="IPv4"} 1');
});

test('reports the number of all rules, and of those that the last sync wrote', async () => {
  const registry = new Registry();
  const backend = createIptablesBackend(4, { save, restore: () => Promise.resolve() }, registry);
  for (const full of [true, false]) await backend.sync(model, full);
  const text = await registry.metrics();
  expect(text).toContain('kubeproxy_sync_proxy_rules_iptables_total{ip_family="IPv4",table="nat"} 8');
  expect(text).toContain('kubeproxy_sync_proxy_rules_iptables_last{ip_family="IPv4",table="nat"} 0');
});
