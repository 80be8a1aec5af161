import { afterAll, beforeAll } from 'vitest';
import { type Cluster, type ClusterOptions, startCluster } from './cluster.ts';
import type { Target } from './node.ts';

/** The daemons and the runtime that test/suites.ts has chosen. */
export const target = (process.env['WHERRY_RUNTIME'] ?? 'docker').split('-')[0] as Target;

/** Gives the tests of a file or a `describe` block a cluster. */
export function useCluster(target: Target, options: ClusterOptions = {}): () => Cluster {
  let cluster: Cluster | undefined;
  beforeAll(async () => {
    cluster = await startCluster(target, options);
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());
  return () => {
    if (cluster === undefined) throw new Error('the cluster has not started');
    return cluster;
  };
}
