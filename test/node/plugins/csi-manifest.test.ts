// The example driver in the pods of its manifest. Docker is left out, because it cannot start privileged containers
// on a machine that lacks a capability.
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { daemonSets, persistentVolumeClaims, persistentVolumes, type PodSpec, statefulSets } from '@wherry/api';
import { expect, test } from 'vitest';
import { loadTestImage, writeImageFiles } from '../../harness/node/test-images.ts';
import type { Cluster } from '../../harness/node/cluster.ts';
import { target, useCluster } from '../../harness/node/suite.ts';
import { applyManifest, manifestObjects } from '../../harness/node/csi-driver.ts';
import { detachLoopDevices, loopDevicesIn } from '../../harness/node/loop-devices.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';
import { claimSpec, mounted, withClaim } from './csi/storage.ts';

const programs = ['node', 'mount', 'umount', 'losetup', 'blockdev', 'mkfs.xfs', 'xfs_growfs', 'truncate', 'sync', 'cp'];

const current = useCluster(target);

test('a driver in a pod mounts a volume for another pod, and unmounts it after its own pod was replaced', async () => {
  const cluster = current();
  const { client, pods, nodes } = cluster;
  const pool = join(cluster.folder, 'pool');
  mkdirSync(pool);
  cluster.defer(() => detachLoopDevices(pool));
  await install(cluster, pool);
  const claims = client.resource(persistentVolumeClaims);
  await claims.create({ metadata: { name: 'data', namespace: 'default' }, spec: claimSpec() });
  await pods.create('app', withClaim('data'), mounted);
  await pods.running('app');
  expect(await pods.exec('app', 'stat -f -c %T /data')).toBe('xfs');
  expect(await loopDevicesIn(pool)).toHaveLength(1);

  const patch = { spec: { template: { metadata: { annotations: { revision: '2' } } } } };
  const options = { namespace: 'kube-system', type: 'merge' } as const;
  const { metadata } = await client.resource(daemonSets).patch('csi-loop-node', patch, options);
  await eventually('the pod of the driver is replaced', async () => {
    const { status } = await client.resource(daemonSets).get(metadata.name, options);
    expect(status).toMatchObject({ observedGeneration: 2, updatedNumberScheduled: 1, numberReady: 1 });
  });
  await pods.exec('app', 'echo text > /data/file');
  await pods.delete('app');
  await claims.delete('data', { namespace: 'default' });
  await eventually('the volume is deleted', async () => {
    expect((await client.resource(persistentVolumes).list()).items).toEqual([]);
  });
  expect(nodes[0].mounts().filter((path) => path.includes('csi'))).toEqual([]);
  expect(await loopDevicesIn(pool)).toEqual([]);
  expect(readdirSync(join(pool, 'v1/volumes'))).toEqual([]);
});

/** Applies the manifest. No registry is available, so the image has this host's programs, and the checkout is mounted. */
async function install(cluster: Cluster, pool: string): Promise<void> {
  const [node] = cluster.nodes;
  await writeImageFiles(node.folder, programs);
  await loadTestImage(node.runtime, node.folder, 'csi-loop:1');
  await applyManifest(cluster);
  // Without kube-proxy, the sidecars cannot reach the Service of the apiserver.
  const kubeconfig = await cluster.kubeconfigFor('system:serviceaccount:kube-system:csi-loop');
  const env = [
    { name: 'PATH', value: process.env['PATH'] ?? '' },
    { name: 'KUBECONFIG', value: kubeconfig },
    { name: 'KUBERNETES_SERVICE_HOST', value: '' },
  ];
  const shared = [checkoutRoot, cluster.folder].map((path, index) => ({ name: `shared-${index}`, path }));
  for (const resource of [daemonSets, statefulSets]) {
    const [object] = manifestObjects(resource.kind) as [{ spec: { template: { spec: PodSpec } } }];
    const { spec } = object.spec.template;
    spec.hostNetwork = true;
    spec.volumes = [
      ...spec.volumes!.filter(({ name }) => name !== 'pool'),
      ...shared.map(({ name, path }) => ({ name, hostPath: { path } })),
    ];
    for (const container of spec.containers) {
      container.workingDir = checkoutRoot;
      container.env = [...(container.env ?? []), ...env];
      // With the same path inside and outside, the tests can recognize their loop devices.
      if (container.name === 'driver') container.args = [`--pool-dir=${pool}`];
      container.volumeMounts = [
        ...container.volumeMounts!.filter(({ name }) => name !== 'pool'),
        ...shared.map(({ name, path }) => ({ name, mountPath: path })),
      ];
    }
    await cluster.client.resource(resource as typeof daemonSets).create(object as never);
  }
}
