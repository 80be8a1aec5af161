import { nodes, services } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { expect, onTestFinished, test } from 'vitest';
import { startTestApiserver } from '../../../../test/harness/control-plane/cluster-fixture.ts';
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
