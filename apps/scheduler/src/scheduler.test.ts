import type { Node, Pod } from '@wherry/api';
import { createPodInfo } from '@wherry/scheduling';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { nodeFixture, podFixture } from './testing/pod-fixture.ts';
import { startScheduler } from './testing/scheduler-fixture.ts';

test('a pod that loses its node when revisions go back is scheduled again', async () => {
  await using fixture = await startScheduler({}, '/');
  const { scheduler } = fixture;
  const node: Node = { metadata: { name: 'n' }, spec: {}, status: { allocatable: { pods: '1' } } };
  scheduler.changes.setNode(undefined, node);
  const spec = { schedulerName: 'default-scheduler', containers: [] };
  const pod: Pod = { metadata: { name: 'web', namespace: 'default', uid: 'u' }, spec };
  const bound = { ...pod, spec: { ...spec, nodeName: await fixture.outcomeOf(pod) } };
  scheduler.changes.setPod(pod, bound);
  expect([bound.spec.nodeName, scheduler.state.isAssumed('default/web')]).toEqual(['n', false]);
  scheduler.changes.setPod(bound, pod);
  await eventually(() => scheduler.state.isAssumed('default/web'));
});

test('a waiting pod gets the place of a nominated pod that is bound to another node', async () => {
  await using fixture = await startScheduler({}, '/');
  const { changes, state } = fixture.scheduler;
  changes.setNode(undefined, nodeFixture({ name: 'a', cpu: 4 }));
  const nominated = podFixture({ name: 'high', cpu: 4, spec: { priority: 10 } });
  changes.nominate(createPodInfo(nominated), 'a');
  expect(await fixture.outcomeOf(podFixture({ name: 'low', cpu: 4 }))).toContain('Insufficient cpu');
  changes.setPod(nominated, { ...nominated, spec: { ...nominated.spec, nodeName: 'b' } });
  await eventually(() => state.isAssumed('default/low'));
});
