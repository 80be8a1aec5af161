import { Registry } from '@wherry/daemon/metrics';
import { createModelBuilder, openNftablesBackend, type ServiceView } from '@wherry/kube-proxy';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { scenarioModel } from '../../apps/kube-proxy/src/testing/ipv6.ts';
import { policyScenario } from '../../apps/kube-proxy/src/testing/policy-scenario.ts';
import { defaultConfig, scenarios, service, slice } from '../../apps/kube-proxy/src/testing/scenarios.ts';
import { Machines } from '../harness/network/machines.ts';

/** The nftables backend against the kernel. The suite of packets tests what the rules do in all modes. */
const machines = new Machines();
const on = machines.get;
const log = { warn: vi.fn() };
const nft = (...words: string[]): string => on('node1').run('nft', ...words);

beforeAll(async () => {
  await machines.start();
  on('node1').sysctl('ipv4.ip_forward=1');
  await Promise.all([on('pod11').serve('tcp', 8080), on('pod12').serve('tcp', 8080)]);
});
afterAll(() => machines[Symbol.asyncDispose]());
beforeEach(() => {
  nft('flush ruleset');
  log.warn.mockClear();
});

function open(family: 4 | 6 = 4, registry = new Registry()): ReturnType<typeof openNftablesBackend> {
  return openNftablesBackend(family, registry, log, { prefix: on('node1').enter });
}

const modelOf = (...input: Parameters<ReturnType<typeof createModelBuilder>>) =>
  createModelBuilder(defaultConfig)(...input);

function view(name: string, spec: Parameters<typeof service>[1], ...addresses: string[]): ServiceView {
  const made = service(name, { clusterIP: '10.96.0.1', ports: [{ name: 'http', port: 80 }], ...spec });
  const endpoints = addresses.map((ip) => ({ ip }));
  return { service: made, slices: [slice(made, [['http', 8080]], endpoints)] };
}

test.each([4, 6] as const)('in IPv%i, each change leaves exactly what a full sync would write', async (family) => {
  const backend = await open(family);
  for (const scenario of [...scenarios, { name: 'empty again', views: [] }]) {
    const model = scenarioModel(scenario, family);
    await backend.sync(model, false);
    expect(await backend.sync(model, true), scenario.name).toEqual({ policyChanges: 0, serviceChanges: 0 });
  }
  expect(nft('list tables').trim()).toBe(`table ${family === 4 ? 'ip' : 'ip6'} kube-proxy`);
  expect(log.warn).not.toHaveBeenCalled();
});

test('a changed endpoint among many Services writes only its own elements', async () => {
  const backend = await open();
  const build = createModelBuilder(defaultConfig);
  const numbered = (n: number, address: string) => view(`s${n}`, { clusterIP: `10.96.1.${n}` }, address);
  const others = Array.from({ length: 99 }, (_, n) => numbered(n + 2, '10.244.1.11'));
  await backend.sync(build([numbered(1, '10.244.1.11'), ...others]), true);
  // The endpoint, and its hairpin. The old hairpin stays for the other Services.
  expect(await backend.sync(build([numbered(1, '10.244.1.12'), ...others]), false)).toMatchObject({
    serviceChanges: 2,
  });
  expect(await on('node1').ask('tcp', '10.96.1.1', 80)).toMatch(/^pod12 /);
  expect(await on('node1').ask('tcp', '10.96.1.2', 80)).toMatch(/^pod11 /);
  expect(nft('list table ip kube-proxy').match(/^\tchain /gm)?.length).toBeLessThan(20);
});

test.each([16, 17])('a Service with %i endpoints uses all of them', async (count) => {
  const addresses = Array.from({ length: count }, (_, n) => `10.244.1.${100 + n}`);
  for (const address of addresses) on('pod11').run('ip', 'address', 'replace', `${address}/24`, 'dev', 'eth0');
  await (await open()).sync(modelOf([view('web', {}, ...addresses)]), true);
  on('node1').run('sh', '-c', 'conntrack --flush 2>&1');
  // 500 connections miss one of 17 endpoints with a probability of 1e-12.
  for (let round = 0; round < 500; round++) await on('node1').ask('tcp', '10.96.0.1', 80);
  const used = on('node1')
    .run('sh', '-c', 'conntrack --dump --orig-dst 10.96.0.1 2>&1')
    .match(/(?<=src=)10\.244\.1\.1\d\d/g);
  expect(new Set(used)).toEqual(new Set(addresses));
});

test.each([
  'flush ruleset',
  'delete table ip kube-proxy',
  'flush table ip kube-proxy',
  'add table ip kube-proxy { flags dormant; }',
  'delete chain ip kube-proxy nat-output',
  'insert rule ip kube-proxy services accept',
  'add chain ip kube-proxy foreign { type filter hook output priority 0; policy drop; }',
  'add chain ip kube-proxy filter-output { type filter hook output priority -10; policy drop; }',
  'delete element ip kube-proxy endpoint-1 { 10.96.0.1 . 6 . 80 }',
  'flush map ip kube-proxy cluster-ips; add element ip kube-proxy cluster-ips { 10.96.0.1 . 6 . 80 : drop }',
  'flush table ip kube-proxy; delete set ip kube-proxy hairpins; add set ip kube-proxy hairpins { type mark; }',
])('a full sync repairs "%s"', async (damage) => {
  const backend = await open();
  const model = modelOf([view('web', {}, '10.244.1.11')]);
  await backend.sync(model, true);
  const lines = (): string[] => nft('list ruleset').split('\n').toSorted();
  const before = lines();
  nft(damage);
  expect(lines()).not.toEqual(before);
  await backend.sync(model, true);
  expect(lines()).toEqual(before);
  expect(await on('node1').ask('tcp', '10.96.0.1', 80)).toMatch(/^pod11 /);
});

test('a change after a flush fails and is counted, and the next sync writes everything', async () => {
  const registry = new Registry();
  const backend = await open(4, registry);
  await backend.sync(modelOf([]), true);
  nft('flush ruleset');
  const model = modelOf([view('web', {}, '10.244.1.11')]);
  await expect(backend.sync(model, false)).rejects.toThrow('No such file or directory');
  expect(await registry.metrics()).toContain('nftables_sync_failures_total{ip_family="IPv4"} 1');
  await backend.sync(model, false);
  expect(await on('node1').ask('tcp', '10.96.0.1', 80)).toMatch(/^pod11 /);
});

test('a client keeps its endpoint through changes, repairs and restarts', async () => {
  const sticky = (timeoutSeconds: number, ...more: string[]) => {
    const spec = { sessionAffinity: 'ClientIP', sessionAffinityConfig: { clientIP: { timeoutSeconds } } };
    return modelOf([view('web', spec, '10.244.1.11', '10.244.1.12', ...more)]);
  };
  await (await open()).sync(sticky(600), true);
  const first = await on('node1').ask('tcp', '10.96.0.1', 80);
  nft('flush table ip kube-proxy');
  const restarted = await open();
  await restarted.sync(sticky(600), true);
  await restarted.sync(sticky(5_430, '10.244.1.7'), false);
  expect(nft('list table ip kube-proxy').match(/ expires /g)).toHaveLength(1);
  for (let round = 0; round < 20; round++) expect(await on('node1').ask('tcp', '10.96.0.1', 80)).toBe(first);
  expect(await restarted.sync(sticky(5_430, '10.244.1.7'), true)).toMatchObject({ serviceChanges: 0 });
});

test('of two load balancers with one address, the other gets it when the first is deleted', async () => {
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.10' }] } };
  const [a, b] = [11, 12].map((n): ServiceView => {
    const one = view(`lb${n}`, { type: 'LoadBalancer', clusterIP: `10.96.0.${n}` }, `10.244.1.${n}`);
    return { ...one, service: { ...one.service, status } };
  });
  const [backend, build] = [await open(), createModelBuilder(defaultConfig)];
  await backend.sync(build([b!, a!]), true);
  expect(await on('node1').ask('tcp', '192.0.2.10', 80)).toMatch(/^pod11 /);
  await backend.sync(build([b!]), false);
  expect(await on('node1').ask('tcp', '192.0.2.10', 80)).toMatch(/^pod12 /);
});

test('an address from the pool does not reach a host port in another table', async () => {
  const { service: plain, slices } = view('lb', { type: 'LoadBalancer' }, '10.244.1.11');
  const metadata = { ...plain.metadata, annotations: { 'wherry.io/load-balancer-addresses': 'pool' } };
  const status = { loadBalancer: { ingress: [{ ip: '198.19.78.50' }] } };
  on('node1').run('ip', 'address', 'add', '198.19.78.50/32', 'dev', 'eth0');
  const rule = 'fib daddr type local tcp dport { 80, 81 } dnat to 10.244.1.12:8080';
  nft(`table ip other { chain host-ports { type nat hook prerouting priority -100; ${rule}; }; }`);
  await (await open()).sync(modelOf([{ service: { ...plain, metadata, status }, slices }]), true);
  expect(await on('outside').ask('tcp', '198.19.78.1', 81)).toMatch(/^pod12 /);
  expect(await on('outside').ask('tcp', '198.19.78.50', 80)).toMatch(/^pod11 /);
  await expect(on('outside').ask('tcp', '198.19.78.50', 81)).rejects.toThrow('ECONNREFUSED');
});

test('policies stay while a new process does not know them, even if it replaces the table of Services', async () => {
  await (await open()).sync(modelOf([], { policies: policyScenario }), true);
  const before = nft('list table ip kube-proxy-policies');
  nft('add table ip kube-proxy { flags dormant; }');
  await (await open()).sync(modelOf([]), true);
  expect(log.warn).toHaveBeenCalledOnce();
  expect(nft('list table ip kube-proxy-policies')).toBe(before);
});
