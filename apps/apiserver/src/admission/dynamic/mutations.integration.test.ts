import {
  configMaps,
  customResourceDefinitions,
  deployments,
  mutatingAdmissionPolicies,
  mutatingAdmissionPolicyBindings,
  mutatingWebhookConfigurations,
  pods,
  type MutatingAdmissionPolicy,
  type MutatingAdmissionPolicyBinding,
} from '@wherry/api';
import { customResource } from '@wherry/client';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { configMap, deployment, pod, refusal } from '../../testing/objects.ts';
import { patching, WebhookServer } from '../../testing/webhook-server.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());
afterEach(async () => {
  for (const each of ['mutatingadmissionpolicybindings', 'mutatingadmissionpolicies', 'mutatingwebhookconfigurations'])
    await cluster.client.request({ method: 'DELETE', path: `/apis/admissionregistration.k8s.io/v1/${each}` });
});

type Spec = Partial<MutatingAdmissionPolicy['spec']>;
type BindingSpec = Partial<MutatingAdmissionPolicyBinding['spec']>;

const maps = () => cluster.client.resource(configMaps);
const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['configmaps'] };
const on = (apiGroup: string, ...resources: string[]) => ({
  matchConstraints: { resourceRules: [{ ...rule, apiGroups: [apiGroup], resources }] },
});
const apply = (expression: string) => ({ patchType: 'ApplyConfiguration', applyConfiguration: { expression } });
const patch = (expression: string) => ({ patchType: 'JSONPatch', jsonPatch: { expression } });

function policy(name: string, spec: Spec): Promise<MutatingAdmissionPolicy> {
  const common = { matchConstraints: { resourceRules: [rule] }, reinvocationPolicy: 'Never' };
  return cluster.client
    .resource(mutatingAdmissionPolicies)
    .create({ metadata: { name }, spec: { ...common, ...spec } });
}

function bind(policyName: string, spec: BindingSpec = {}) {
  return cluster.client
    .resource(mutatingAdmissionPolicyBindings)
    .create({ metadata: { name: `${policyName}-binding` }, spec: { policyName, ...spec } });
}

test('a policy changes objects as soon as it is bound, and defaults apply to the result', async () => {
  const sidecar = `Object{
    metadata: Object.metadata{labels: {"sidecar": variables.name}},
    spec: Object.spec{
      template: Object.spec.template{
        spec: Object.spec.template.spec{
          containers: [
            Object.spec.template.spec.containers{
              name: variables.name,
              image: "proxy",
              ports: [Object.spec.template.spec.containers.ports{containerPort: 80}]
            },
            Object.spec.template.spec.containers{name: "app", imagePullPolicy: "Never"}
          ]
        }
      }
    }
  }`;
  const more = `[
    JSONPatch{op: "test", path: "/spec/template/spec/containers/0/name", value: "proxy"},
    JSONPatch{op: "replace", path: "/spec/replicas", value: object.spec.replicas + 1},
    JSONPatch{op: "add", path: "/metadata/labels/" + jsonpatch.escapeKey("example.com/x"), value: "y"}
  ]`;
  const variables = [{ name: 'name', expression: '"pro" + "xy"' }];
  await policy('sidecar', { ...on('apps', 'deployments'), variables, mutations: [apply(sidecar), patch(more)] });
  const create = (name: string) => cluster.client.resource(deployments).create(deployment(name, 2));
  expect((await create('unbound')).metadata.labels).toBeUndefined();
  await bind('sidecar');
  const { metadata, spec } = await create('bound');
  expect(metadata.labels).toEqual({ sidecar: 'proxy', 'example.com/x': 'y' });
  expect(spec.replicas).toBe(3);
  expect(spec.template.spec?.containers).toMatchObject([
    { name: 'proxy', ports: [{ containerPort: 80, protocol: 'TCP' }], terminationMessagePolicy: 'File' },
    { name: 'app', image: 'web', imagePullPolicy: 'Never' },
  ]);
});

test('a policy applies once for each parameter object, if its conditions are true', async () => {
  const paramKind = { apiVersion: 'v1', kind: 'ConfigMap' };
  const matchConditions = [{ name: 'no-parameter', expression: '!has(object.metadata.labels)' }];
  await maps().create(configMap('one', { a: '1' }, { param: 'yes' }));
  await maps().create(configMap('two', { b: '2' }, { param: 'yes' }));
  await policy('params', { paramKind, matchConditions, mutations: [apply('Object{data: params.data}')] });
  await bind('params', {
    paramRef: { selector: { matchLabels: { param: 'yes' } }, parameterNotFoundAction: 'Deny' },
    matchResources: { resourceRules: [{ ...rule, operations: ['CREATE'] }] },
  });
  const made = await maps().create(configMap('given', { own: '0' }));
  expect(made.data).toEqual({ own: '0', a: '1', b: '2' });
  expect((await maps().update({ ...made, data: { own: '1' } })).data).toEqual({ own: '1' });
  expect((await maps().create(configMap('labelled', {}, { other: 'x' }))).data).toBeUndefined();
});

test('policies see earlier changes, and with reinvocation also later ones', async () => {
  const count = (name: string) =>
    apply(`Object{data: {?"n": optional.of(string(int(object.data["n"]) + 1)), "${name}": object.data["n"]}}`);
  for (const [name, reinvocationPolicy] of [
    ['first', 'IfNeeded'],
    ['second', 'IfNeeded'],
    ['third', 'Never'],
  ] as const) {
    await policy(name, { reinvocationPolicy, mutations: [count(name)] });
    await bind(name);
  }
  const { data } = await maps().create(configMap('counted', { n: '0' }));
  expect(data).toEqual({ n: '5', first: '3', second: '4', third: '2' });
});

test('policies run before webhooks, and again after a webhook changes the object', async () => {
  const server = new WebhookServer(cluster.serving);
  await server.listen();
  const seen: unknown[] = [];
  const url = server.on('/late', ({ object }) => {
    seen.push(object['data']);
    return patching({ op: 'add', path: '/data/late', value: '1' });
  });
  const webhook = {
    name: 'late.example.com',
    clientConfig: { url, caBundle: Buffer.from(cluster.config.ca ?? '').toString('base64') },
    rules: [rule],
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  await cluster.client
    .resource(mutatingWebhookConfigurations)
    .create({ metadata: { name: 'late' }, webhooks: [webhook] });
  const expression = 'Object{data: {"seen": string(has(object.data) ? size(object.data) : 0)}}';
  await policy('early', { reinvocationPolicy: 'IfNeeded', mutations: [apply(expression)] });
  await bind('early');
  const { data } = await maps().create(configMap('both'));
  expect(seen).toEqual([{ seen: '0' }]);
  expect(data).toEqual({ late: '1', seen: '2' });
  server.close();
});

test('a failed mutation denies the request, unless the failure policy is Ignore', async () => {
  const target = on('apps', 'deployments');
  const create = (name: string) => cluster.client.resource(deployments).create(deployment(name));
  const cases = [
    [
      apply('Object{spec: Object.spec{selector: Object.spec.selector{matchLabels: {"a": "b"}}}}'),
      'error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: .spec.selector',
    ],
    [
      apply('Object{spec: Object.spec{size: 1}}'),
      'error applying patch: failed to convert patch object to typed object: .spec.size: field not declared in schema',
    ],
    [
      apply('Object{spec: Object.spec{replicas: object.spec.none}}'),
      "expression 'Object{spec: Object.spec{replicas: object.spec.none}}' resulted in error: no such key: none",
    ],
    [
      patch('[JSONPatch{op: "remove", path: "/spec/none"}]'),
      "JSON Patch: error in remove for path: '/spec/none': Unable to remove nonexistent key: none: missing value",
    ],
    [patch('[JSONPatch{op: "add", path: "/spec/size", value: 1}]'), 'strict decoding error: unknown field "spec.size"'],
  ] as const;
  for (const [index, [mutation, why]] of cases.entries()) {
    const name = `broken-${index}`;
    const made = await policy(name, { ...target, mutations: [mutation] });
    await bind(name);
    const message = `policy '${name}' with binding '${name}-binding' denied request: ${why}`;
    const { status } = await refusal(create(name));
    expect(status).toMatchObject({ code: 403, reason: 'Invalid', message, details: { name, causes: [{ message }] } });
    await cluster.client
      .resource(mutatingAdmissionPolicies)
      .update({ ...made, spec: { ...made.spec, failurePolicy: 'Ignore' } });
    expect((await create(name)).spec.replicas).toBe(1);
  }
});

test('a patch with a failed test operation changes nothing', async () => {
  const expression = `[
    JSONPatch{op: "add", path: "/data/b", value: "2"},
    JSONPatch{op: "test", path: "/data/a", value: "1"}
  ]`;
  await policy('tested', { mutations: [patch(expression)] });
  await bind('tested');
  expect((await maps().create(configMap('fits', { a: '1' }))).data).toEqual({ a: '1', b: '2' });
  expect((await maps().create(configMap('fits-not', { a: '2' }))).data).toEqual({ a: '2' });
});

test('policies can change subresources', async () => {
  const condition = 'Object.status.conditions{type: "Ready", message: "seen"}';
  const mutations = [apply(`Object{status: Object.status{conditions: [${condition}]}}`)];
  await policy('status', { ...on('', 'pods/status'), mutations });
  await bind('status');
  const scaled = patch('[JSONPatch{op: "replace", path: "/spec/replicas", value: 4}]');
  await policy('scale', { ...on('apps', 'deployments/scale'), mutations: [scaled] });
  await bind('scale');
  const made = await cluster.client.resource(pods).create(pod('observed'));
  const status = { ...made.status, conditions: [{ type: 'Ready', status: 'True' }] };
  const after = await cluster.client.resource(pods).updateStatus({ ...made, status });
  expect(after.status?.conditions).toMatchObject([{ type: 'Ready', status: 'True', message: 'seen' }]);
  const client = cluster.client.resource(deployments);
  await client.create(deployment('scaled'));
  await client.patch(
    'scaled',
    { spec: { replicas: 2 } },
    {
      type: 'merge',
      namespace: 'default',
      subresource: 'scale',
    },
  );
  expect((await client.get('scaled', { namespace: 'default' })).spec.replicas).toBe(4);
});

test('changed custom resources are pruned and defaulted', async () => {
  const group = 'mutations.example.com';
  const names = { plural: 'gadgets', kind: 'Gadget', singular: 'gadget' };
  const parts = { type: 'array', items: { type: 'object', properties: { n: { type: 'integer', default: 7 } } } };
  const spec = { type: 'object', properties: { size: { type: 'integer' }, parts } };
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  await cluster.client.resource(customResourceDefinitions).create({
    metadata: { name: `gadgets.${group}` },
    spec: { group, scope: 'Namespaced', names, versions: [{ name: 'v1', served: true, storage: true, schema }] },
  });
  const gadgets = cluster.client.resource(customResource({ group, version: 'v1', ...names, namespaced: true }));
  await eventually(() => gadgets.list());
  const value = 'Object.spec{size: object.spec.size * 2, parts: [Object.spec.parts{}], more: 1}';
  const mutations = [patch(`[JSONPatch{op: "replace", path: "/spec", value: ${value}}]`)];
  await policy('gadgets', { ...on(group, '*'), mutations });
  await bind('gadgets');
  const made = await gadgets.create({ metadata: { name: 'g', namespace: 'default' }, spec: { size: 2 } } as never);
  expect(made).toMatchObject({ spec: { size: 4, parts: [{ n: 7 }] } });
  expect(made).not.toHaveProperty('spec.more');
});

test('policies with invalid mutations are rejected', async () => {
  const refused = await refusal(
    policy('broken', { mutations: [apply('Object{spec: '), apply('"teapot"'), patch('[1]')] }),
  );
  expect(refused.status.details?.causes).toMatchObject([
    { field: 'spec.mutations[0].applyConfiguration.expression' },
    { message: expect.stringContaining('must evaluate to Object but got string') as string },
    { field: 'spec.mutations[2].jsonPatch.expression' },
  ]);
  const matchConstraints = { resourceRules: [{ ...rule, operations: ['CREATE', 'DELETE'] }] };
  const { message } = await refusal(policy('deletions', { matchConstraints, mutations: [apply('Object{}')] }));
  expect(message).toContain('spec.matchConstraints.resourceRules.operations: Unsupported value: "DELETE"');
});
