import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { ClusterState, createPodInfo, type PodInfo } from '@wherry/scheduling';
import { defaultProfile } from '../testing/default-profile.ts';
import { fitErrorMessage } from './diagnosis.ts';
import { nodeFixture, podFixture, type NodeFixtureOptions, type PodFixtureOptions } from '../testing/pod-fixture.ts';
import { schedulePod } from './schedule-pod.ts';

const directory = new URL('../testdata/', import.meta.url);

interface Scenario {
  nodes: NodeFixtureOptions[];
  /** Labels of namespaces, by name. */
  namespaces?: Record<string, Record<string, string>>;
  /** Selectors of Services, by name. */
  services?: Record<string, Record<string, string>>;
  /** How many pods with these labels may be disrupted. */
  budgets?: { labels: Record<string, string>; allowed: number }[];
  pods: PodFixtureOptions[];
}

function clusterOf({ nodes, namespaces = {}, services = {}, budgets = [] }: Scenario): ClusterState {
  const state = new ClusterState();
  for (const node of nodes) state.setNode(nodeFixture(node));
  for (const [name, labels] of Object.entries(namespaces)) state.namespaces.set(name, labels);
  for (const [name, selector] of Object.entries(services)) {
    state.workloads.setService({ metadata: { name, namespace: 'default' }, spec: { selector } });
  }
  for (const [i, { labels, allowed }] of budgets.entries()) {
    state.disruptionBudgets.set(`${i}`, {
      metadata: { name: `${i}`, namespace: 'default' },
      spec: { selector: { matchLabels: labels } },
      status: { disruptionsAllowed: allowed },
    });
  }
  return state;
}

/** Schedules the pods one after another, and returns a description of the results. */
function play(scenario: Scenario): string {
  const state = clusterOf(scenario);
  const lines = scenario.pods.map((options) => {
    const info = createPodInfo(podFixture(options));
    if (options.on !== undefined) {
      state.setPod(info, options.on);
      return `${options.name} is on ${options.on}`;
    }
    const gate = defaultProfile.preEnqueue.map((plugin) => plugin.preEnqueue?.(info)).find((why) => why !== undefined);
    return gate === undefined ? decide(state, info) : `${options.name} is not tried: ${gate}`;
  });
  return `${lines.join('\n')}\n`;
}

function decide(state: ClusterState, info: PodInfo): string {
  const { name } = info.pod.metadata;
  const decision = schedulePod(defaultProfile, state, info, { startIndex: 0, random: 0 });
  if (!('diagnosis' in decision)) {
    state.assume(info, decision.node);
    return `${name} -> ${decision.node} (one of ${decision.feasible.length})`;
  }
  const { diagnosis, postFilter } = decision;
  const said = postFilter !== undefined && 'message' in postFilter ? postFilter.message : undefined;
  const by = [...diagnosis.plugins].toSorted().join(' ');
  const why = `${name} finds no node: ${fitErrorMessage(diagnosis, said)}\n  rejected by [${by}]`;
  if (postFilter === undefined || 'message' in postFilter) return why;
  const { node, victims } = postFilter.best;
  state.nominations.set(info, node);
  for (const { key } of victims) state.removePod(key);
  const left = victims.map(({ pod }) => pod.metadata.name).join(' ');
  return `${why}\n  [${left}] must leave ${node}\n${decide(state, info)}`;
}

/** `UPDATE_GOLDEN=1` rewrites what is expected: review that. */
describe('scenarios', () => {
  for (const file of readdirSync(directory).filter((name) => name.endsWith('.yaml'))) {
    test(file.replace('.yaml', '').replaceAll('-', ' '), () => {
      const outcome = play(parse(readFileSync(new URL(file, directory), 'utf8')) as Scenario);
      const golden = new URL(file.replace('.yaml', '.txt'), directory);
      if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(golden, outcome);
      expect(existsSync(golden)).toBe(true);
      expect(outcome).toBe(readFileSync(golden, 'utf8'));
    });
  }
});
