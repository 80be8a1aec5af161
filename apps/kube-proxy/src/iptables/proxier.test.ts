import { diff, IptablesError, type ObservedRules, parseSave } from '@wherry/node-iptables';
import { describe, expect, test } from 'vitest';
import { createModelBuilder, type ServiceView } from '@wherry/service-rules';
import { chainOwnership } from '@wherry/service-rules/iptables';
import { policyScenario } from '../testing/policy-scenario.ts';
import { createRulePlanner } from '../testing/rule-planner.ts';
import { defaultConfig, service, slice } from '../testing/scenarios.ts';
import { Proxier } from './proxier.ts';

/** Fakes the kernel's tables. They record all input and can fail. */
class FakeTables {
  saves = 0;
  inputs: string[] = [];
  failure: IptablesError | undefined;
  installed: ObservedRules = new Map();

  save(): Promise<ObservedRules> {
    this.saves++;
    return Promise.resolve(this.installed);
  }

  restore(input: string): Promise<void> {
    this.inputs.push(input);
    return this.failure === undefined ? Promise.resolve() : Promise.reject(this.failure);
  }
}

const web = service('web', { clusterIP: '10.96.10.1', ports: [{ name: 'http', port: 80 }] });
const view: ServiceView = { service: web, slices: [slice(web, [['http', 8080]], [{ ip: '10.244.0.5' }])] };

const buildModel = createModelBuilder(defaultConfig);

describe('Proxier', () => {
  test('keeps the policy rules of the previous process until the policies are known', async () => {
    const tables = new FakeTables();
    const policies = policyScenario;
    await new Proxier(tables).sync(buildModel([], { policies }), true);
    expect(tables.inputs[0]).toContain('*mangle');
    const rules = createRulePlanner(defaultConfig)([], { policies });
    tables.installed = diff(rules, new Map(), chainOwnership).after;
    const successor = new Proxier(tables);
    await successor.sync(buildModel([]), true);
    await successor.sync(buildModel([]), false);
    expect(tables.inputs.slice(1)).toEqual(['', '']);
    await successor.sync(buildModel([], { policies: { policies: [], pods: [], namespaceLabels: new Map() } }), false);
    expect(tables.inputs[3]).toContain('-X KUBE-NETWORK-POLICY');
  });

  test('reads the tables only in full syncs', async () => {
    const tables = new FakeTables();
    const proxier = new Proxier(tables);
    await proxier.sync(buildModel([]), true);
    await proxier.sync(buildModel([]), false);
    expect(tables.saves).toBe(1);
    expect(tables.inputs[1]).toBe('');
    await proxier.sync(buildModel([]), true);
    expect(tables.saves).toBe(2);
    expect(tables.inputs[2]).toBe(tables.inputs[0]);
  });

  test('writes only the difference to the last sync', async () => {
    const tables = new FakeTables();
    const views: ServiceView[] = [];
    const proxier = new Proxier(tables);
    await proxier.sync(buildModel(views), true);
    views.push(view);
    const result = await proxier.sync(buildModel(views), false);
    expect(result).toMatchObject({ tables: ['nat'], chainsWritten: 3, chainsDeleted: 0 });
    expect(result.rules.get('nat')).toEqual({ installed: 13, written: 6 });
  });

  test('reads the tables again after a failure', async () => {
    const tables = new FakeTables();
    const proxier = new Proxier(tables);
    await proxier.sync(buildModel([view]), true);
    tables.failure = new IptablesError('timeout', 'too slow');
    await expect(proxier.sync(buildModel([view]), true)).rejects.toThrow('too slow');
    tables.failure = undefined;
    tables.installed = parseSave('*nat\n:KUBE-SVC-OLD - [0:0]\n:DOCKER - [0:0]\nCOMMIT\n');
    await proxier.sync(buildModel([view]), false);
    expect(tables.saves).toBe(3);
    expect(tables.inputs[2]).toContain('-X KUBE-SVC-OLD\n');
    expect(tables.inputs[2]).not.toContain('DOCKER');
  });
});
