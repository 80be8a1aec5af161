import {
  clusterRoleBindings,
  clusterRoles,
  configMaps,
  namespaces,
  pods,
  roleBindings,
  roles,
  services,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
  validatingWebhookConfigurations,
  type ParamRef,
  type PolicyRule,
} from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { configMap, pod, refusal, service } from '../../testing/objects.ts';

let cluster: TestApiserver;
const clients = new Map<string, RestClient>();
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(async () => {
  for (const client of clients.values()) client.close();
  await cluster.close();
});

const apiGroup = 'rbac.authorization.k8s.io';
const namespace = 'default';

/** Creates a client with a certificate for the user. */
async function as(user: string, ...groups: string[]): Promise<RestClient> {
  const key = [user, ...groups].join();
  const known = clients.get(key);
  if (known !== undefined) return known;
  const client = new RestClient(await cluster.configFor(user, groups));
  clients.set(key, client);
  return client;
}

async function grant(user: string, rules: PolicyRule[], name = user): Promise<void> {
  await cluster.client.resource(roles).create({ metadata: { name, namespace }, rules });
  await cluster.client.resource(roleBindings).create({
    metadata: { name, namespace },
    roleRef: { apiGroup, kind: 'Role', name },
    subjects: [{ apiGroup, kind: 'User', name: user }],
  });
}

async function grantEverywhere(user: string, rules: PolicyRule[], name = user): Promise<void> {
  await cluster.client.resource(clusterRoles).create({ metadata: { name }, rules });
  await cluster.client.resource(clusterRoleBindings).create({
    metadata: { name },
    roleRef: { apiGroup, kind: 'ClusterRole', name },
    subjects: [{ apiGroup, kind: 'User', name: user }],
  });
}

const rule = (verbs: string[], resources: string[], more: Partial<PolicyRule> = {}): PolicyRule => ({
  verbs,
  apiGroups: [''],
  resources,
  ...more,
});

test('a role applies as long as it is bound', async () => {
  const jane = await as('jane');
  const list = () => jane.resource(configMaps).list({ namespace });
  const words =
    'configmaps is forbidden: User "jane" cannot list resource "configmaps" in API group "" in the namespace "default"';
  expect((await refusal(list())).message).toBe(words);
  await grant('jane', [rule(['list'], ['configmaps'])]);
  expect((await list()).items).toBeDefined();
  expect((await refusal(jane.resource(configMaps).list({ namespace: 'kube-system' }))).code).toBe(403);
  await cluster.client.resource(roles).delete('jane', { namespace });
  expect((await refusal(list())).message).toBe(`${words}: RBAC: role.rbac.authorization.k8s.io "jane" not found`);
  await cluster.client.resource(roleBindings).delete('jane', { namespace });
  expect((await refusal(list())).message).toBe(words);
});

test('a rule with resource names allows only these objects, and lists that select one of them', async () => {
  const ned = await as('ned');
  await grant('ned', [rule(['get', 'list', 'delete'], ['configmaps'], { resourceNames: ['mine'] })]);
  await cluster.client.resource(configMaps).create(configMap('mine'));
  await cluster.client.resource(configMaps).create(configMap('other'));
  expect((await ned.resource(configMaps).get('mine', { namespace })).metadata.name).toBe('mine');
  expect((await refusal(ned.resource(configMaps).get('other', { namespace }))).code).toBe(403);
  expect((await refusal(ned.resource(configMaps).list({ namespace }))).code).toBe(403);
  const { items } = await ned.resource(configMaps).list({ namespace, fieldSelector: 'metadata.name=mine' });
  expect(items.map(({ metadata }) => metadata.name)).toEqual(['mine']);
  // The escaped comma belongs to the value of the first field, so this selector does not select by name.
  const trick = 'metadata.namespace=a\\,metadata.name=mine';
  expect((await refusal(ned.resource(configMaps).list({ namespace, fieldSelector: trick }))).code).toBe(403);
});

test('a permission for a resource does not include its subresources', async () => {
  const sue = await as('sue');
  await grant('sue', [rule(['get', 'create', 'update', 'patch'], ['pods'])]);
  await sue.resource(pods).create(pod('sues'));
  const log = { method: 'GET', path: '/api/v1/namespaces/default/pods/sues/log' } as const;
  expect((await refusal(sue.request(log))).message).toBe(
    'pods "sues" is forbidden: User "sue" cannot get resource "pods/log" in API group "" in the namespace "default"',
  );
  expect(
    (
      await refusal(
        sue.resource(pods).patch('sues', { status: {} }, { namespace, subresource: 'status', type: 'merge' }),
      )
    ).code,
  ).toBe(403);
});

test('nonResourceURLs match exact paths and prefixes', async () => {
  const mel = await as('mel');
  await grantEverywhere('mel', [{ verbs: ['get'], nonResourceURLs: ['/metrics', '/healthz/*'] }]);
  expect(typeof (await mel.request({ method: 'GET', path: '/metrics' }))).toBe('string');
  expect(await mel.request({ method: 'GET', path: '/healthz/ping' })).toBe('ok');
  const error = await refusal(mel.request({ method: 'GET', path: '/livez/ping' }));
  expect(error.message).toBe('forbidden: User "mel" cannot get path "/livez/ping"');
});

test('users can only grant permissions that they have', async () => {
  const eve = await as('eve', 'team');
  await grant('eve', [
    rule(['create', 'update', 'patch', 'get'], ['roles', 'rolebindings'], { apiGroups: [apiGroup] }),
    rule(['get', 'list'], ['configmaps']),
  ]);
  const make = (name: string, rules: PolicyRule[]) =>
    eve.resource(roles).create({ metadata: { name, namespace }, rules });
  await make('small', [rule(['get'], ['configmaps'])]);
  const words =
    'roles.rbac.authorization.k8s.io "big" is forbidden: user "eve" (groups=["team" "system:authenticated"]) is attempting to grant RBAC permissions not currently held:\n' +
    '{APIGroups:[""], Resources:["pods"], Verbs:["get" "delete"]}\n' +
    '{APIGroups:[""], Resources:["secrets"], ResourceNames:["x"], Verbs:["get"]}';
  const big = [rule(['get', 'delete'], ['pods']), rule(['get'], ['secrets'], { resourceNames: ['x'] })];
  const error = await refusal(make('big', big));
  expect(error.message).toBe(words);
  expect(error.code).toBe(403);
  // All verbs that write a role are checked for escalation.
  for (const type of ['json', 'merge'] as const) {
    const patch = type === 'json' ? [{ op: 'replace', path: '/rules', value: big }] : { rules: big };
    const refused = await refusal(eve.resource(roles).patch('small', patch, { namespace, type }));
    expect(refused.message).toContain('"small" is forbidden: user "eve"');
  }
  const applied = eve.request({
    method: 'PATCH',
    path: `/apis/${apiGroup}/v1/namespaces/default/roles/small?fieldManager=eve&force=true`,
    headers: { 'content-type': 'application/apply-patch+yaml' },
    body: { apiVersion: `${apiGroup}/v1`, kind: 'Role', metadata: { name: 'small' }, rules: big },
  });
  expect((await refusal(applied)).message).toContain('"small" is forbidden: user "eve"');
  const small = await eve.resource(roles).get('small', { namespace });
  expect((await refusal(eve.resource(roles).update({ ...small, rules: big }))).code).toBe(403);
  expect(small.rules).toEqual((await eve.resource(roles).get('small', { namespace })).rules);
});

test('the verbs escalate and bind allow granting other permissions', async () => {
  const max = await as('max');
  await grant('max', [
    rule(['create', 'escalate'], ['roles'], { apiGroups: [apiGroup] }),
    rule(['create'], ['rolebindings'], { apiGroups: [apiGroup] }),
    rule(['bind'], ['clusterroles'], { apiGroups: [apiGroup], resourceNames: ['view'] }),
  ]);
  await max.resource(roles).create({ metadata: { name: 'maxs', namespace }, rules: [rule(['*'], ['*'])] });
  const bind = (name: string) =>
    max.resource(roleBindings).create({
      metadata: { name: `to-${name}`, namespace },
      roleRef: { apiGroup, kind: 'ClusterRole', name },
      subjects: [{ apiGroup, kind: 'User', name: 'max' }],
    });
  await bind('view');
  expect((await refusal(bind('cluster-admin'))).message).toContain(
    'rolebindings.rbac.authorization.k8s.io "to-cluster-admin" is forbidden: user "max" (groups=["system:authenticated"]) is attempting to grant RBAC permissions not currently held:\n{APIGroups:["*"], Resources:["*"], Verbs:["*"]}',
  );
  expect((await refusal(bind('nothing'))).message).toBe('clusterroles.rbac.authorization.k8s.io "nothing" not found');
});

test('an update or apply that creates an object needs the verb create', async () => {
  const amy = await as('amy');
  await grant('amy', [rule(['update', 'patch'], ['services', 'configmaps'])]);
  const apply = (name: string) =>
    amy.request({
      method: 'PATCH',
      path: `/api/v1/namespaces/default/configmaps/${name}?fieldManager=amy`,
      headers: { 'content-type': 'application/apply-patch+yaml' },
      body: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { a: 'b' } },
    });
  const cannotCreate = (what: string) =>
    `${what} "new" is forbidden: User "amy" cannot create resource "${what}" in API group "" in the namespace "default"`;
  expect((await refusal(apply('new'))).message).toBe(cannotCreate('configmaps'));
  const put = amy.resource(services).update(service('new'));
  expect((await refusal(put)).message).toBe(cannotCreate('services'));
  await cluster.client.resource(configMaps).create(configMap('old'));
  expect(await apply('old')).toMatchObject({ data: { a: 'b' } });
});

test('invalid roles and bindings are reported as invalid, whatever the permissions of the user', async () => {
  const kim = await as('kim');
  const rights = rule(['create', 'update', 'patch'], ['roles', 'rolebindings'], { apiGroups: [apiGroup] });
  await grant('kim', [rights]);
  const post = (plural: string, kind: string, more: object) =>
    kim.request({
      method: 'POST',
      path: `/apis/${apiGroup}/v1/namespaces/default/${plural}`,
      body: { apiVersion: `${apiGroup}/v1`, kind, metadata: { name: 'odd' }, ...more },
    });
  for (const more of [{}, { roleRef: null }, { roleRef: {} }, { roleRef: { kind: 'Pod', name: 'x', apiGroup } }]) {
    expect([404, 422]).toContain((await refusal(post('rolebindings', 'RoleBinding', more))).code);
  }
  for (const rules of [[{}], [{ verbs: [] }], [{ resources: ['pods'] }]]) {
    expect((await refusal(post('roles', 'Role', { rules }))).code).toBe(422);
  }
  for (const rules of [[null], {}, ['x'], [{ verbs: 'get' }]]) {
    expect([400, 422]).toContain((await refusal(post('roles', 'Role', { rules }))).code);
  }
});

test('only users with all permissions can create aggregated roles', async () => {
  const pat = await as('pat');
  await grantEverywhere('pat', [rule(['create'], ['clusterroles'], { apiGroups: [apiGroup] })]);
  const gathering = {
    metadata: { name: 'all' },
    aggregationRule: { clusterRoleSelectors: [{ matchLabels: { a: 'b' } }] },
    rules: [],
  };
  expect((await refusal(pat.resource(clusterRoles).create(gathering))).message).toBe(
    'clusterroles.rbac.authorization.k8s.io "all" is forbidden: must have cluster-admin privileges to use an aggregationRule',
  );
});

test('impersonation needs a permission for the user, each group and each extra value', async () => {
  const ian = await as('ian');
  await grantEverywhere('ian', [
    { verbs: ['impersonate'], apiGroups: [''], resources: ['users', 'groups'], resourceNames: ['bo', 'a,b'] },
    { verbs: ['impersonate'], apiGroups: [''], resources: ['serviceaccounts'] },
    { verbs: ['impersonate'], apiGroups: ['authentication.k8s.io'], resources: ['userextras/scopes'] },
  ]);
  const whoAmI = async (headers: Record<string, string>) => {
    const path = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
    const review = await ian.request<{ status: { userInfo: unknown } }>({
      method: 'POST',
      path,
      headers,
      body: { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' },
    });
    return review.status.userInfo;
  };
  expect(
    await whoAmI({ 'impersonate-user': 'bo', 'impersonate-group': 'a,b', 'impersonate-extra-scopes': 'x' }),
  ).toEqual({
    username: 'bo',
    groups: ['a,b', 'system:authenticated'],
    extra: { scopes: ['x'] },
  });
  expect(await whoAmI({ 'impersonate-user': 'system:serviceaccount:ns:sa' })).toEqual({
    username: 'system:serviceaccount:ns:sa',
    groups: ['system:serviceaccounts', 'system:serviceaccounts:ns', 'system:authenticated'],
  });
  const refused = async (headers: Record<string, string>) => (await refusal(whoAmI(headers))).message;
  const cannot = 'is forbidden: User "ian" cannot impersonate resource';
  expect(await refused({ 'impersonate-user': 'al' })).toBe(
    `users "al" ${cannot} "users" in API group "" at the cluster scope`,
  );
  expect(await refused({ 'impersonate-user': 'bo', 'impersonate-group': 'system:masters' })).toBe(
    `groups "system:masters" ${cannot} "groups" in API group "" at the cluster scope`,
  );
  expect(await refused({ 'impersonate-user': 'bo', 'impersonate-uid': '7' })).toBe(
    `uids.authentication.k8s.io "7" ${cannot} "uids" in API group "authentication.k8s.io" at the cluster scope`,
  );
  expect(await refused({ 'impersonate-user': 'bo', 'impersonate-extra-other': 'y' })).toBe(
    `userextras.authentication.k8s.io "y" ${cannot} "userextras/other" in API group "authentication.k8s.io" at the cluster scope`,
  );
  const { code, message } = await refusal(whoAmI({ 'impersonate-group': 'a,b' }));
  expect([code, message]).toEqual([400, expect.stringContaining('without impersonating a user')]);
});

test('the author of a policy or binding must be allowed to read its parameters', async () => {
  const author = await as('author');
  const verbs = ['create', 'update'];
  const policyRule = { verbs, apiGroups: ['admissionregistration.k8s.io'], resources: ['*'] };
  await grantEverywhere('author', [policyRule]);
  const policies = author.resource(validatingAdmissionPolicies);
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }];
  const spec = { matchConstraints: { resourceRules }, validations: [{ expression: 'true' }] };
  const paramKind = { apiVersion: 'v1', kind: 'Secret' };
  await policies.create({ metadata: { name: 'without' }, spec });
  const withParams = { metadata: { name: 'with' }, spec: { ...spec, paramKind } };
  expect((await refusal(policies.create(withParams))).message).toBe(
    'ValidatingAdmissionPolicy.admissionregistration.k8s.io "with" is invalid: spec.paramKind: Forbidden: user "author" must have "get" permission on all objects of the referenced paramKind (kind=Secret, apiVersion=v1)',
  );
  await cluster.client.resource(validatingAdmissionPolicies).create(withParams);
  const bindings = author.resource(validatingAdmissionPolicyBindings);
  const binding = (name: string, paramRef: ParamRef) => ({
    metadata: { name },
    spec: { policyName: 'with', validationActions: ['Deny'], paramRef },
  });
  const named = binding('named', { name: 'open', namespace, parameterNotFoundAction: 'Allow' });
  const all = binding('all', { selector: {}, parameterNotFoundAction: 'Allow' });
  expect((await refusal(bindings.create(named))).message).toContain('does not have "get" permission on the object');
  await grant('author', [rule(['get'], ['secrets'], { resourceNames: ['open'] })]);
  await bindings.create(named);
  expect((await refusal(bindings.create(all))).message).toContain('does not have "list" permission on the object');
});

test('only admission policies are checked for parameters, not webhooks', async () => {
  const installer = await as('installer');
  const verbs = ['create', 'patch'];
  const resources = ['validatingwebhookconfigurations'];
  await grantEverywhere('installer', [{ verbs, apiGroups: ['admissionregistration.k8s.io'], resources }]);
  const configurations = installer.resource(validatingWebhookConfigurations);
  await configurations.create({ metadata: { name: 'hooks' } });
  const patch = { metadata: { labels: { a: 'b' } } };
  expect((await configurations.patch('hooks', patch, { type: 'merge' })).metadata.labels).toEqual({ a: 'b' });
});

test('full permissions in one namespace give no access to other namespaces', async () => {
  const chief = await as('chief');
  await grant('chief', [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }]);
  await cluster.client.resource(namespaces).create({ metadata: { name: 'foreign' }, spec: {} });
  expect((await chief.resource(namespaces).get(namespace)).metadata.name).toBe(namespace);
  const within = `/api/v1/namespaces/${namespace}/namespaces`;
  const body = { metadata: { name: 'new' }, spec: {} };
  const attempts = [
    { method: 'GET', path: within },
    { method: 'GET', path: `${within}/foreign` },
    { method: 'DELETE', path: `${within}/foreign` },
    { method: 'POST', path: within, body },
  ] as const;
  for (const attempt of attempts) expect((await refusal(chief.request(attempt))).code).toBe(404);
  expect((await cluster.client.resource(namespaces).get('foreign')).metadata.deletionTimestamp).toBeUndefined();
});
