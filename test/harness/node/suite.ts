import { afterAll, afterEach, beforeAll } from 'vitest';
import { hasCondaProgram } from '../conda-program.ts';
import { type Cluster, type ClusterOptions, startCluster } from './cluster.ts';
import type { Target } from './node.ts';

export const wherryTargets: readonly Target[] = ['docker', 'containerd'];
/** Upstream is left out on a host without micromamba. */
export const targets: readonly Target[] = hasCondaProgram('kube-apiserver')
  ? ['upstream', ...wherryTargets]
  : wherryTargets;

/**
 * Gives the tests of a file or a `describe` block a cluster, and prints the ends of its logs after a failure.
 *
 * @example
 * describe.each(targets)('on %s', (target) => {
 *   const cluster = useCluster(target);
 *   test('a pod runs', async () => {
 *     await cluster().pods.create('web');
 *     await cluster().pods.running('web');
 *   });
 * });
 */
export function useCluster(target: Target, options: ClusterOptions = {}): () => Cluster {
  let cluster: Cluster | undefined;
  beforeAll(async () => {
    cluster = await startCluster(target, options);
  });
  afterEach(({ task }) => {
    if (task.result?.state !== 'fail' || cluster === undefined) return;
    for (const daemon of [cluster.controllerManager, ...cluster.nodes.flatMap(({ daemons }) => daemons)])
      process.stderr.write(`== ${daemon.logFile}\n${daemon.log().slice(-2000)}\n`);
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());
  return () => cluster!;
}
