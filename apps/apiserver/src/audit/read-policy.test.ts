import { expect, test } from 'vitest';
import { parseAuditPolicy } from './read-policy.ts';

const head = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy' };
const parse = (more: object, warnings: string[] = []) =>
  parseAuditPolicy({ ...head, ...more }, (text) => warnings.push(text));

test('all fields of a policy are read', () => {
  const rule = {
    level: 'Request',
    users: ['u'],
    userGroups: ['g'],
    verbs: ['get'],
    resources: [{ group: 'apps', resources: ['deployments'], resourceNames: ['web'] }],
    namespaces: ['n'],
    omitStages: ['Panic'],
    omitManagedFields: true,
  };
  const policy = { omitStages: ['RequestReceived'], omitManagedFields: false, rules: [rule] };
  expect(parse({ metadata: { name: 'any' }, ...policy })).toEqual(policy);
});

test.each<[message: string, policy: object]>([
  ['unknown group version field audit.k8s.io/v1beta1, Kind=Policy in policy', { apiVersion: 'audit.k8s.io/v1beta1' }],
  ['unknown group version field audit.k8s.io/v1, Kind= in policy', { kind: undefined }],
  ['loaded illegal policy with 0 rules', {}],
  ['failed decoding: json: cannot unmarshal string into Go struct field Policy.rules', { rules: ['None'] }],
  ['cannot unmarshal string into Go struct field PolicyRule.rules.verbs', { rules: [{ level: 'None', verbs: 'get' }] }],
  ['rules[0].level: Required value', { rules: [{}] }],
  [
    'rules[0].level: Unsupported value: "metadata": supported values: "None", "Metadata", "Request", "RequestResponse"',
    { rules: [{ level: 'metadata' }] },
  ],
  [
    `rules[0].nonResourceURLs[0]: Invalid value: "healthz": non-resource URL rules must begin with a '/' character`,
    { rules: [{ level: 'None', nonResourceURLs: ['healthz'] }] },
  ],
  [
    `rules[0].nonResourceURLs[0]: Invalid value: "/a*/b": non-resource URL wildcards '*' must be the final character of the rule`,
    { rules: [{ level: 'None', nonResourceURLs: ['/a*/b'] }] },
  ],
  [
    'rules[0].nonResourceURLs: Invalid value: ["/a"]: rules cannot apply to both regular resources and non-resource URLs',
    { rules: [{ level: 'None', nonResourceURLs: ['/a'], namespaces: ['b'] }] },
  ],
  [
    'rules[1].omitStages[0]: Invalid value: "Done": allowed stages are RequestReceived,ResponseStarted,ResponseComplete,Panic',
    { rules: [{ level: 'None' }, { level: 'None', omitStages: ['Done'] }] },
  ],
  [
    'rules[0].resources.resourceNames: Invalid value: ["a"]: using resourceNames requires at least one resource',
    { rules: [{ level: 'None', resources: [{ resourceNames: ['a'] }] }] },
  ],
  [
    'rules[0].resources.group: Invalid value: "apps/v1": a lowercase RFC 1123 subdomain',
    { rules: [{ level: 'None', resources: [{ group: 'apps/v1' }] }] },
  ],
])('a policy is rejected: %s', (message, policy) => {
  expect(() => parse(policy)).toThrow(message);
});

test('unknown fields are ignored with a warning, as in upstream', () => {
  const warnings: string[] = [];
  expect(parse({ rules: [{ level: 'None', user: ['a'] }] }, warnings).rules).toHaveLength(1);
  expect(warnings).toEqual(['audit policy contains unknown fields, which are ignored: unknown field "rules[0].user"']);
});
