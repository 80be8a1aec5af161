import { afterEach, beforeEach, expect, test } from 'vitest';
import { isPodReady, localPath, nodes, pods } from '@wherry/api';
import { conflict, lateEvents, startCluster, type Cluster } from '../index.ts';

const metadata = { name: 'web', namespace: 'default' };
const status = { type: 'strategic', subresource: 'status' } as const;
let cluster: Cluster;

beforeEach(async () => {
  cluster = await startCluster({ controllers: false, scheduler: false, sockets: false });
});
afterEach(() => cluster.stop());

const waitUntilReady = () => cluster.waitFor(pods, metadata, (pod) => pod !== undefined && isPodReady(pod));

async function runPod(): Promise<void> {
  const spec = { nodeName: 'node-0', containers: [{ name: 'c', image: 'i' }] };
  await cluster.client.resource(pods).create({ metadata, spec });
  await waitUntilReady();
}

test('a node that was removed and added again still ends its pods', async () => {
  await runPod();
  await cluster.nodes.remove('node-0');
  await cluster.nodes.add(['node-0']);
  await cluster.client.resource(pods).delete('web', metadata);
  expect(await cluster.waitFor(pods, metadata, (pod) => pod === undefined)).toBeUndefined();
});

test('a node writes the status of a pod again after a conflict', async () => {
  const fault = cluster.faults.inject({ client: 'nodes', kind: 'Pod', times: 1 }, conflict());
  await runPod();
  expect(fault.hits).toBe(1);
});

test('a running node corrects the conditions that the node controller gives a lost node and its pods', async () => {
  await runPod();
  const unready = (fields: object) => ({ status: { conditions: [{ type: 'Ready', ...fields }] } });
  await cluster.client
    .resource(nodes)
    .patch('node-0', unready({ status: 'Unknown', reason: 'NodeStatusUnknown' }), status);
  await cluster.client.resource(pods).patch('web', unready({ status: 'False' }), { ...status, ...metadata });
  await cluster.clock.advance('1s');
  expect(isPodReady(await cluster.client.resource(pods).get('web', metadata))).toBe(true);
  const node = await cluster.client.resource(nodes).get('node-0');
  expect(node.status?.conditions).toContainEqual(expect.objectContaining({ type: 'Ready', status: 'True' }));
});

test('a node that starts again confirms the removals of volumes that it has missed', async () => {
  const key = `${localPath.removalAnnotationPrefix}volume`;
  cluster.nodes.stop('node-0');
  await cluster.client
    .resource(nodes)
    .patch('node-0', { metadata: { annotations: { [key]: '/x' } } }, { type: 'merge' });
  await cluster.clock.advance('1s');
  using _late = cluster.faults.inject({ client: 'nodes', kind: 'Node' }, lateEvents());
  await cluster.nodes.start('node-0');
  await cluster.clock.advance('1s');
  expect((await cluster.client.resource(nodes).get('node-0')).metadata.annotations?.[key]).toBe('');
});
