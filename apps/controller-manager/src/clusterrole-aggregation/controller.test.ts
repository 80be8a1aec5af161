import { expect, test } from 'vitest';
import { reconcileAggregation } from './controller.ts';

test('an aggregated role is written only while it lacks the rules of its parts', () => {
  const labels = { 'part-of': 'view' };
  const rules = [{ verbs: ['get'], apiGroups: [''], resources: ['pods'] }];
  const all = [{ metadata: { name: 'part', labels }, rules }];
  const role = { metadata: { name: 'view' }, aggregationRule: { clusterRoleSelectors: [{ matchLabels: labels }] } };
  expect(reconcileAggregation({ role, all })).toMatchObject({ update: [{ object: { rules } }] });
  expect(reconcileAggregation({ role: { ...role, rules }, all })).toEqual({});
});
