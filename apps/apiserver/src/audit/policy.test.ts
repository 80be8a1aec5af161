import { expect, test } from 'vitest';
import { parseRequestInfo } from '../request/request-info.ts';
import { compileAuditPolicy, type AuditPolicy, type AuditPolicyRule } from './policy.ts';

const alice = { name: 'alice', groups: ['dev', 'system:authenticated'] };

/** The level for a request, such as `GET /api/v1/pods`, under one rule that records bodies. */
function levelOf(
  rule: Omit<AuditPolicyRule, 'level'>,
  request: string,
  user: typeof alice | undefined = alice,
): string {
  return evaluate({ rules: [{ ...rule, level: 'Request' }] }, request, user).level;
}

function evaluate(policy: AuditPolicy, request: string, user: typeof alice | undefined = alice) {
  const [method, url] = request.split(' ') as [string, string];
  const { pathname, searchParams } = new URL(url, 'https://localhost');
  return compileAuditPolicy(policy)(parseRequestInfo(method, pathname, searchParams)!, user);
}

test('the first rule that matches decides, and without one nothing is recorded', () => {
  const rules: AuditPolicyRule[] = [
    { level: 'None', users: ['bob'] },
    { level: 'Metadata', verbs: ['list'] },
    { level: 'RequestResponse', userGroups: ['dev'] },
  ];
  expect(evaluate({ rules }, 'GET /api/v1/pods').level).toBe('Metadata');
  expect(evaluate({ rules }, 'DELETE /api/v1/namespaces/a/pods/b').level).toBe('RequestResponse');
  expect(evaluate({ rules }, 'GET /api/v1/pods', { name: 'bob', groups: ['dev'] }).level).toBe('None');
  expect(evaluate({ rules }, 'DELETE /api/v1/nodes/a', { name: 'carol', groups: [] }).level).toBe('None');
});

test.each<[matches: boolean, rule: Omit<AuditPolicyRule, 'level'>, request: string]>([
  [true, {}, 'GET /api/v1/pods'],
  [true, { resources: [{}] }, 'GET /api/v1/pods'],
  [false, { resources: [{}] }, 'GET /apis/apps/v1/deployments'],
  [true, { resources: [{ group: 'apps' }] }, 'GET /apis/apps/v1/deployments'],
  [true, { resources: [{ group: 'apps' }, { group: '', resources: ['pods'] }] }, 'GET /api/v1/pods'],
  [false, { resources: [{ resources: ['pods'] }] }, 'GET /api/v1/namespaces/a/pods/b/log'],
  [true, { resources: [{ resources: ['pods/log'] }] }, 'GET /api/v1/namespaces/a/pods/b/log'],
  [true, { resources: [{ resources: ['pods/*'] }] }, 'GET /api/v1/namespaces/a/pods/b/log'],
  [true, { resources: [{ resources: ['*'] }] }, 'GET /api/v1/namespaces/a/pods/b/log'],
  [true, { resources: [{ resources: ['*/log'] }] }, 'GET /api/v1/namespaces/a/pods/b/log'],
  [false, { resources: [{ resources: ['*/log'] }] }, 'GET /api/v1/namespaces/a/pods/b'],
  [false, { resources: [{ resources: ['pods'], resourceNames: ['a'] }] }, 'GET /api/v1/namespaces/a/pods/b'],
  [true, { resources: [{ resources: ['pods'], resourceNames: ['b'] }] }, 'GET /api/v1/namespaces/a/pods/b'],
  [true, { namespaces: ['a'] }, 'GET /api/v1/namespaces/a/pods/b'],
  [false, { namespaces: ['b'] }, 'GET /api/v1/namespaces/a/pods/b'],
  [true, { namespaces: [''] }, 'GET /api/v1/nodes/a'],
  [false, { namespaces: ['a'] }, 'GET /healthz'],
  [false, { resources: [{}] }, 'GET /healthz'],
  [true, { nonResourceURLs: ['/healthz*'] }, 'GET /healthz/etcd'],
  [false, { nonResourceURLs: ['/healthz'] }, 'GET /healthz/etcd'],
  [true, { nonResourceURLs: ['*'] }, 'GET /version'],
  [false, { nonResourceURLs: ['*'] }, 'GET /api/v1/pods'],
  [true, { nonResourceURLs: ['/api*'] }, 'GET /api/v1'],
  [false, { verbs: ['get'] }, 'GET /api/v1/pods?watch=1'],
  [true, { verbs: ['watch'], namespaces: ['a'] }, 'GET /api/v1/namespaces/a/pods?watch=1'],
])('%s: %j matches %s', (matches, rule, request) => {
  expect(levelOf(rule, request)).toBe(matches ? 'Request' : 'None');
});

test('a rule for users or groups does not match a request with invalid credentials', () => {
  expect(levelOf({ users: ['alice'] }, 'GET /api/v1/pods')).toBe('Request');
  const without = { level: 'Request', omitStages: [], omitManagedFields: false };
  const policyOf = (rule: Omit<AuditPolicyRule, 'level'>): AuditPolicy => ({ rules: [{ ...rule, level: 'Request' }] });
  const info = parseRequestInfo('GET', '/api/v1/pods', undefined)!;
  expect(compileAuditPolicy(policyOf({ users: ['alice'] }))(info, undefined).level).toBe('None');
  expect(compileAuditPolicy(policyOf({ userGroups: ['dev'] }))(info, undefined).level).toBe('None');
  expect(compileAuditPolicy(policyOf({}))(info, undefined)).toEqual(without);
});

test('omitStages of policy and rule are combined, and omitManagedFields of a rule overrides the policy', () => {
  const policy: AuditPolicy = {
    omitStages: ['RequestReceived'],
    omitManagedFields: true,
    rules: [
      { level: 'Metadata', verbs: ['get'], omitStages: ['Panic'], omitManagedFields: false },
      { level: 'Request' },
    ],
  };
  expect(evaluate(policy, 'GET /api/v1/nodes/a')).toEqual({
    level: 'Metadata',
    omitStages: ['RequestReceived', 'Panic'],
    omitManagedFields: false,
  });
  expect(evaluate(policy, 'DELETE /api/v1/nodes/a')).toEqual({
    level: 'Request',
    omitStages: ['RequestReceived'],
    omitManagedFields: true,
  });
});
