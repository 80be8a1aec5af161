import { configMaps } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { configMap, refusal } from '../../testing/objects.ts';
import { startReviewWebhook, startWithAccess, temporaryFile } from '../../testing/review-server.ts';

const maps = '/api/v1/namespaces/default/configmaps';
const get = (client: RestClient, path = maps, headers = {}) => client.request({ method: 'GET', path, headers });
const post = (client: RestClient, path: string, body: object) =>
  client.request({ method: 'POST', path: `/apis/${path}`, body });

const [node, rbac] = ['Node', 'RBAC'].map((type) => ({ type, name: type.toLowerCase() })) as [object, object];
const configuration = (...authorizers: object[]) => ({
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'AuthorizationConfiguration',
  authorizers,
});
const webhook = (name: string, { kubeconfig }: { kubeconfig: string }, more: object = {}) => ({
  type: 'Webhook',
  name,
  webhook: {
    timeout: '30s',
    subjectAccessReviewVersion: 'v1',
    matchConditionSubjectAccessReviewVersion: 'v1',
    failurePolicy: 'Deny',
    connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: kubeconfig },
    ...more,
  },
});

async function startWithChain(...authorizers: object[]) {
  const path = await temporaryFile(configuration(...authorizers));
  return { path, ...(await startWithAccess({ authorizationConfig: path })) };
}

test('the mode Webhook sends the attributes and selectors of requests that RBAC does not allow, and caches answers', async () => {
  const hook = await startReviewWebhook(({ user }) => ({ allowed: user === 'ann', reason: 'only ann' }));
  const authorizationWebhook = { ...hook, version: 'v1beta1', authorizedTtlMs: 600_000, unauthorizedTtlMs: 0 };
  const { as } = await startWithAccess({ authorizationWebhook }, { authorizationMode: ['RBAC', 'Webhook'] });
  const [ann, bo] = [await as('ann', ['dev']), await as('bo')];
  const path = `${maps}?fieldSelector=metadata.name!%3Da&labelSelector=b%3Dc,d>1,!e`;
  await Promise.all([get(ann, path), get(ann, path), get(ann, '/version')]);
  await get(ann, path);
  expect(hook.reviews).toMatchObject([
    { apiVersion: 'authorization.k8s.io/v1beta1', spec: { user: 'ann', group: ['dev', 'system:authenticated'] } },
  ]);
  expect(hook.reviews[0]?.spec.resourceAttributes).toEqual({
    namespace: 'default',
    verb: 'list',
    version: 'v1',
    resource: 'configmaps',
    fieldSelector: { requirements: [{ key: 'metadata.name', operator: 'NotIn', values: ['a'] }] },
    labelSelector: {
      requirements: [
        { key: 'b', operator: 'In', values: ['c'] },
        { key: 'e', operator: 'DoesNotExist' },
      ],
    },
  });
  for (let i = 0; i < 2; i++) expect((await refusal(get(bo))).message).toMatch(/cannot list .*: only ann$/);
  expect(hook.reviews).toHaveLength(3);
  await expect(startWithAccess({ authorizationWebhook })).rejects.toThrow('without mode Webhook');
  await expect(startWithAccess({}, { authorizationMode: ['Webhook'] })).rejects.toThrow('config file not passed');
});

test('access is denied while a webhook is slow or down, and administrators with certificates still get in', async () => {
  const hook = await startReviewWebhook(() => undefined);
  const { admin, as, path, rewrite, metrics } = await startWithChain(webhook('guard', hook), rbac);
  const ann = await as('ann');
  const waiting = refusal(get(ann, '/version'));
  await eventually(() => expect(hook.reviews).toHaveLength(1));
  await admin.resource(configMaps).create(configMap('meanwhile'));

  await rewrite(path, configuration(webhook('guard', hook, { timeout: '50ms' }), rbac));
  expect((await refusal(get(ann, '/version'))).status).toMatchObject({
    code: 500,
    message: expect.stringContaining('context deadline exceeded'),
  });
  expect(await metrics.metrics()).toContain('webhook_evaluations_total{name="guard",result="timeout"} 1');
  hook.stop();
  expect((await waiting).code).toBe(500);
  expect((await refusal(get(ann, '/version'))).code).toBe(500);
  await get(admin);

  await rewrite(path, configuration(webhook('guard', hook, { failurePolicy: 'NoOpinion' }), rbac));
  await get(ann, '/version');
  expect((await refusal(get(ann))).code).toBe(500);
});

test('a review is sent again after a temporary failure', async () => {
  let calls = 0;
  const hook = await startReviewWebhook((_, response) =>
    ++calls > 1 ? { allowed: true } : void response.writeHead(429).end(),
  );
  const { as } = await startWithChain(webhook('busy', hook));
  await get(await as('ann'));
  expect(calls).toBe(2);
});

test('a denial ends the chain, and match conditions select the requests for a webhook', async () => {
  const first = await startReviewWebhook(({ user }) => ({ denied: user !== 'ann', allowed: user === 'confused' }));
  const second = await startReviewWebhook(() => ({ allowed: true }));
  const matchConditions = ['request.resourceAttributes.namespace == "default"', 'request.user != "free"'].map(
    (expression) => ({ expression }),
  );
  const { admin, as } = await startWithChain(webhook('first', first, { matchConditions }), webhook('second', second));
  const [ann, bo, free] = [await as('ann'), await as('bo'), await as('free')];
  await get(ann);
  expect((await refusal(get(bo))).code).toBe(403);
  await get(bo, '/api/v1/namespaces/kube-system/configmaps');
  // The first condition fails for a request without a resource. That counts only if no other condition is false.
  expect((await refusal(get(ann, '/version'))).message).toContain('cel evaluation error');
  await get(free, '/version');
  expect(first.reviews.map(({ spec }) => spec.user)).toEqual(['ann', 'bo']);
  const spec = { user: 'confused', resourceAttributes: { verb: 'get', resource: 'pods', namespace: 'default' } };
  expect(await post(admin, 'authorization.k8s.io/v1/subjectaccessreviews', { spec })).toMatchObject({
    status: { allowed: false, denied: true, evaluationError: expect.stringContaining('both allow and deny') },
  });
});

test('an invalid file leaves the old authorizers in force', async () => {
  const hook = await startReviewWebhook(() => ({ allowed: true }));
  const { as, path, rewrite, metrics } = await startWithChain(rbac, webhook('open', hook));
  const ann = await as('ann');
  const badKubeconfig = webhook('bad', { kubeconfig: await temporaryFile({}) });
  const changes = {
    "Object 'Kind' is missing": 'text',
    'missing required types: [RBAC]': configuration(webhook('open', hook)),
    'Node is not allowed if it was not enabled': configuration(node, rbac),
    'no configuration has been provided': configuration(rbac, badKubeconfig),
  };
  for (const [message, content] of Object.entries(changes)) {
    await rewrite(path, content, message);
    await get(ann);
  }
  expect(await metrics.metrics()).toContain(
    'authorization_config_controller_automatic_reloads_total{status="failure"}',
  );
  await rewrite(path, configuration(rbac));
  expect((await refusal(get(ann))).code).toBe(403);
});

test('impersonation, escalation checks and reviews use the webhook', async () => {
  const hook = await startReviewWebhook(({ user, resourceAttributes: { verb } = {} }) => ({
    allowed:
      verb === 'create' ||
      verb === 'list' ||
      (user === 'ann' && ['impersonate', 'escalate', 'bind'].includes(verb as string)),
  }));
  const { as } = await startWithChain(rbac, webhook('hook', hook));
  const [ann, bo] = [await as('ann'), await as('bo')];
  const group = 'rbac.authorization.k8s.io';
  const metadata = { name: 'all' };
  const requests = [
    (client: RestClient) => get(client, maps, { 'impersonate-user': 'cy' }),
    (client: RestClient) =>
      post(client, `${group}/v1/clusterroles`, { metadata, rules: [{ verbs: ['*'], nonResourceURLs: ['*'] }] }),
    (client: RestClient) =>
      post(client, `${group}/v1/clusterrolebindings`, {
        metadata,
        roleRef: { apiGroup: group, kind: 'ClusterRole', name: 'all' },
      }),
  ];
  for (const send of requests) {
    expect((await refusal(send(bo))).code).toBe(403);
    await send(ann);
  }
  const reviews = 'authorization.k8s.io/v1/selfsubject';
  const labelSelector = { requirements: [{ key: 'a', operator: 'NotIn', values: ['b'] }] };
  const spec = { resourceAttributes: { verb: 'list', resource: 'pods', labelSelector } };
  expect(await post(bo, `${reviews}accessreviews`, { spec })).toMatchObject({ status: { allowed: true } });
  expect(hook.reviews.at(-1)?.spec.resourceAttributes).toEqual({ ...spec.resourceAttributes, version: '*' });
  expect(await post(bo, `${reviews}rulesreviews`, { spec: { namespace: 'default' } })).toMatchObject({
    status: { incomplete: true },
  });
});

test('expressions of admission policies wait for the webhook, and do not block those of other requests', async () => {
  const slow = Promise.withResolvers<{ allowed: boolean }>();
  const hook = await startReviewWebhook(({ user, resourceAttributes: { verb } = {} }, response) => {
    if (verb !== 'use') return { allowed: true };
    if (user === 'broken') return void response.writeHead(404).end();
    return user === 'slow' ? slow.promise : { allowed: user === 'ann' };
  });
  const { admin, as } = await startWithChain(webhook('hook', hook, { cacheAuthorizedRequests: false }));
  const group = 'admissionregistration.k8s.io/v1';
  const metadata = { name: 'use' };
  await post(admin, `${group}/validatingadmissionpolicies`, {
    metadata,
    spec: {
      matchConstraints: {
        resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
      },
      variables: [
        { name: 'decisions', expression: '["a", "b"].map(name, authorizer.requestResource.name(name).check("use"))' },
      ],
      validations: [
        { expression: 'variables.decisions.all(one, !one.errored())', message: 'errored' },
        {
          expression: 'variables.decisions.all(one, one.allowed()) || object.metadata.name == "none"',
          message: 'not allowed',
        },
      ],
    },
  });
  await post(admin, `${group}/validatingadmissionpolicybindings`, {
    metadata,
    spec: { policyName: 'use', validationActions: ['Deny'] },
  });
  const create = async (user: string) =>
    (await as(user)).resource(configMaps).create(configMap(user), { dryRun: true });
  await eventually(async () => expect((await refusal(create('bo'))).message).toContain('not allowed'));
  expect((await refusal(create('broken'))).message).toContain('errored');
  const checks = (user: string) =>
    hook.reviews.filter(({ spec }) => spec.user === user && spec.resourceAttributes?.['verb'] === 'use');
  const waiting = create('slow');
  await eventually(() => expect(checks('slow')).toHaveLength(1));
  await create('ann');
  expect(checks('ann')).toHaveLength(2);
  slow.resolve({ allowed: true });
  await waiting;
});
