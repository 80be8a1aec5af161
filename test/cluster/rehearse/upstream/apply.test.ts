// Rehearses the output of `helm template` on a cluster with upstream's control plane, and then rolls it out.
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { condaProgram } from '../../../harness/programs.ts';
import { ok } from '../../../harness/run.ts';
import { compare, type Comparison, summarize } from '../truth/comparison.ts';
import { Observer, type Truth } from '../truth/observer.ts';
import { settledTruth } from '../truth/simulated.ts';
import { startUpstream, type Upstream } from './cluster.ts';

const helm = condaProgram('helm');
const chart = join(import.meta.dirname, 'chart');
const upgrade = ['--values', join(chart, 'upgrade.yaml')];
const render = (values: string[]) => ok(helm, ['template', 'shop', chart, ...values]);
/** Each tool has its own record of the fields that the next version removes. */
const tools: Record<string, (upstream: Upstream, values: string[]) => Promise<string>> = {
  'kubectl apply': async (upstream, values) => upstream.kubectl(['apply', '-f', '-'], await render(values)),
  'kubectl apply --server-side': async (upstream, values) =>
    upstream.kubectl(['apply', '--server-side', '-f', '-'], await render(values)),
  'helm upgrade': ({ env }, values) => ok(helm, ['upgrade', '--install', 'shop', chart, ...values], { env }),
};
const comparisons: Comparison[] = [];

afterAll(() => console.log(summarize(comparisons)));

test.for(Object.entries(tools))('the forecast for a new version comes true with %s', async ([, install]) => {
  await using resources = new AsyncDisposableStack();
  const upstream = await startUpstream(resources);
  await upstream.kubectl(['taint', 'nodes', '--all', 'dedicated:NoSchedule']);
  await install(upstream, []);
  await upstream.kubectl(['rollout', 'status', 'deployments,statefulsets,daemonsets']);

  const report = await upstream.rehearse(['apply', '-f', '-'], { input: await render(upgrade) });
  expect.soft(report).toMatchObject({ gaps: [], brokenBefore: [] });

  await using observer = await Observer.start(upstream.client, upstream.now);
  observer.begin('apply');
  await install(upstream, upgrade);
  const truth = await withRollouts(upstream, await settledTruth(observer));
  const comparison = compare(report.scenarios[0]!, truth);
  comparisons.push(comparison);
  expect.soft(comparison.disagreements).toEqual([]);
  expect.soft(new Set(comparison.verdicts)).toEqual(new Set(['unaffected', 'degraded', 'away', 'away-for-good']));
});

/** A workload whose rollout is stuck does not recover. It counts as degraded, even if all its old pods serve. */
async function withRollouts(upstream: Upstream, truth: Truth): Promise<Truth> {
  const fates = new Map(truth.fates);
  for (const [key, fate] of truth.fates) {
    const [kind, , name] = key.split('/');
    if (kind === 'Service') continue;
    const status = await upstream.kubectl(['rollout', 'status', `${kind}/${name}`, '--watch=false']);
    const verdict = fate.verdict === 'unaffected' ? 'degraded' : fate.verdict;
    if (status.startsWith('Waiting')) fates.set(key, { ...fate, verdict, recovers: false });
  }
  return { ...truth, fates };
}
