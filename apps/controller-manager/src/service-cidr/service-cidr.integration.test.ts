import { serviceCidrs, services, readyCondition } from '@wherry/api';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';
import { serviceCidrController } from './controller.ts';
import { reconcileServiceCidr } from './reconcile.ts';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
  await cluster.start([serviceCidrController()]);
});
afterEach(async () => {
  vi.useRealTimers();
  await cluster.close();
});

const finalizers = ['networking.k8s.io/service-cidr-finalizer'];
const create = (name: string, cidr: string) =>
  cluster.client.resource(serviceCidrs).create({ metadata: { name }, spec: { cidrs: [cidr] } });
const createService = (name: string, clusterIP: string) =>
  cluster.client
    .resource(services)
    .create({ metadata: { name, namespace: 'default' }, spec: { clusterIP, ports: [{ port: 80 }] } });
const names = async () => (await listItems(cluster, serviceCidrs)).map(({ metadata }) => metadata.name);
const withReady = (name: string, status: string) =>
  eventually(async () => {
    const found = await cluster.client.resource(serviceCidrs).get(name);
    return readyCondition(found)?.status === status && found;
  });

test.each([
  ['its last Service is deleted', () => cluster.client.resource(services).delete('web', { namespace: 'default' })],
  ['another one contains its addresses', () => create('wider', '10.201.0.0/16')],
])('a ServiceCIDR becomes ready, and after its deletion stays until %s', async (_, release) => {
  await create('more', '10.201.0.0/24');
  expect((await withReady('more', 'True')).metadata.finalizers).toEqual(finalizers);
  await createService('web', '10.201.0.5');
  await cluster.client.resource(serviceCidrs).delete('more');
  expect((await withReady('more', 'False')).status?.conditions).toMatchObject([{ reason: 'Terminating' }]);
  await expect(createService('late', '10.201.0.6')).rejects.toThrow('not in the valid range');

  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 11_000, shouldAdvanceTime: true });
  await release();
  await eventually(async () => !(await names()).includes('more'));
});

test('an unused ServiceCIDR stays for ten seconds after its deletion', () => {
  const metadata = { name: 'more', finalizers, deletionTimestamp: '1970-01-01T00:00:00Z' };
  const view = { serviceCidr: { metadata, spec: { cidrs: ['10.201.0.0/24'] } }, all: [], addresses: [] };
  expect(reconcileServiceCidr(view, 4_000)).toEqual({ requeueAfterMs: 6_000 });
});

test('cluster IPs can be allocated when there are very small and very large ServiceCIDRs', async () => {
  for (const [name, cidr] of Object.entries({ tiny: '10.202.0.1/32', huge: '16.0.0.0/4' })) {
    await create(name, cidr);
    await withReady(name, 'True');
  }
  expect((await createService('any', '')).spec.clusterIP).toMatch(/^10\./);
  expect((await createService('far', '17.0.0.1')).spec.clusterIP).toBe('17.0.0.1');
});
