import { leases } from '@wherry/api';
import { formatMicroTime } from '@wherry/client';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { findLostNodes } from './lost-nodes.ts';

const namespace = 'kube-node-lease';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster?.close());

test('a node is lost unless its kubelet renews its Lease, whatever its clock shows', async () => {
  const api = cluster.client.resource(leases);
  const create = (name: string, atMs: number) =>
    api.create({ metadata: { name, namespace }, spec: { renewTime: formatMicroTime(atMs) } });
  await create('dead', Date.now());
  const lease = await create('alive', 1_000);
  const restored = await api.list({ namespace });
  await api.update({ ...lease, spec: { renewTime: formatMicroTime(2_000) } });
  await create('new', 2_000);
  vi.spyOn(api, 'list').mockResolvedValueOnce(restored);
  expect(await findLostNodes(api, ['alive', 'dead', 'new', 'unknown'], 0)).toEqual(['dead', 'unknown']);
});
