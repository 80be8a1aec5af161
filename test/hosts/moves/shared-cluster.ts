import { Cluster } from '../../harness/hosts/cluster.ts';
import { sharedHosts } from '../../harness/hosts/hosts.ts';
import { shortPeriods } from '../../harness/hosts/one-host.ts';
import { makeClusterWithOwnDisks } from '../../harness/hosts/own-disks.ts';

/**
 * Returns the control plane and the two workers that the numbered files share. The first file needs kubelets that have
 * moved nothing yet, and the last one loses a node.
 */
export async function sharedCluster(): Promise<Cluster> {
  const hosts = await sharedHosts(3, async (started) => {
    await using _ = await makeClusterWithOwnDisks(started, [shortPeriods]);
  });
  return new Cluster(hosts, 1);
}
