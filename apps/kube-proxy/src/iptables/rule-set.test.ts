import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { diff, type ObservedRules } from '@wherry/node-iptables';
import { describe, expect, test } from 'vitest';
import { chainOwnership, endpointChain, servicePortChain } from '@wherry/service-rules/iptables';
import type { ServiceView } from '@wherry/service-rules';
import { createRulePlanner } from '../testing/rule-planner.ts';
import { defaultConfig, scenarios, service, slice } from '../testing/scenarios.ts';

const testdata = new URL('./testdata/', import.meta.url);
const nothing: ObservedRules = new Map();

/** The rules that a scenario adds to a cluster without Services. `UPDATE_GOLDEN=1` rewrites them; review the diff. */
describe('the rules of each scenario match its golden file', () => {
  test.each(scenarios)('$name', ({ name, views, config, modelContext }) => {
    const set = createRulePlanner({ ...defaultConfig, ...config })(views, modelContext);
    const before =
      name === 'no-services' ? nothing : diff(createRulePlanner(defaultConfig)([]), nothing, chainOwnership).after;
    const rules = diff(set, before, chainOwnership).input;
    const file = new URL(`${name}.rules`, testdata);
    if (process.env['UPDATE_GOLDEN'] === '1') {
      mkdirSync(testdata, { recursive: true });
      writeFileSync(file, rules);
    }
    expect(rules).toBe(readFileSync(file, 'utf8'));
  });

  test('each golden file has a scenario', () => {
    expect(readdirSync(testdata).toSorted()).toEqual(scenarios.map(({ name }) => `${name}.rules`).toSorted());
  });
});

describe('chain names', () => {
  test('are those of upstream', () => {
    expect(servicePortChain('SVC', 'default/kubernetes:https', 'tcp')).toBe('KUBE-SVC-NPX46M4PTMTKRN6Y');
    expect(servicePortChain('SVC', 'kube-system/kube-dns:dns', 'udp')).toBe('KUBE-SVC-TCOU7JCQXEZGVUNU');
    expect(servicePortChain('SVC', 'kube-system/kube-dns:dns-tcp', 'tcp')).toBe('KUBE-SVC-ERIFXISQEP7F7OF4');
  });

  test('fit into the 28 characters that the kernel takes', () => {
    expect(endpointChain('a'.repeat(200), 'sctp', '255.255.255.255:65535').length).toBeLessThanOrEqual(28);
  });
});

describe('planner', () => {
  const many = (count: number): ServiceView[] =>
    Array.from({ length: count }, (_, n) => {
      const one = service(`s${n}`, { clusterIP: `10.96.${n >> 8}.${n & 255}`, ports: [{ name: 'p', port: 80 }] });
      return { service: one, slices: [slice(one, [['p', 8080]], [{ ip: `10.244.${n >> 8}.${n & 255}` }])] };
    });

  test('creates the same rules for any order of the Services', () => {
    const views = many(20);
    const input = (order: readonly ServiceView[]): string =>
      diff(createRulePlanner(defaultConfig)(order), nothing, chainOwnership).input;
    expect(input(views.toReversed())).toBe(input(views));
  });

  test('keeps the same chain objects for a Service that did not change', () => {
    const build = createRulePlanner(defaultConfig);
    const views = many(3);
    const first = build(views).nat?.chains ?? [];
    const second = build([...views]).nat?.chains ?? [];
    const own = (chains: typeof first): typeof first => chains.filter((chain) => /^KUBE-(SVC|SEP)/.test(chain.name));
    expect(own(second)).toHaveLength(6);
    own(second).forEach((chain, index) => expect(chain).toBe(own(first)[index]));
  });

  test('writes two chains when one endpoint of a thousand Services is replaced', () => {
    const build = createRulePlanner(defaultConfig);
    const views = many(1000);
    const before = diff(build(views), nothing, chainOwnership).after;
    const changed = views[500] as ServiceView;
    views[500] = { ...changed, slices: [slice(changed.service, [['p', 8080]], [{ ip: '10.244.9.9' }])] };
    const difference = diff(build(views), before, chainOwnership);
    expect(difference).toMatchObject({ tables: ['nat'], chainsWritten: 2, chainsDeleted: 1, jumpsAdded: 0 });
    expect(difference.input.split('\n').length).toBeLessThan(15);
  });

  test('writes nothing when slices are written again with the same content', () => {
    const build = createRulePlanner(defaultConfig);
    const before = diff(build(many(5)), nothing, chainOwnership).after;
    expect(diff(build(structuredClone(many(5))), before, chainOwnership).input).toBe('');
  });
});
