import {
  enforcesSize,
  localPath,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  storageClasses,
  volumeAnnotations,
} from '@wherry/api';
import { eventually } from '@wherry/harness/wait';
import { expect, onTestFinished, test } from 'vitest';
import { localPathProvisioner } from '../local-path/controller.ts';
import { volumeBinder } from '../persistent-volume/controller.ts';
import { volumeExpander } from '../persistent-volume/expand.ts';
import { startTestCluster } from '../testing/cluster.ts';

const namespace = 'default';

test('a volume with a size limit grows with its request, and the capacity of its claim waits for the node', async () => {
  const cluster = await startTestCluster();
  onTestFinished(() => cluster.close());
  await cluster.start([volumeBinder(), localPathProvisioner(), volumeExpander()]);
  await cluster.client.resource(nodes).create({ metadata: { name: 'n1' }, spec: {} });
  await cluster.client.resource(storageClasses).create({
    metadata: { name: 'limited' },
    provisioner: localPath.provisioner,
    volumeBindingMode: 'WaitForFirstConsumer',
    allowVolumeExpansion: true,
    parameters: { enforceSize: 'true' },
  });
  const claims = cluster.client.resource(persistentVolumeClaims);
  const { metadata } = await claims.create({
    metadata: { name: 'data', namespace, annotations: { [volumeAnnotations.selectedNode]: 'n1' } },
    spec: { storageClassName: 'limited', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  const getStatus = async () => (await claims.get('data', { namespace })).status;
  const getVolume = () => cluster.client.resource(persistentVolumes).get(`pvc-${metadata.uid}`);
  await eventually(async () => (await getStatus())?.phase === 'Bound');
  expect(enforcesSize(await getVolume())).toBe(true);

  await claims.patch('data', { spec: { resources: { requests: { storage: '3Gi' } } } }, { namespace, type: 'merge' });
  await eventually(async () => (await getVolume()).spec.capacity?.['storage'] === '3Gi');
  expect(await getStatus()).toMatchObject({ capacity: { storage: '1Gi' }, allocatedResources: { storage: '3Gi' } });
});
