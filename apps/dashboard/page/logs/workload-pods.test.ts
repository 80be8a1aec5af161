import type { Job, Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import { podSelectorOf, podsForLogs } from './workload-pods.ts';

test('the pods of a workload are found by its selector, and those of a CronJob by its Jobs', () => {
  const of = (kind: string, spec: object, jobs: Job[] = []) =>
    podSelectorOf({ kind, metadata: { uid: 'own' }, spec }, jobs);
  const job = (uid: string, owner: string) =>
    ({ metadata: { name: uid, uid, ownerReferences: [{ uid: owner, controller: true }] } }) as Job;
  expect(of('Deployment', { selector: { matchLabels: { app: 'web' } } })).toBe('app=web');
  expect(of('ReplicationController', { selector: { app: 'web' } })).toBe('app=web');
  expect(of('CronJob', {}, [job('a', 'own'), job('b', 'other')])).toBe('batch.kubernetes.io/controller-uid in (a)');
  expect(of('CronJob', {})).toBeUndefined();
});

test('the newest pod that has started is first', () => {
  const pod = (name: string, day: number, phase: string) =>
    ({ metadata: { name, creationTimestamp: `2026-01-0${day}T00:00:00Z` }, status: { phase } }) as Pod;
  const pods = [pod('old', 1, 'Running'), pod('waits', 3, 'Pending'), pod('new', 2, 'Failed')];
  expect(podsForLogs(pods).map(({ metadata }) => metadata.name)).toEqual(['new', 'old', 'waits']);
});
