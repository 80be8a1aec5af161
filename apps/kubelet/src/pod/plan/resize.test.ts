import type { Pod, PodSpec } from '@wherry/api';
import { expect, test } from 'vitest';
import { SimulatedPod } from '../../testing/simulated-pod.ts';
import { withReportedResources } from '../state/allocation.ts';
import { checkResize, compareWaitingResizes, hasFreedResources } from './resize.ts';

test('a resize beyond the whole node is infeasible', () => {
  const containers = [{ name: 'app', resources: { requests: { memory: '2G' } } }];
  expect(checkResize({ metadata: { name: 'p' }, spec: { containers } }, [], { cpu: '1', memory: '1G' })).toEqual({
    reason: 'Infeasible',
    message: "Node didn't have enough capacity: memory, requested: 2000000000, capacity: 1000000000",
  });
});

test('the resources of a pod that shrinks are free only when its status reports that', () => {
  const app = (cpu: string) => [{ name: 'app', resources: { requests: { cpu } } }];
  const reporting = (cpu: string, observedGeneration: number) =>
    ({
      metadata: { name: 'shrinks', generation: 2 },
      spec: { containers: app('1') },
      status: { observedGeneration, containerStatuses: app(cpu) },
    }) as unknown as Pod;
  const shrinking = reporting('3', 1);
  const shrunk = reporting('1', 2);
  const grows = { metadata: { name: 'grows' }, spec: { containers: app('3') } };
  const allocatable = { cpu: '4', pods: '10' };
  expect(checkResize(grows, [shrinking], allocatable)?.reason).toBe('Deferred');
  expect(checkResize(grows, [shrunk], allocatable)).toBeUndefined();
  expect(hasFreedResources(shrinking, shrinking)).toBe(false);
  expect(hasFreedResources(shrinking, shrunk)).toBe(true);
});

test('waiting resizes are ordered by priority, QoS class and age', () => {
  const waiting = (name: string, second: number, spec: Partial<PodSpec> = {}): Pod => {
    const lastTransitionTime = `2026-01-01T00:00:0${second}Z`;
    const conditions = [{ type: 'PodResizePending', status: 'True', lastTransitionTime }];
    return { metadata: { name }, spec: { containers: [], ...spec }, status: { conditions } };
  };
  const order = [
    waiting('important', 4, { priority: 1 }),
    waiting('guaranteed', 3, { resources: { limits: { cpu: '1', memory: '1Gi' } } }),
    waiting('early', 1),
    waiting('late', 2),
  ];
  expect(order.toReversed().toSorted(compareWaitingResizes)).toEqual(order);
});

test('the status of a pod has the sum of its granted requests', () => {
  const resources = { requests: { cpu: '500m', memory: '1Mi' } };
  const { pod } = new SimulatedPod({ containers: ['a', 'b'].map((name) => ({ name, resources })) }).settle();
  expect(pod.status?.allocatedResources).toEqual({ cpu: '1', memory: '2Mi' });
});

test('the status of a pod keeps its old limit while the new one cannot be set', () => {
  const sized = (memory: string) => ({ requests: { memory }, limits: { memory } });
  const simulated = new SimulatedPod({ resources: sized('64Mi'), containers: [{ name: 'app' }] }).settle();
  simulated.pod.spec.resources = sized('1Mi');
  simulated.history.resize.error = { message: 'more memory is in use', untilMs: simulated.nowMs + 1000 };
  expect(simulated.settle().pod.status).toMatchObject({
    allocatedResources: { memory: '1Mi' },
    resources: sized('64Mi'),
  });
  expect(simulated.wait(1).settle().pod.status?.resources).toEqual(sized('1Mi'));
});

test('a restart of the kubelet does not grant the spec.resources that a waiting resize has added', () => {
  const { pod } = new SimulatedPod({ containers: [{ name: 'app', resources: { requests: { cpu: '1' } } }] }).settle();
  pod.spec.resources = { requests: { cpu: '2' } };
  expect(withReportedResources(pod).spec.resources).toBeUndefined();
  expect(withReportedResources({ ...pod, status: {} }).spec.resources).toEqual(pod.spec.resources);
});
