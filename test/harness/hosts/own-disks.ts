import { storageClasses } from '@wherry/api';
import { makeCluster, type Cluster } from './cluster.ts';
import type { Hosts } from './hosts.ts';

/** Makes a cluster with one control plane, whose claims get folders in /var/lib. All hosts see the same home folders. */
export async function makeClusterWithOwnDisks(hosts: Hosts, flags: readonly string[] = []): Promise<Cluster> {
  const cluster = await makeCluster(hosts, 1, flags);
  for (const name of ['dns', 'metrics', 'storage']) await cluster.first.wherryOk(['addon', 'disable', name]);
  await cluster.client.resource(storageClasses).create({
    metadata: { name: 'own-disks', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'wherry.io/local-path',
    volumeBindingMode: 'WaitForFirstConsumer',
    parameters: { nodePath: '/var/lib/volumes' },
  });
  return cluster;
}
