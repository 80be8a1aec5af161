import {
  configMaps,
  customResourceDefinitions,
  deployments,
  namespaces,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
  type ValidatingAdmissionPolicy,
  type ValidatingAdmissionPolicyBinding,
} from '@wherry/api';
import { customResource } from '@wherry/client';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { AuditLog } from '../../testing/audit-log.ts';
import { configMap, deployment, refusal } from '../../testing/objects.ts';
import { RawClient } from '../../testing/raw-client.ts';

let audit: AuditLog;
let cluster: TestApiserver;
beforeAll(async () => {
  audit = await AuditLog.open({ rules: [{ level: 'Metadata', verbs: ['create'] }] });
  cluster = await startTestApiserver({ auditor: audit.auditor });
  await cluster.client.resource(namespaces).create({ metadata: { name: 'prod', labels: { env: 'prod' } }, spec: {} });
});
afterAll(async () => {
  await cluster.close();
  await audit[Symbol.asyncDispose]();
});
afterEach(async () => {
  for (const each of ['validatingadmissionpolicybindings', 'validatingadmissionpolicies'])
    await cluster.client.request({ method: 'DELETE', path: `/apis/admissionregistration.k8s.io/v1/${each}` });
});

const maps = () => cluster.client.resource(configMaps);
type Spec = Partial<ValidatingAdmissionPolicy['spec']>;
type BindingSpec = Partial<ValidatingAdmissionPolicyBinding['spec']>;

const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['configmaps'] };

function policy(name: string, spec: Spec): Promise<ValidatingAdmissionPolicy> {
  const matchConstraints = { resourceRules: [rule] };
  return cluster.client
    .resource(validatingAdmissionPolicies)
    .create({ metadata: { name }, spec: { matchConstraints, ...spec } });
}

function bind(policyName: string, spec: BindingSpec = {}, name = `${policyName}-binding`) {
  return cluster.client
    .resource(validatingAdmissionPolicyBindings)
    .create({ metadata: { name }, spec: { policyName, validationActions: ['Deny'], ...spec } });
}

test('a policy denies requests with its own message as soon as it is bound', async () => {
  const matchConstraints = { resourceRules: [{ ...rule, apiGroups: ['apps'], resources: ['deployments'] }] };
  await policy('replicas', {
    matchConstraints,
    variables: [
      { name: 'wanted', expression: 'object.spec.replicas' },
      { name: 'odd', expression: 'variables.wanted % 2 == 1' },
    ],
    validations: [
      { expression: 'variables.wanted < 9' },
      {
        expression: '!variables.odd',
        messageExpression: "'wants an even number, got ' + string(variables.wanted)",
        reason: 'Forbidden',
      },
    ],
  });
  const create = (name: string, replicas: number) =>
    cluster.client.resource(deployments).create(deployment(name, replicas));
  await create('unbound', 3);
  await bind('replicas');
  await create('even', 2);
  const { status } = await refusal(create('odd', 3));
  const why =
    "ValidatingAdmissionPolicy 'replicas' with binding 'replicas-binding' denied request: wants an even number, got 3";
  expect(status).toMatchObject({
    code: 403,
    reason: 'Forbidden',
    message: `deployments.apps "odd" is forbidden: ${why}`,
    details: { name: 'odd', group: 'apps', kind: 'deployments', causes: [{ message: why }] },
  });
  const many = await refusal(create('many', 10));
  expect([many.code, many.reason]).toEqual([422, 'Invalid']);
  expect(many.message).toContain('denied request: failed expression: variables.wanted < 9');
});

test('bindings select parameters by name or label, and parameterNotFoundAction applies if none exist', async () => {
  const paramKind = { apiVersion: 'v1', kind: 'ConfigMap' };
  const matchConditions = [{ name: 'no-limits', expression: "!('limit' in object.data)" }];
  const expression = 'size(object.data) <= int(params.data.limit)';
  await policy('size', { paramKind, matchConditions, validations: [{ expression }] });
  await maps().create(configMap('one', { limit: '1' }, { limits: 'yes' }));
  await maps().create(configMap('two', { limit: '2' }, { limits: 'yes' }));
  const create = (name: string, data: Record<string, string>) => maps().create(configMap(name, data));
  const [pair, triple] = [
    { a: '', b: '' },
    { a: '', b: '', c: '' },
  ];
  await bind('size', { paramRef: { name: 'two', parameterNotFoundAction: 'Deny' } });
  await create('pair', pair);
  expect((await refusal(create('triple', triple))).code).toBe(422);
  await bind(
    'size',
    { paramRef: { selector: { matchLabels: { limits: 'yes' } }, parameterNotFoundAction: 'Deny' } },
    'all',
  );
  expect((await refusal(create('second-pair', pair))).message).toContain("with binding 'all' denied request");
  await maps().delete('two', { namespace: 'default' });
  expect((await refusal(create('alone', { a: '' }))).message).toContain(
    'failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction',
  );
});

test('a binding can limit a policy to some objects, and can warn instead of denying', async () => {
  await policy('labelled', { validations: [{ expression: 'has(object.metadata.labels)', message: 'label it' }] });
  const matchResources = { namespaceSelector: { matchLabels: { env: 'prod' } } };
  await bind('labelled', { matchResources, validationActions: ['Warn', 'Audit'] });
  const raw = new RawClient(cluster.config);
  const warningOf = async (namespace: string) => {
    const body = JSON.stringify({ metadata: { name: 'plain' } });
    const headers = { 'content-type': 'application/json' };
    const answer = await raw.send('POST', `/api/v1/namespaces/${namespace}/configmaps`, { body, headers });
    return [answer.status, answer.headers['warning']];
  };
  expect(await warningOf('default')).toEqual([201, undefined]);
  const warning = `299 - "Validation failed for ValidatingAdmissionPolicy 'labelled' with binding 'labelled-binding': label it"`;
  expect(await warningOf('prod')).toEqual([201, warning]);
  raw.close();
});

test('expressions can use the namespace, the request and the permissions of the user', async () => {
  await policy('seen', {
    validations: [
      { expression: "namespaceObject.metadata.labels['env'] == 'prod'", message: 'namespace' },
      { expression: "request.operation == 'CREATE' && request.userInfo.username != ''", message: 'request' },
      { expression: "authorizer.requestResource.check('create').allowed()", message: 'own resource' },
      { expression: "authorizer.group('apps').resource('deployments').namespace('prod').check('get').allowed()" },
      { expression: "!authorizer.serviceAccount('prod', 'nobody').path('/metrics').check('get').allowed()" },
    ],
  });
  await bind('seen');
  await maps().create({ metadata: { name: 'seen', namespace: 'prod' } });
  expect((await refusal(maps().create(configMap('seen')))).message).toContain(
    "expression 'namespaceObject.metadata.labels['env'] == 'prod'' resulted in error: no such key: env",
  );
});

test('an evaluation error denies the request, unless the failure policy is Ignore', async () => {
  const validations = [{ expression: 'object.data.missing == "x"' }];
  await policy('strict', { validations });
  await policy('lenient', { validations, failurePolicy: 'Ignore' });
  await bind('lenient');
  await maps().create(configMap('let-through'));
  await bind('strict');
  expect((await refusal(maps().create(configMap('untold', { a: '1' })))).message).toContain(
    `'strict-binding' denied request: expression 'object.data.missing == "x"' resulted in error: no such key: missing`,
  );
});

test('invalid expressions are rejected', async () => {
  const refused = await refusal(
    policy('broken', { validations: [{ expression: 'object.x ==' }, { expression: '1' }] }),
  );
  expect(refused.status.details?.causes?.map(({ field }) => field)).toEqual([
    'spec.validations[0].expression',
    'spec.validations[1].expression',
  ]);
});

test('policies apply to custom resources and to server-side apply', async () => {
  const group = 'policies.example.com';
  const names = { plural: 'gadgets', kind: 'Gadget', singular: 'gadget' };
  const spec = { type: 'object', properties: { size: { type: 'integer' } } };
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  await cluster.client.resource(customResourceDefinitions).create({
    metadata: { name: `gadgets.${group}` },
    spec: { group, scope: 'Namespaced', names, versions: [{ name: 'v1', served: true, storage: true, schema }] },
  });
  const gadgets = cluster.client.resource(customResource({ group, version: 'v1', ...names, namespaced: true }));
  await eventually(() =>
    gadgets.list().then(
      () => true,
      () => false,
    ),
  );
  const matchConstraints = { resourceRules: [{ ...rule, apiGroups: [group], resources: ['*'] }] };
  await policy('gadgets', { matchConstraints, validations: [{ expression: 'object.spec.size < 3' }] });
  await bind('gadgets');
  const apply = (size: number) => {
    const config = { apiVersion: `${group}/v1`, kind: 'Gadget', metadata: { name: 'g' }, spec: { size } };
    return gadgets.patch('g', config, { type: 'apply', namespace: 'default', fieldManager: 'me' });
  };
  expect((await refusal(apply(3))).code).toBe(422);
  await apply(2);
  expect((await refusal(apply(4))).message).toContain(`gadgets.${group} "g" is forbidden`);
});

test('the status of a policy has warnings about expressions that do not match the schemas', async () => {
  const matchConstraints = { resourceRules: [{ ...rule, apiGroups: ['apps'], resources: ['deployments'] }] };
  const expressions = [
    "object.spec.replicas > '1'",
    'object.spec.size == 1',
    'object == null || has(object.spec.template)',
  ];
  await policy('confused', {
    matchConstraints,
    validations: [
      { expression: expressions[0]!, messageExpression: "'got ' + object.spec.replicas" },
      { expression: expressions[1]! },
      { expression: expressions[2]! },
    ],
  });
  const { status } = await eventually(async () => {
    const found = await cluster.client.resource(validatingAdmissionPolicies).get('confused');
    return (found.status?.typeChecking && found) ?? false;
  });
  expect(status?.observedGeneration).toBe(1);
  const head = 'apps/v1, Kind=Deployment: ERROR: <input>:1:';
  expect(status?.typeChecking?.expressionWarnings).toEqual([
    {
      fieldRef: 'spec.validations[0].expression',
      warning: `${head}22: found no matching overload for '_>_' applied to '(int, string)'\n | ${expressions[0]}\n | .....................^\n`,
    },
    {
      fieldRef: 'spec.validations[0].messageExpression',
      warning: expect.stringContaining("found no matching overload for '_+_' applied to '(string, int)'") as string,
    },
    {
      fieldRef: 'spec.validations[1].expression',
      warning: `${head}12: undefined field 'size'\n | ${expressions[1]}\n | ...........^\n`,
    },
  ]);
});

test('the audit annotation has the first 50 failures of all bindings', async () => {
  await policy('many', { validations: Array.from({ length: 30 }, () => ({ expression: 'false' })) });
  for (const name of ['one', 'two']) await bind('many', { validationActions: ['Audit'] }, name);
  await maps().create(configMap('many-failures'));
  await eventually(async () => {
    const annotations = (await audit.events()).at(-1)?.['annotations'] as Record<string, string>;
    expect(JSON.parse(annotations['validation.policy.admission.k8s.io/validation_failure']!)).toHaveLength(50);
  });
});
