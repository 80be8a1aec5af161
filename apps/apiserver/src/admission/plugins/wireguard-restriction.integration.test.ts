import { clusterRoleBindings, clusterRoles, nodes } from '@wherry/api';
import { wireguard } from '@wherry/api/wireguard';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';

const merge = { type: 'merge' } as const;
const group = 'system:bootstrappers:kubeadm:default-node-token';
const withKey = (key: string) => ({ annotations: { [wireguard.keyAnnotation]: key } });
const asMember = { labels: { [wireguard.memberLabel]: 'true' } };
let cluster: TestApiserver;

beforeAll(async () => {
  cluster = await startTestApiserver();
  const { client } = cluster;
  const [metadata, apiGroup] = [{ name: wireguard.joinRole }, 'rbac.authorization.k8s.io'];
  await client
    .resource(clusterRoles)
    .create({ metadata, rules: [{ apiGroups: [''], resources: ['nodes'], verbs: ['patch'] }] });
  await client.resource(clusterRoleBindings).create({
    metadata,
    roleRef: { apiGroup, kind: 'ClusterRole', ...metadata },
    subjects: [{ apiGroup, kind: 'Group', name: group }],
  });
  await client
    .resource(nodes)
    .create({ metadata: { name: 'first', ...withKey('of-first') }, spec: { podCIDR: '10.244.1.0/24' } });
});
afterAll(() => cluster.close());

test('a bootstrap token can make a node a member, and change nothing else', async () => {
  await using client = new RestClient(await cluster.configFor('system:bootstrap:abcdef', [group]));
  const patch = (change: object) => client.resource(nodes).patch('first', change, merge);
  await eventually(() => patch({ metadata: asMember }));
  for (const change of [
    { metadata: { labels: { 'node-role.kubernetes.io/control-plane': '' } } },
    { metadata: { labels: { [wireguard.memberLabel]: null } } },
    { metadata: withKey('another') },
    { spec: { unschedulable: true } },
  ])
    await expect(patch(change)).rejects.toThrow('a bootstrap token can only set the label');
});

test('a kubelet can take neither the range nor the key of another node, nor make its node a member', async () => {
  await using client = new RestClient(await cluster.configFor('system:node:second', ['system:nodes']));
  const resource = client.resource(nodes);
  const [metadata, spec] = [{ name: 'second' }, { podCIDR: '10.244.1.128/25' }];
  await expect(resource.create({ metadata, spec })).rejects.toThrow('the podCIDR overlaps that of node "first"');
  await resource.create({ metadata: { ...metadata, ...withKey('of-second') }, spec: {} });
  await expect(resource.patch('second', { spec }, merge)).rejects.toThrow('the podCIDR overlaps');
  for (const options of [merge, { ...merge, subresource: 'status' }]) {
    await expect(resource.patch('second', { metadata: withKey('of-first') }, options)).rejects.toThrow(
      'belongs to node "first"',
    );
    await expect(resource.patch('second', { metadata: asMember }, options)).rejects.toThrow(
      'not allowed to modify labels',
    );
  }
});
