import { expect, test } from 'vitest';
import { auditPolicyProblems } from './audit-policy.ts';

test('reports requests that are not recorded, and contents of Secrets in the log', () => {
  expect(auditPolicyProblems({ rules: [{ level: 'Metadata' }] })).toEqual([]);
  expect(auditPolicyProblems({ rules: [{ level: 'Metadata', users: ['eve'] }] })).toContain(
    'get secrets is not recorded',
  );
  const forOneSecret = [{ group: '', resources: ['secrets'], resourceNames: ['one'] }];
  const rules = [{ level: 'None', resources: forOneSecret }, { level: 'Metadata' }];
  expect(auditPolicyProblems({ rules })).toEqual([]);
  const withContent = auditPolicyProblems({ rules: [{ level: 'Request', verbs: ['create'] }, { level: 'Metadata' }] });
  expect(withContent).toEqual([
    'create secrets is recorded with its content',
    'create tokenreviews is recorded with its content',
  ]);
});

test('takes the first rule that matches, also for subresources', () => {
  const rules = [
    { level: 'None', resources: [{ group: '', resources: ['pods/*'] }] },
    { level: 'None', nonResourceURLs: ['/healthz*'] },
    { level: 'Metadata' },
  ];
  expect(auditPolicyProblems({ rules })).toEqual(
    ['pods', 'pods/exec', 'pods/portforward', 'pods/proxy'].map((name) => `create ${name} is not recorded`),
  );
});
