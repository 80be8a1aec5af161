import { deployments, pods, priorityLevelConfigurations, services, type Resource } from '@wherry/api';
import { isNotFound, type KubeObject } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { pod, refusal, service } from '../testing/objects.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const inDefault = { namespace: 'default' };
const finalizer = 'example.com/load-balancer';

const template = { metadata: { name: '', labels: { a: 'b' } }, spec: { containers: [{ name: 'a', image: 'i' }] } };
const deployment = {
  metadata: { name: 'd', namespace: 'default' },
  spec: { selector: { matchLabels: { a: 'b' } }, template },
};
const level = {
  metadata: { name: 'l' },
  spec: { type: 'Limited', limited: { limitResponse: { type: 'Reject' } } },
};

test.each([
  ['Service', services, service('s'), ['labels', 'annotations', 'finalizers', 'ownerReferences']],
  ['Pod', pods, pod('p'), ['labels', 'annotations', 'finalizers']],
  ['Deployment', deployments, deployment, ['annotations', 'finalizers', 'ownerReferences']],
  ['PriorityLevelConfiguration', priorityLevelConfigurations, level, []],
] as const)(
  'a status update of a %s changes the same metadata as in upstream',
  async (_, resource, object, changed) => {
    const client = cluster.client.resource(resource as unknown as Resource<KubeObject>);
    const { metadata } = await client.create(object as unknown as KubeObject);
    const owner = { apiVersion: 'v1', kind: 'Node', name: 'n', uid: 'u' };
    const sent = { labels: { x: 'y' }, annotations: { x: 'y' }, finalizers: [finalizer], ownerReferences: [owner] };
    const at = metadata.namespace === undefined ? {} : inDefault;
    const options = { type: 'merge', subresource: 'status', ...at } as const;
    const after = await client.patch(metadata.name, { metadata: sent }, options);
    const fields = ['labels', 'annotations', 'finalizers', 'ownerReferences'] as const;
    expect(fields.filter((name) => JSON.stringify(after.metadata[name]) === JSON.stringify(sent[name]))).toEqual(
      changed,
    );
  },
);

test('a cloud controller can remove the finalizer of a deleted Service through its status', async () => {
  const client = cluster.client.resource(services);
  const held = service('held');
  await client.create({ ...held, metadata: { ...held.metadata, finalizers: [finalizer] } });
  await client.delete('held', inDefault);
  const patch = { metadata: { [`$deleteFromPrimitiveList/finalizers`]: [finalizer] } };
  await client.patch('held', patch, { type: 'strategic', subresource: 'status', ...inDefault });
  expect(isNotFound(await refusal(client.get('held', inDefault)))).toBe(true);
});
