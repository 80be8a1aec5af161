import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { namespaces, nodes, pods, readyCondition } from '@wherry/api';
import { readStoppedParts, readStoppedStatus, stoppedAnnotation } from '@wherry/api/stopped-parts';
import { expect, test } from 'vitest';
import { startCluster, type Cluster } from '../index.ts';
import { addServer } from '../testing/connections.ts';
import { startInteractive, warningsAbout } from '../testing/interactive-cluster.ts';

const readNamespace = ({ client }: Cluster) => client.resource(namespaces).get('kube-system');
const readNode = ({ client }: Cluster, name: string) => client.resource(nodes).get(name);
const readPod = ({ client }: Cluster) => client.resource(pods).get('web', { namespace: 'default' });

async function annotate(cluster: Cluster, value: string | null): Promise<string[] | undefined> {
  const patch = { metadata: { annotations: { [stoppedAnnotation]: value } } };
  await cluster.client.resource(namespaces).patch('kube-system', patch, { type: 'merge' });
  await cluster.clock.advance('1s');
  return readStoppedStatus(await readNamespace(cluster));
}

test('stopped parts do not run for a moment when the cluster starts again', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-'));
  await using first = await startInteractive(folder.path);
  expect(readStoppedParts(await readNamespace(first))).toEqual([]);
  expect(await annotate(first, 'scheduler, node-0')).toEqual(['scheduler', 'node-0']);
  await addServer(first, 'web');
  await first.clock.advance('1m');
  expect(await annotate(first, 'scheduler,node-0,controllers')).toHaveLength(3);
  await first.stop();

  await using second = await startInteractive(folder.path);
  await second.clock.advance('1m');
  expect((await readPod(second)).spec.nodeName).toBeUndefined();
  expect(readyCondition(await readNode(second, 'node-0'))?.status).toBe('Unknown');
  expect(await annotate(second, '')).toEqual([]);
  await second.clock.advance('10s');
  expect((await readPod(second)).status?.phase).toBe('Running');
  expect(readyCondition(await readNode(second, 'node-0'))?.status).toBe('True');
});

test('a deleted node registers again, an unknown part gets an event, and a removed annotation returns', async () => {
  await using cluster = await startInteractive();
  const { status } = await readNode(cluster, 'node-1');
  expect(await annotate(cluster, 'node-1,kubelet')).toEqual(['node-1']);
  expect(await warningsAbout(cluster, 'kube-system')).toMatch(/^UnknownPart: .* names kubelet/);
  await cluster.client.resource(nodes).delete('node-1');
  expect(await annotate(cluster, null)).toEqual([]);
  expect(readStoppedParts(await readNamespace(cluster))).toEqual([]);
  expect((await readNode(cluster, 'node-1')).status?.addresses).toEqual(status?.addresses);
});

test('startCluster() has no annotation', async () => {
  await using cluster = await startCluster({ lifelike: true, sockets: false });
  expect(readStoppedParts(await readNamespace(cluster))).toBeUndefined();
});
