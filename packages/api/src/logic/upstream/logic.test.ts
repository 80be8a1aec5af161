import { decode } from '@wherry/apimachinery';
import { describe, expect, test } from 'vitest';
import { Pod } from '../../types/core/pod.ts';
import { isPodActive, isPodAvailable, isPodReady, isPodTerminal } from './conditions.ts';
import { podLimits, podQosClass, podRequests, withResourcesDuringResize } from './pod-requests.ts';
import { podTemplateHash, samePodTemplate } from './pod-template-hash.ts';
import { findUntoleratedTaint, toleratesTaint } from './scheduling.ts';

const pod = (json: object): Pod => decode(Pod, json).object;
const container = (requests: object, more: object = {}): object => ({ name: 'a', resources: { requests }, ...more });

describe('pod requests', () => {
  test('are the sum of the containers', () => {
    const spec = { containers: [container({ cpu: '100m', memory: '1Mi' }), container({ cpu: '1', 'a.b/c': '2' })] };
    expect(podRequests(pod({ spec }))).toEqual({
      cpuMilli: 1100,
      memoryBytes: 1048576,
      ephemeralStorageBytes: 0,
      other: { 'a.b/c': 2 },
    });
  });

  test('are those of an init container if it needs more than all containers together', () => {
    const spec = { initContainers: [container({ cpu: '3' })], containers: [container({ cpu: '1', memory: '1Ki' })] };
    expect(podRequests(pod({ spec }))).toMatchObject({ cpuMilli: 3000, memoryBytes: 1024 });
  });

  test('include sidecars next to containers and next to later init containers', () => {
    const sidecar = container({ cpu: '1' }, { restartPolicy: 'Always' });
    const spec = { initContainers: [sidecar, container({ cpu: '2' })], containers: [container({ cpu: '1500m' })] };
    expect(podRequests(pod({ spec })).cpuMilli).toBe(3000);
  });

  test('include the overhead, and pod-level requests override those of containers', () => {
    const spec = {
      containers: [container({ cpu: '1' })],
      overhead: { cpu: '250m' },
      resources: { requests: { cpu: '2' } },
    };
    expect(podRequests(pod({ spec })).cpuMilli).toBe(2250);
  });

  test('the overhead raises a limit, but does not create one', () => {
    const containers = [{ name: 'a', resources: { limits: { cpu: '1' } } }];
    const spec = { containers, overhead: { cpu: '250m', memory: '1Mi' } };
    expect(podLimits(pod({ spec }))).toMatchObject({ cpuMilli: 1250, memoryBytes: 0 });
  });

  test('the QoS class depends on requests and limits', () => {
    const qos = (resources: object): string => podQosClass(pod({ spec: { containers: [{ name: 'a', resources }] } }));
    expect(qos({})).toBe('BestEffort');
    expect(qos({ requests: { cpu: '1' } })).toBe('Burstable');
    expect(qos({ limits: { cpu: '1', memory: '1Gi' }, requests: { cpu: '1', memory: '1Gi' } })).toBe('Guaranteed');
    expect(qos({ limits: { cpu: '1', memory: '1Gi' }, requests: { cpu: '500m', memory: '1Gi' } })).toBe('Burstable');
  });

  test('resources of the pod as a whole decide its quality of service', () => {
    const amounts = { cpu: '1', memory: '1Gi' };
    const qos = (resources: object): string => podQosClass(pod({ spec: { containers: [{ name: 'a' }], resources } }));
    expect(qos({ limits: amounts, requests: amounts })).toBe('Guaranteed');
    expect(qos({ limits: amounts, requests: { ...amounts, cpu: '500m' } })).toBe('Burstable');
    expect(qos({})).toBe('BestEffort');
  });

  test('during a resize a pod holds the larger of what it has and what it wants', () => {
    const held = (wanted: string, conditions: object[], observedGeneration = 2): number => {
      const actual = { requests: { cpu: '500m' } };
      const status = {
        observedGeneration,
        conditions,
        containerStatuses: [{ name: 'a', resources: actual, allocatedResources: actual.requests }],
      };
      const spec = { containers: [container({ cpu: wanted })] };
      return podRequests(withResourcesDuringResize(pod({ metadata: { generation: 2 }, spec, status }))).cpuMilli;
    };
    const pending = (reason: string) => [{ type: 'PodResizePending', status: 'True', reason }];
    expect(held('1', pending('Deferred'))).toBe(1000);
    expect(held('100m', pending('Deferred'))).toBe(500);
    expect(held('8', pending('Infeasible'))).toBe(500);
    // The kubelet has not seen the new spec.
    expect(held('100m', [], 1)).toBe(500);
    expect(held('100m', [])).toBe(100);
  });

  test('a pod holds its old spec.resources until it has shrunk, and its containers decide about other resources', () => {
    const spec = { resources: { requests: { cpu: '1' } }, containers: [container({ memory: '2k' })] };
    const status = {
      observedGeneration: 1,
      resources: { requests: { cpu: '2' } },
      allocatedResources: { cpu: '2', memory: '1k' },
    };
    const held = withResourcesDuringResize(pod({ metadata: { generation: 2 }, spec, status }));
    expect(podRequests(held)).toMatchObject({ cpuMilli: 2000, memoryBytes: 2000 });
  });

  test('a resize that moves CPU from one container to another needs no more of it', () => {
    const sized = (...amounts: string[]) =>
      amounts.map((cpu, index) => ({ name: `c${index}`, resources: { requests: { cpu }, limits: { cpu } } }));
    const status = { observedGeneration: 1, containerStatuses: sized('3', '1') };
    const spec = { containers: sized('1', '2'), overhead: { cpu: '100m' } };
    const held = withResourcesDuringResize(pod({ metadata: { generation: 2 }, spec, status }));
    expect([podRequests(held).cpuMilli, podLimits(held).cpuMilli]).toEqual([4100, 4100]);
  });

  test('an init container holds its old resources until it has shrunk', () => {
    const status = {
      observedGeneration: 1,
      initContainerStatuses: [{ name: 'i', resources: { requests: { cpu: '2' } }, allocatedResources: { cpu: '2' } }],
    };
    const spec = { initContainers: [container({ cpu: '1' }, { name: 'i' })], containers: [container({ cpu: '1m' })] };
    const held = (generation: number) => withResourcesDuringResize(pod({ metadata: { generation }, spec, status }));
    expect(podRequests(held(2)).cpuMilli).toBe(2000);
    expect(podRequests(held(1)).cpuMilli).toBe(1000);
  });
});

describe('pod conditions', () => {
  const ready = pod({
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: '2024-01-01T00:00:00Z' }],
    },
  });
  test('a pod is available when it has been ready for minReadySeconds', () => {
    expect(isPodReady(ready)).toBe(true);
    expect(isPodReady(pod({}))).toBe(false);
    expect(isPodAvailable(ready, 10, new Date('2024-01-01T00:00:09Z'))).toBe(false);
    expect(isPodAvailable(ready, 10, new Date('2024-01-01T00:00:10Z'))).toBe(true);
  });

  test('a pod is never terminal and active at the same time', () => {
    const failed = pod({ status: { phase: 'Failed' } });
    expect([isPodTerminal(failed), isPodActive(failed)]).toEqual([true, false]);
    expect([isPodTerminal(ready), isPodActive(ready)]).toEqual([false, true]);
    expect(isPodActive(pod({ metadata: { deletionTimestamp: '2024-01-01T00:00:00Z' } }))).toBe(false);
  });
});

test.each([
  [{ operator: 'Exists' }, true],
  [{ key: 'a', operator: 'Exists' }, true],
  [{ key: 'b', operator: 'Exists' }, false],
  [{ key: 'a', value: 'x' }, true],
  [{ key: 'a', value: 'y' }, false],
  [{ key: 'a', value: 'x', effect: 'NoSchedule' }, true],
  [{ key: 'a', value: 'x', effect: 'NoExecute' }, false],
  [{}, false],
])('the toleration %j matches the taint a=x:NoSchedule: %s', (toleration, tolerated) => {
  const taint = { key: 'a', value: 'x', effect: 'NoSchedule' };
  expect(toleratesTaint(toleration, taint)).toBe(tolerated);
  expect(findUntoleratedTaint([taint], [toleration], ['NoSchedule'])).toBe(tolerated ? undefined : taint);
  expect(findUntoleratedTaint([taint], [], ['NoExecute'])).toBeUndefined();
});

test('the template hash does not depend on the order of keys', () => {
  const template = { metadata: { labels: { a: 'b', c: 'd' } }, spec: { containers: [{ name: 'a', image: 'i' }] } };
  const reordered = { spec: { containers: [{ image: 'i', name: 'a' }] }, metadata: { labels: { c: 'd', a: 'b' } } };
  const hash = podTemplateHash(template as never);
  expect(hash).toMatch(/^[bcdfghjklmnpqrstvwxz2456789]+$/);
  expect(podTemplateHash(reordered as never)).toBe(hash);
  expect(podTemplateHash(template as never, 1)).not.toBe(hash);
  expect(podTemplateHash({ ...template, metadata: {} } as never)).not.toBe(hash);
});

test('templates are the same with and without zero values, which earlier versions have stored', () => {
  const spec = { containers: [{ name: 'c', image: 'i' }] };
  const stored = { spec: { ...spec, hostNetwork: false, priorityClassName: '' } };
  expect(samePodTemplate(stored, { metadata: {} as never, spec })).toBe(true);
  expect(samePodTemplate({ spec: { ...spec, hostNetwork: true } }, { spec })).toBe(false);
});
