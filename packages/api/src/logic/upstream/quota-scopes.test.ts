import { expect, test } from 'vitest';
import type { Pod, PodSpec } from '../../types/core/pod.ts';
import type { ResourceQuotaSpec } from '../../types/core/quota.ts';
import { quotaScopesMatch } from './quota.ts';

const container = { name: 'c', image: 'i' };
const term = { topologyKey: 'zone', namespaces: ['other'] };
const specs: Record<string, Partial<PodSpec>> = {
  plain: {},
  deadline: { activeDeadlineSeconds: 1 },
  requests: { containers: [{ ...container, resources: { requests: { cpu: '1' } } }] },
  high: { priorityClassName: 'high' },
  affinity: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } },
};

function selected(quota: ResourceQuotaSpec): string {
  const podOf = (name: string): Pod => ({ metadata: { name }, spec: { containers: [container], ...specs[name] } });
  return Object.keys(specs)
    .filter((name) => quotaScopesMatch(quota, { group: '', plural: 'pods' }, podOf(name)))
    .join(' ');
}

test.each([
  ['BestEffort', 'plain deadline high affinity'],
  ['NotBestEffort', 'requests'],
  ['Terminating', 'deadline'],
  ['NotTerminating', 'plain requests high affinity'],
  ['PriorityClass', 'high'],
  ['CrossNamespacePodAffinity', 'affinity'],
])('the scope %s selects the pods: %s', (scopeName, expected) => {
  expect(selected({ scopes: [scopeName] })).toBe(expected);
  expect(selected({ scopeSelector: { matchExpressions: [{ scopeName, operator: 'Exists' }] } })).toBe(expected);
});

test.each([
  ['In', ['high'], 'high'],
  ['In', ['low'], ''],
  ['NotIn', ['high'], 'plain deadline requests affinity'],
  ['Exists', undefined, 'high'],
  ['DoesNotExist', undefined, 'plain deadline requests affinity'],
])('the operator %s with the priority classes %j selects the pods: %s', (operator, values, expected) => {
  const matchExpressions = [{ scopeName: 'PriorityClass', operator, values }];
  expect(selected({ scopeSelector: { matchExpressions } })).toBe(expected);
});
