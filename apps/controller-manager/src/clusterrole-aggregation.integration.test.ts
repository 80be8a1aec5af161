import { clusterRoles, type PolicyRule } from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { clusterRoleAggregationController } from './clusterrole-aggregation/controller.ts';
import { startTestCluster, type TestCluster } from './testing/cluster.ts';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
});
afterEach(() => cluster.close());

const rulesOf = async (name: string): Promise<PolicyRule[]> =>
  (await cluster.client.resource(clusterRoles).get(name)).rules ?? [];

test('the roles admin, edit and view aggregate the rules of default and added ClusterRoles', async () => {
  expect(await rulesOf('admin')).toEqual([]);
  await cluster.start([clusterRoleAggregationController(2)]);
  const mentions = (rules: readonly PolicyRule[], resource: string, verb: string) =>
    rules.some((rule) => rule.resources?.includes(resource) && rule.verbs.includes(verb));
  // The rules of view are aggregated into edit, and those of edit into admin.
  await eventually(async () => mentions(await rulesOf('admin'), 'pods/log', 'get'));
  const admin = await rulesOf('admin');
  expect(mentions(admin, 'roles', 'create')).toBe(true);
  expect(mentions(admin, 'pods/exec', 'create')).toBe(true);
  expect(mentions(await rulesOf('view'), 'secrets', 'get')).toBe(false);
  const widgets: PolicyRule = { verbs: ['get'], apiGroups: ['example.com'], resources: ['widgets'] };
  await cluster.client.resource(clusterRoles).create({
    metadata: { name: 'widget-view', labels: { 'rbac.authorization.k8s.io/aggregate-to-view': 'true' } },
    rules: [widgets],
  });
  await eventually(async () => mentions(await rulesOf('admin'), 'widgets', 'get'));
  await cluster.client.resource(clusterRoles).delete('widget-view');
  await eventually(async () => !mentions(await rulesOf('admin'), 'widgets', 'get'));
});
