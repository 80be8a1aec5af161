import { persistentVolumes, volumeMove } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { afterAll, beforeAll, expect, test } from 'vitest';

let cluster: TestApiserver;

async function asNode<T>(name: string, work: (client: RestClient) => Promise<T>): Promise<T> {
  await using client = new RestClient(await cluster.configFor(`system:node:${name}`, ['system:nodes']));
  return await work(client);
}
const read = (node: string) => asNode(node, (client) => client.resource(persistentVolumes).get('data'));
const connect = (node: string, path: string) =>
  asNode(node, (client) => client.request({ method: 'POST', path: `/api/v1/nodes/${path}` }));

beforeAll(async () => {
  cluster = await startTestApiserver();
  const annotations = {
    [volumeMove.annotation]: JSON.stringify({ version: 1, step: 'copying', from: 'source', to: 'target' }),
    [volumeMove.staleNodesAnnotation]: 'lost',
  };
  await cluster.client.resource(persistentVolumes).create({
    metadata: { name: 'data', annotations },
    spec: {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Gi' },
      claimRef: { namespace: 'default', name: 'data' },
      hostPath: { path: '/data' },
    },
  });
  await eventually(() => read('source'));
});
afterAll(() => cluster.close());

test('only the nodes with a copy of a volume may read its object', async () => {
  for (const node of ['source', 'target', 'lost']) expect((await read(node)).metadata.name).toBe('data');
  await expect(read('other')).rejects.toMatchObject({ code: 403 });
});

test('the target may ask the source for the data', async () => {
  await expect(connect('target', 'source/proxy/volumes/data/send')).rejects.toThrow('nodes "source" not found');
});

test.for([
  ['other', 'source/proxy/volumes/data/send'],
  ['lost', 'source/proxy/volumes/data/send'],
  ['source', 'target/proxy/volumes/data/send'],
  ['target', 'other/proxy/volumes/data/send'],
  ['target', 'source:22/proxy/volumes/data/send'],
  ['target', 'source/proxy/volumes/other/send'],
  ['target', 'source/proxy/volumes/data/remove'],
  ['target', 'source/proxy/exec/default/data/send'],
  ['target', 'source/proxy/volumes/data/send/../../../exec/default/data/send'],
])('the node %s may not reach %s', async ([node, path]) => {
  await expect(connect(node!, path!)).rejects.toMatchObject({ code: 403 });
});
