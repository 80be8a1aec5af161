import { object, pod, service, type Manifest } from '../objects.ts';
import { declares, networking, onNode, type SetUp } from './set-up.ts';

const rbac = 'rbac.authorization.k8s.io/v1';
const policy = (app: string, spec: object) =>
  object(networking, 'NetworkPolicy', 'guard', { spec: { podSelector: { matchLabels: { app } }, ...spec } });
const connection = (more: Manifest[]) => [pod('client'), pod('web', declares), service('web', 'web'), ...more];
const toWeb = ['--from', 'client', '--to', 'web:80'];
const role = object(rbac, 'Role', 'reader', {
  rules: [{ apiGroups: [''], resources: ['pods', 'deployments'], verbs: ['get'] }],
});
const binding = (roleName: string, user: string) =>
  object(rbac, 'RoleBinding', 'readers', {
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: roleName },
    subjects: [{ kind: 'User', name: user }],
  });

export const questions: readonly SetUp[] = [
  ...onNode([
    {
      name: 'ingress-policy',
      objects: connection([
        policy('web', { ingress: [{ from: [{ podSelector: { matchLabels: { role: 'frontend' } } }] }] }),
      ]),
      ask: toWeb,
      reason: 'IngressBlocked',
      cause: 'NetworkPolicy guard blocks the ingress to the pods of Service web on port 8080/TCP',
      isRepaired: true,
    },
    {
      name: 'dns-policy',
      objects: connection([policy('client', { policyTypes: ['Egress'], egress: [{ to: [{ podSelector: {} }] }] })]),
      ask: toWeb,
      reason: 'EgressBlocked',
      cause: 'egress to the DNS server',
      isRepaired: true,
    },
    {
      name: 'wrong-service-port',
      objects: connection([]),
      ask: ['--from', 'client', '--to', 'web:8080'],
      reason: 'ServicePort',
      cause: 'has no port 8080. It has 80.',
    },
    {
      name: 'wrong-name',
      objects: connection([]),
      ask: ['--from', 'client', '--to', 'wep:80'],
      reason: 'MissingService',
      cause: 'Did you mean web?',
    },
  ]),
  {
    name: 'rbac-verb',
    objects: [role, binding('reader', 'ann')],
    ask: ['--as', 'ann', 'list', 'pods'],
    reason: 'RuleTooNarrow',
    cause: 'allows only get for pods',
    isRepaired: true,
  },
  {
    name: 'rbac-group',
    objects: [role, binding('reader', 'bea')],
    ask: ['--as', 'bea', 'get', 'deploy'],
    reason: 'RuleTooNarrow',
    cause: 'names the API group "" for deployments instead of "apps"',
    isRepaired: true,
  },
  {
    name: 'rbac-role',
    objects: [role, binding('raeder', 'cem')],
    ask: ['--as', 'cem', 'get', 'pods'],
    reason: 'MissingRole',
    cause: 'Did you mean reader?',
  },
  {
    name: 'rbac-subject',
    objects: [role, binding('reader', 'robot')],
    ask: ['--as', 'system:serviceaccount:rbac-subject:robot', 'get', 'pods'],
    reason: 'WrongSubject',
    cause: 'its subject is the User robot',
  },
];
