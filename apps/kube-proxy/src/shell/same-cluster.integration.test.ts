import { nodes, services } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { expect, onTestFinished, test } from 'vitest';
import { copyClusterUid, startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { requireSameCluster } from './same-cluster.ts';

test('kube-proxy reads nothing from another cluster until its node is registered there', async () => {
  const [own, other] = await Promise.all([startTestApiserver(), startTestApiserver()]);
  onTestFinished(() => other.close());
  const config = { ...(await own.configFor('system:kube-proxy')), servers: [own.server.url, other.server.url] };
  await using client = new RestClient(config, { verifyServer: requireSameCluster('n') });
  await client.resource(services).list();
  await own.close();
  await expect(client.resource(services).list()).rejects.toMatchObject({ name: 'ConnectionError' });
  await other.client.resource(nodes).create({ metadata: { name: 'n' }, spec: {} });
  expect((await client.resource(services).list()).items).toHaveLength(1);
});

test('with two stores of one cluster, kube-proxy uses the one to which its kubelet reports', async () => {
  const start = (id: string) =>
    startTestApiserver({ storeIdentity: () => ({ id, hasLeader: true, address: id, members: [], ageMs: 0 }) });
  const [original, restored] = await Promise.all([start('a'), start('b')]);
  onTestFinished(() => restored.close());
  await copyClusterUid(original, restored);
  const node = (status: 'True' | 'Unknown', year: number) => ({
    metadata: { name: 'n' },
    spec: {},
    status: { conditions: [{ type: 'Ready', status, lastHeartbeatTime: `${year}-01-01T00:00:00Z` }] },
  });
  await restored.client.resource(nodes).create(node('Unknown', 2020));
  await original.client.resource(nodes).create(node('Unknown', 2021));
  const servers = [restored.server.url, original.server.url];
  const config = { ...(await original.configFor('system:kube-proxy')), servers };
  await using client = new RestClient(config, { verifyServer: requireSameCluster('n') });
  expect(await client.trustedServers(new AbortController().signal)).toEqual([original.server.url]);
  await original.close();
  await expect(client.resource(services).list()).rejects.toMatchObject({ name: 'ConnectionError' });
  await restored.client.resource(nodes).patch('n', node('True', 2022), { type: 'merge', subresource: 'status' });
  expect((await client.resource(services).list()).items).toHaveLength(1);
});
