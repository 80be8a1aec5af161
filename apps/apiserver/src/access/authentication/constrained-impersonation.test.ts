import type { IncomingMessage } from 'node:http';
import { expect, test } from 'vitest';
import type { User } from '../../request/context.ts';
import { resourceAttributes, type Authorizer } from '../authorization/authorizer.ts';
import { impersonate } from './impersonate.ts';

/** An authorizer that allows what the list names, as `verb group/resource/name`. A star allows every name. */
function allowing(...permissions: readonly string[]): Authorizer {
  return {
    authorize(_, { verb, group, resource, subresource, name }) {
      const what = `${verb} ${group}/${resource}${subresource && `:${subresource}`}`;
      return { allowed: permissions.includes(`${what}/${name}`) || permissions.includes(`${what}/*`), reason: '' };
    },
    rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false, errors: [] }),
  };
}

const list = resourceAttributes({ verb: 'list', resource: 'pods', namespace: 'default' });
const ian: User = { name: 'ian', groups: [] };

function act(authorizer: Authorizer, headers: readonly string[], sender = ian, asked = list): User {
  return impersonate(sender, { rawHeaders: headers } as unknown as IncomingMessage, asked, authorizer);
}

const group = 'authentication.k8s.io';
const asBo = ['Impersonate-User', 'bo'];

test('impersonation can be limited to some users and some requests', () => {
  const authorizer = allowing(`impersonate:user-info ${group}/users/bo`, 'impersonate-on:user-info:list /pods/');
  expect(act(authorizer, asBo)).toEqual({ name: 'bo', groups: ['system:authenticated'] });
  const get = { ...list, verb: 'get' };
  expect(() => act(authorizer, asBo, ian, get)).toThrow(
    'User "ian" cannot impersonate-on:user-info:get resource "pods" in API group "" in the namespace "default"',
  );
  expect(() => act(authorizer, ['Impersonate-User', 'al'])).toThrow(
    'users.authentication.k8s.io "al" is forbidden: User "ian" cannot impersonate:user-info resource "users"',
  );
});

test('groups, the uid and extra values need a permission each, and administrators cannot be impersonated', () => {
  const permissions = [`impersonate:user-info ${group}/users/bo`, 'impersonate-on:user-info:list /pods/'];
  const headers = [...asBo, 'Impersonate-Group', 'dev', 'Impersonate-Uid', '7', 'Impersonate-Extra-a.b%2Fc', 'x'];
  const others = ['groups/dev', 'uids/7', 'userextras:a.b/c/x'].map((each) => `impersonate:user-info ${group}/${each}`);
  expect(act(allowing(...permissions, ...others), headers)).toEqual({
    name: 'bo',
    groups: ['dev', 'system:authenticated'],
    uid: '7',
    extra: { 'a.b/c': ['x'] },
  });
  for (const missing of others)
    expect(() => act(allowing(...permissions, ...others.filter((each) => each !== missing)), headers)).toThrow(
      'cannot impersonate:user-info',
    );
  const everyGroup = allowing(...permissions, `impersonate:user-info ${group}/groups/*`);
  expect(() => act(everyGroup, [...asBo, 'Impersonate-Group', 'system:masters'])).toThrow(
    'cannot impersonate resource',
  );
});

test('nodes and service accounts have their own impersonation modes, with fixed groups', () => {
  const node = ['Impersonate-User', 'system:node:n1'];
  const account = ['Impersonate-User', 'system:serviceaccount:ns:sa'];
  const asUser = allowing(`impersonate:user-info ${group}/users/*`, 'impersonate-on:user-info:list /pods/');
  expect(() => act(asUser, node)).toThrow('cannot impersonate resource');
  expect(() => act(asUser, account)).toThrow('cannot impersonate resource');
  const asNode = allowing(`impersonate:arbitrary-node ${group}/nodes/n1`, 'impersonate-on:arbitrary-node:list /pods/');
  expect(act(asNode, node).groups).toEqual(['system:nodes', 'system:authenticated']);
  expect(() => act(asNode, [...node, 'Impersonate-Group', 'dev'])).toThrow('cannot impersonate resource');
  const asAccount = allowing(
    `impersonate:serviceaccount ${group}/serviceaccounts/sa`,
    'impersonate-on:serviceaccount:list /pods/',
  );
  expect(act(asAccount, account).groups).toEqual([
    'system:serviceaccounts',
    'system:serviceaccounts:ns',
    'system:authenticated',
  ]);
});

test('a pod can impersonate the node that it runs on, and no other', () => {
  const authorizer = allowing(
    `impersonate:associated-node ${group}/nodes/*`,
    'impersonate-on:associated-node:list /pods/',
  );
  const agent: User = {
    name: 'system:serviceaccount:kube-system:agent',
    groups: [],
    extra: { 'authentication.kubernetes.io/node-name': ['n1'] },
  };
  expect(act(authorizer, ['Impersonate-User', 'system:node:n1'], agent).name).toBe('system:node:n1');
  expect(() => act(authorizer, ['Impersonate-User', 'system:node:n2'], agent)).toThrow('cannot impersonate resource');
  expect(() => act(authorizer, ['Impersonate-User', 'system:node:n1'], { ...agent, name: 'ann' })).toThrow(
    'cannot impersonate resource',
  );
});

test('the unconstrained verb impersonate is sufficient', () => {
  expect(act(allowing('impersonate /users/bo'), asBo)).toEqual({ name: 'bo', groups: ['system:authenticated'] });
  expect(act(allowing('impersonate /users/system:node:n1'), ['Impersonate-User', 'system:node:n1']).groups).toEqual([
    'system:authenticated',
  ]);
  expect(() => act(allowing(), asBo)).toThrow('User "ian" cannot impersonate resource "users" in API group ""');
});
