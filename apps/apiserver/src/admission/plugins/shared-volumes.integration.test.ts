import {
  namespaces,
  persistentVolumes,
  pods,
  services,
  sharedVolumes,
  storageClasses,
  volumeAnnotations,
  type Service,
  type Volume,
} from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { pod } from '../../testing/objects.ts';

const labels = { 'pod-security.kubernetes.io/enforce': 'baseline' };
const nfs = { server: 'any-name', path: '/' };
const { provisioner } = sharedVolumes;
let cluster: TestApiserver;
beforeEach(async () => {
  cluster = await startTestApiserver({ disableAdmissionPlugins: ['ServiceAccount'] });
  await cluster.client.resource(namespaces).create({ metadata: { name: 'tenant', labels } });
});
afterEach(() => cluster.close());

const createClass = () => cluster.client.resource(storageClasses).create({ metadata: { name: 'shared' }, provisioner });
const createPod = (namespace: string, source: Partial<Volume>) =>
  cluster.client
    .resource(pods)
    .create({ ...pod('web', { volumes: [{ name: 'v', ...source }] }), metadata: { name: 'web', namespace } });

test('with a class of shared volumes, a tenant may use claims, but no inline NFS volumes', async () => {
  await createClass();
  await expect(createPod('tenant', { nfs })).rejects.toThrow(/inline NFS volume is not allowed.*PersistentVolumeClaim/);
  await expect(createPod('tenant', { csi: { driver: 'nfs.csi.k8s.io' } })).rejects.toThrow('inline NFS volume');
  await createPod('tenant', { persistentVolumeClaim: { claimName: 'data' } });
  await createPod('default', { nfs });
});

test('a shared volume is protected without its class', async () => {
  await cluster.client.resource(persistentVolumes).create({
    metadata: { name: 'v', annotations: { [volumeAnnotations.provisionedBy]: provisioner } },
    spec: { nfs, capacity: { storage: '1Gi' }, accessModes: ['ReadWriteMany'] },
  });
  await expect(createPod('tenant', { nfs })).rejects.toThrow('inline NFS volume');
});

test('the first class is refused until the earlier pods of tenants with inline NFS volumes are gone', async () => {
  await createPod('tenant', { nfs });
  await createPod('default', { nfs });
  await expect(createClass()).rejects.toThrow('pods with an inline NFS volume (tenant/web) could reach');
  await cluster.client.resource(pods).delete('web', { namespace: 'tenant' });
  await createClass();
});

test('a new label of a namespace causes a warning about its pods, which can still be updated', async () => {
  await createClass();
  await createPod('default', { nfs });
  const body = { metadata: { name: 'default', labels } };
  const { headers } = await cluster.client.stream({ method: 'PUT', path: '/api/v1/namespaces/default', body });
  expect(headers['warning']).toContain('(default/web)');
  await cluster.client
    .resource(pods)
    .patch('web', { metadata: { labels: { a: 'b' } } }, { namespace: 'default', type: 'merge' });
});

test('a Service of a tenant cannot take the place of the server', async () => {
  await createClass();
  const client = cluster.client.resource(services);
  await client.create({ metadata: { name: 's', namespace: 'tenant' }, spec: { ports: [{ port: 2049 }] } });
  const change = (spec: Service['spec']) => client.patch('s', { spec }, { namespace: 'tenant', type: 'merge' });
  await expect(change({ externalIPs: ['192.0.2.1'] })).rejects.toThrow('use another port');
  await expect(change({ type: 'LoadBalancer' })).rejects.toThrow('use another port');
  await change({ type: 'LoadBalancer', ports: [{ port: 2050 }] });
});
