import { readdirSync, readFileSync } from 'node:fs';
import { apiVersionOf, deployments, persistentVolumeClaims, pods, resources, type Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { startCluster } from './index.ts';

const deploy = new URL('../../../deploy/', import.meta.url);

function manifests(): KubeObject[] {
  const files = [...readdirSync(new URL('addons', deploy)).map((name) => `addons/${name}`), 'demo/demo.yaml'];
  return files.flatMap((file) =>
    parseAllDocuments(readFileSync(new URL(file, deploy), 'utf8')).map((document) => document.toJS() as KubeObject),
  );
}

function pathOf(resource: Resource, namespace = 'default'): string {
  const root = `${resource.group === '' ? '/api' : '/apis'}/${apiVersionOf(resource)}`;
  return `${root}${resource.namespaced ? `/namespaces/${namespace}` : ''}/${resource.plural}`;
}

test('the add-ons, the demo and the objects that controllers create for them give no warnings', async () => {
  await using cluster = await startCluster();
  const warned: string[] = [];
  async function write(method: 'POST' | 'PATCH', resource: Resource, { metadata }: KubeObject, body: object) {
    const path = pathOf(resource, metadata.namespace) + (method === 'POST' ? '' : `/${metadata.name}`);
    const contentType = method === 'POST' ? 'application/json' : 'application/merge-patch+json';
    const { headers } = await cluster.client.raw({ method, path, body, contentType });
    if (headers.warning !== undefined && headers.warning !== `299 - ${JSON.stringify(resource.deprecation)}`)
      warned.push(`${resource.kind} ${metadata.name}: ${headers.warning}`);
  }
  // The apiserver would connect to the Service of an APIService. Gateway API has no built-in kinds.
  for (const object of manifests().filter(({ kind }) => !/^(APIService|Gateway(Class)?)$/.test(kind ?? '')))
    await write('POST', resources.find(({ kind }) => kind === object.kind)!, object, object);
  const metadata = { name: 'data', namespace: 'default' };
  await cluster.client
    .resource(persistentVolumeClaims)
    .create({ metadata, spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } });
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
  await cluster.client.resource(pods).create({ metadata, spec: { containers: [{ name: 'c', image: 'i' }], volumes } });
  await cluster.waitFor(pods, metadata, (pod) => pod?.status?.phase === 'Running');
  for (const {
    metadata: { name, namespace },
  } of (await cluster.client.resource(deployments).list()).items)
    await cluster.waitFor(deployments, { name, namespace }, (found) => (found?.status?.replicas ?? 0) > 0);

  const checked = new Set<string>();
  const writable = resources.filter(({ stored, verbs }) => stored !== false && verbs?.includes('patch') !== false);
  for (const resource of writable.filter(({ group, kind }) => !group.startsWith('rbac') && kind !== 'Event')) {
    for (const object of (await cluster.client.resource(resource).list()).items) {
      await write('PATCH', resource, object, {});
      checked.add(resource.kind);
    }
  }
  expect(warned).toEqual([]);
  const expected = [
    'ClusterTrustBundle',
    'Endpoints',
    'EndpointSlice',
    'Node',
    'PersistentVolume',
    'Pod',
    'ReplicaSet',
    'ServiceCIDR',
  ];
  expect([...checked]).toEqual(expect.arrayContaining(expected));
});
