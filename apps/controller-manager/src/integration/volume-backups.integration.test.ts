import {
  backupHooks,
  backupReportPrefix,
  lastBackupOf,
  localPath,
  nodes,
  persistentVolumes,
  pods,
  sharedVolumes,
  volumeAnnotations,
} from '@wherry/api';
import { RestClient } from '@wherry/client';
import { eventually } from '@wherry/harness/wait';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestCluster, type TestCluster } from '../testing/cluster.ts';
import { volumeBackupController } from '../volume-backup/controller.ts';

const { provisionedBy, selectedNode } = volumeAnnotations;
const namespace = 'default';
const saved = { time: '2026-05-01T03:00:00Z', file: '/mnt/usb/a.backup' };
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startTestCluster();
  await cluster.client.resource(nodes).create({ metadata: { name: 'a' } });
  for (const [name, annotations] of Object.entries({
    own: { [provisionedBy]: localPath.provisioner, [selectedNode]: 'a' },
    unsaved: { [provisionedBy]: localPath.provisioner, [selectedNode]: 'a' },
    foreign: { [provisionedBy]: localPath.provisioner, [selectedNode]: 'b' },
    exported: { [provisionedBy]: sharedVolumes.provisioner, [sharedVolumes.nodeAnnotation]: 'a' },
    nas: { [provisionedBy]: sharedVolumes.provisioner, [selectedNode]: 'a' },
  })) {
    await cluster.client.resource(persistentVolumes).create({
      metadata: { name, annotations },
      spec: {
        capacity: { storage: '1Gi' },
        accessModes: ['ReadWriteOnce'],
        hostPath: { path: '/data' },
        claimRef: { namespace, name },
      },
    });
  }
  await cluster.start([volumeBackupController()]);
});
afterAll(() => cluster.close());

const expectNodeAnnotations = (expected: object) =>
  eventually(async () =>
    expect((await cluster.client.resource(nodes).get('a')).metadata.annotations ?? {}).toEqual(expected),
  );

/** Reports a backup as the node a, and returns the backup that the volume has afterwards. */
async function report(volume: string, text: string) {
  await using client = new RestClient(await cluster.configFor('system:node:a', ['system:nodes']));
  const annotations = { [backupReportPrefix + volume]: text };
  await client.resource(nodes).patch('a', { metadata: { annotations } }, { type: 'merge' });
  await expectNodeAnnotations({});
  return lastBackupOf(await cluster.client.resource(persistentVolumes).get(volume));
}

test.each(['own', 'exported'])('the latest report of a node reaches its %s volume', async (volume) => {
  await report(volume, JSON.stringify({ time: '2099-01-01T00:00:00Z', file: '/wrong-clock' }));
  expect(await report(volume, JSON.stringify(saved))).toEqual({ ...saved, node: 'a' });
});

test.each(['foreign', 'nas'])('a node cannot report for a %s volume', async (volume) => {
  expect(await report(volume, JSON.stringify(saved))).toBeUndefined();
});

test.each(['{', 'null', '{"time":"soon","file":"/a"}', JSON.stringify({ ...saved, file: '' })])(
  'the report %s is discarded',
  async (text) => expect(await report('unsaved', text)).toBeUndefined(),
);

test('a Node lists the volumes whose hooks are on other nodes, as long as their pods exist', async () => {
  const annotations = { 'pre.hook.backup.wherry.io/command': 'sync' };
  for (const [name, nodeName] of Object.entries({ own: 'a', exported: 'b' })) {
    const volumes = [{ name, persistentVolumeClaim: { claimName: name } }];
    const spec = { nodeName, volumes, containers: [{ name, image: 'db' }], terminationGracePeriodSeconds: 0 };
    await cluster.client.resource(pods).create({ metadata: { name, namespace, annotations }, spec });
  }
  await expectNodeAnnotations({ [backupHooks.remoteAnnotation]: 'exported' });
  await cluster.client.resource(pods).delete('exported', { namespace });
  await expectNodeAnnotations({});
});
