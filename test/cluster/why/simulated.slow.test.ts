import { startCluster, type Cluster } from '@wherry/standalone';
import { afterAll } from 'vitest';
import { testSetUps } from './test-set-ups.ts';

let cluster: Cluster;
afterAll(() => cluster.stop());

testSetUps(
  async () => {
    cluster = await startCluster({ realistic: true, nodes: 2 });
    return {
      kubeconfig: await cluster.writeKubeconfig(),
      now: () => cluster.clock.now(),
      pause: () => cluster.clock.advance('2s'),
    };
  },
  { hasNodes: true },
);
