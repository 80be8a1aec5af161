import { expect, test } from 'vitest';
import { SimulatedPod } from '../../testing/simulated-pod.ts';
import { findPendingAllocation } from '../state/allocation.ts';
import { imageVolumeKey } from '../state/pod-history.ts';

const cpu = (amount: string) => ({ resources: { requests: { cpu: amount }, limits: { cpu: amount } } });

/** Returns a pod whose container waits 40 seconds for its fourth restart. */
function crashing(): SimulatedPod {
  const pod = new SimulatedPod({ containers: [{ name: 'app', image: 'web:1', ...cpu('100m') }] }).settle();
  for (const seconds of [0, 10, 20, 0]) pod.exit('app', 1).wait(seconds).settle();
  expect(pod.status('app')?.state?.waiting?.message).toContain('back-off 40s');
  return pod;
}

test('a container waits for the pull of its image volume, and the others start', () => {
  const pod = new SimulatedPod({
    containers: [{ name: 'app', volumeMounts: [{ name: 'v', mountPath: '/v' }] }, { name: 'other' }],
    volumes: [{ name: 'v', image: { reference: 'slow:1' } }],
  });
  pod.history.pulling[imageVolumeKey('v')] = true;
  expect(pod.settle().starts).toEqual(['other']);
  delete pod.history.pulling[imageVolumeKey('v')];
  expect(pod.settle().starts).toEqual(['other', 'app']);
});

test.each([{ image: 'web:2' }, cpu('200m')])('the change %j begins a new back-off', (change) => {
  const pod = crashing().change('app', change).settle();
  expect(pod.status('app')).toMatchObject({ state: { running: {} }, restartCount: 4 });
  expect(pod.exit('app', 1).settle().status('app')?.state?.waiting?.message).toContain('back-off 10s');
});

test('a new image waits neither for the pull back-off of the old one, nor does it use the result of its pull', () => {
  const pod = crashing();
  pod.history.pulling['app'] = true;
  pod.change('app', { image: 'web:2' }).settle();
  delete pod.history.pulling['app'];
  pod.history.pulled['app'] = 'sha256:old';
  pod.history.holds['app'] = { reason: 'ErrImagePull', message: '', sinceMs: pod.nowMs, untilMs: pod.nowMs + 300_000 };
  expect(pod.settle().status('app')).toMatchObject({ state: { running: {} }, image: 'web:2' });
  expect(pod.history.pulled['app']).toBeUndefined();
});

test('a running init container is resized in place', () => {
  const pod = new SimulatedPod({ initContainers: [{ name: 'init', ...cpu('100m') }], containers: [{ name: 'app' }] });
  const before = pod.settle().pod;
  pod.change('init', cpu('200m'));
  expect(findPendingAllocation(before, pod.pod)?.containers.get('init')).toEqual(cpu('100m').resources);
  expect(pod.sync()).toMatchObject([{ type: 'resizeContainer', name: 'init', settings: { cpuQuotaUs: 20_000 } }]);
  expect(pod.status('init')).toMatchObject({ allocatedResources: { cpu: '200m' }, ...cpu('100m') });
  expect(pod.pod.status?.conditions?.map(({ type }) => type)).toContain('PodResizeInProgress');
  expect(pod.settle().status('init')).toMatchObject({ restartCount: 0, ...cpu('200m') });
  expect(pod.pod.status?.conditions?.map(({ type }) => type)).not.toContain('PodResizeInProgress');
});

test('a container can have the name "constructor"', () => {
  expect(new SimulatedPod({ containers: [{ name: 'constructor' }] }).settle().pod.status?.phase).toBe('Running');
});

test('the termination messages of all containers share 12 KiB', () => {
  const containers = Array.from({ length: 12 }, (_, index) => ({ name: `c${index}` }));
  const pod = new SimulatedPod({ restartPolicy: 'Never', containers }).settle();
  for (const { name } of containers) pod.exit(name, 1, 'é'.repeat(2048));
  expect(pod.settle().status('c0')?.state?.terminated?.message).toBe('é'.repeat(512));
});
