import { deployments, services } from '@wherry/api';
import { runProgram } from '@wherry/basics';
import { startCluster } from '@wherry/standalone';
import { checkoutRoot } from '../../harness/programs.ts';
import { count, median, medianAndRange, ratio, type Table } from '../report.ts';
import { deployment } from './standalone.ts';

const replicas = 5;
const timeoutMs = 600_000;
const cases = [
  { title: 'Each of 5 nodes', nodes: 5, pods: 200, args: [], rounds: 5 },
  { title: 'One of 100 nodes', nodes: 100, pods: 10_000, args: ['lose', 'node-0'], rounds: 1 },
];

/** Measures `wherry rehearse` beside `wherry why -A`, which reads about the same objects. */
export async function rehearsals(): Promise<Table> {
  await runProgram(`${checkoutRoot}scripts/npm-package`, [], { timeoutMs });
  const rows = [];
  for (const { title, nodes, pods, args, rounds } of cases) {
    await using cluster = await startCluster({ nodes });
    for (let index = 0; index < pods / replicas; index++) {
      const { metadata, spec } = await cluster.client
        .resource(deployments)
        .create(deployment(`app-${index}`, replicas));
      await cluster.client.resource(services).create({
        metadata: { name: metadata.name, namespace: metadata.namespace },
        spec: { selector: spec.selector.matchLabels, ports: [{ port: 80 }] },
      });
      if (index % 20 === 19) await cluster.clock.advance(0);
    }
    const kubeconfig = `--kubeconfig=${await cluster.writeKubeconfig()}`;
    const ownMs = [];
    const otherMs = [];
    for (let round = 0; round < rounds; round++) {
      ownMs.push(await time('rehearse', ...args, '--fail-on=away-for-good', kubeconfig));
      otherMs.push(await time('why', '-A', kubeconfig));
    }
    const times = [medianAndRange('ms', ownMs), medianAndRange('ms', otherMs)];
    rows.push([`${title}, with ${count(pods)} pods`, ...times, ratio(median(ownMs) / median(otherMs))]);
  }
  return { header: ['Losses in `wherry rehearse`', 'time', '`why -A`', 'times as long'], rows };
}

async function time(...args: string[]): Promise<number> {
  const started = performance.now();
  await runProgram(process.execPath, [`${checkoutRoot}dist/bin/wherry.cjs`, ...args], { timeoutMs });
  return performance.now() - started;
}
