import type { Deployment, ReplicaSet } from '@wherry/api';
import { expect, test } from 'vitest';
import { deploymentRevisionsOf, formatRolloutHistory } from './history.ts';

test('orders and prints revisions above 2^53 exactly', () => {
  const ownerReferences = [{ uid: 'web', controller: true }];
  const sets = ['9007199254740993', '9007199254740992'].map((revision) => ({
    metadata: { ownerReferences, annotations: { 'deployment.kubernetes.io/revision': revision } },
  }));
  const revisions = deploymentRevisionsOf({ metadata: { uid: 'web' } } as Deployment, sets as unknown as ReplicaSet[]);
  expect(formatRolloutHistory(revisions)).toMatch(/9007199254740992.*\n9007199254740993/);
});
