import { join } from 'node:path';
import {
  namespaces,
  nodes,
  persistentVolumes,
  pods,
  serviceAccounts,
  sharedVolumes,
  storageClasses,
  volumeAnnotations,
} from '@wherry/api';
import { type ExportStatus, sharedExport } from '@wherry/api/shared-export';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { eventually } from '@wherry/harness/wait';
import { beforeEach, expect, test } from 'vitest';
import { type CommandResult, runCommand } from '../../testing/run-command.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { readAddOnRecords } from '../add-on-record.ts';
import { keepAddOnsCurrent } from '../keep-add-ons-current.ts';
import { readSharedExport } from './export-status.ts';

const { creationAnnotation, statusAnnotation } = sharedExport;
const wanted = { server: '192.0.2.1', path: '/var/lib/wherry-shared/volumes', node: 'a' };

let cluster: Cluster;
let addon: (...args: string[]) => Promise<CommandResult>;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  const folder = temporaryFolder();
  const kubeconfig = await cluster.writeKubeconfig(join(folder, 'config'));
  addon = (...args) => runCommand(['addon', ...args, `--kubeconfig=${kubeconfig}`], { folder });
  await cluster.client.resource(nodes).create({
    metadata: { name: 'a' },
    spec: {},
    status: {
      addresses: [{ type: 'InternalIP', address: wanted.server }],
      conditions: [{ type: 'Ready', status: 'True' }],
    },
  });
  return () => cluster.stop();
});

const enable = (...args: string[]) => addon('enable', 'shared', '--timeout=0', ...args);
const failure = (text: string) => ({ code: 1, err: expect.stringContaining(text) });
const parameters = async () => (await cluster.client.resource(storageClasses).get('shared')).parameters;
const request = async () => (await cluster.client.resource(nodes).get('a')).metadata.annotations?.[creationAnnotation];

async function answerAsKubelet(status: ExportStatus): Promise<void> {
  await eventually(async () => expect(await request()).toBe(wanted.path));
  const annotations = { [creationAnnotation]: null, [statusAnnotation]: JSON.stringify(status) };
  await cluster.client.resource(nodes).patch('a', { metadata: { annotations } }, { type: 'merge' });
}

test('the command prints the problem of the node, and succeeds after the repair', async () => {
  const first = addon('enable', 'shared', '--node=a');
  await answerAsKubelet({ problem: 'no server' });
  expect(await first).toMatchObject(failure('node a: no server'));
  expect((await addon('list')).out).toContain('node a: no server');
  const second = addon('enable', 'shared');
  await answerAsKubelet({ guarded: wanted.server, exported: wanted.path });
  expect(await second).toMatchObject({ code: 0, err: '' });
  expect(await parameters()).toEqual(wanted);
});

test('an upgrade keeps the export, which changes only after the add-on was disabled', async () => {
  await enable('--node=a');
  expect(await keepAddOnsCurrent(cluster.client, { names: ['shared'] })).toMatchObject([{ state: 'updated' }]);
  const nas = ['--nfs-server=192.0.2.9', '--path=/k8s/'];
  expect(await enable(...nas)).toMatchObject(failure('disable it first'));
  expect(await readSharedExport(cluster.client)).toEqual(wanted);
  await addon('disable', 'shared');
  expect(await enable(...nas)).toMatchObject({ code: 0, err: '' });
  expect(await parameters()).toEqual({ server: '192.0.2.9', path: '/k8s' });
});

test('with a volume, the folder is not created again, and the add-on stays while its node exists', async () => {
  await enable('--node=a');
  await cluster.client.resource(persistentVolumes).create({
    metadata: { name: 'pvc-1', annotations: { [volumeAnnotations.provisionedBy]: sharedVolumes.provisioner } },
    spec: {
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteMany'],
      nfs: { server: wanted.server, path: `${wanted.path}/pvc-1` },
    },
  });
  await enable();
  expect(await request()).toBeUndefined();
  expect(await addon('disable', 'shared')).toMatchObject(failure('pvc-1'));
  await cluster.client.resource(nodes).delete('a');
  expect(await addon('disable', 'shared')).toMatchObject({ code: 0 });
});

test('bad flags, and a tenant with an inline nfs volume, change nothing', async () => {
  const { client } = cluster;
  expect(await enable()).toMatchObject(failure('needs either'));
  expect(await enable('--node=b')).toMatchObject(failure('no node "b"'));
  expect(await enable('--node=a', '--path=data')).toMatchObject(failure('--path must be'));
  expect(await enable('--nfs-server=-o', '--path=/')).toMatchObject(failure('--nfs-server must be'));
  const labels = { 'pod-security.kubernetes.io/enforce': 'baseline' };
  await client.resource(namespaces).create({ metadata: { name: 'tenant', labels } });
  await client.resource(serviceAccounts).create({ metadata: { name: 'default', namespace: 'tenant' } });
  await client.resource(pods).create({
    metadata: { name: 'early', namespace: 'tenant' },
    spec: { containers: [{ name: 'c', image: 'c' }], volumes: [{ name: 'v', nfs: { server: 'a', path: '/' } }] },
  });
  expect(await enable('--node=a')).toMatchObject(failure('early'));
  expect(await readSharedExport(client)).toBeUndefined();
  expect(await request()).toBeUndefined();
  expect((await readAddOnRecords(client))('shared').enabled).toBeUndefined();
});
