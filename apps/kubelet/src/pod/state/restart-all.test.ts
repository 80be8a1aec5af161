import type { Container, Pod, PodSpec } from '@wherry/api';
import { expect, test } from 'vitest';
import { SimulatedPod } from '../../testing/simulated-pod.ts';

const restartAll = (operator: string, ...values: number[]) => ({
  action: 'RestartAllContainers',
  exitCodes: { operator, values },
});
const ruled = (name: string, restartPolicy = 'Never', rule = restartAll('In', 42)): Container => ({
  name,
  restartPolicy,
  restartPolicyRules: [rule],
});
const start = (spec: PodSpec): SimulatedPod => new SimulatedPod({ restartPolicy: 'Never', ...spec }).settle();
const condition = ({ status }: Pod) => status?.conditions?.find(({ type }) => type === 'AllContainersRestarting');

/** Returns a pod whose init container has completed, and whose two app containers run. */
function running(): SimulatedPod {
  const pod = start({ initContainers: [{ name: 'init' }], containers: [ruled('source'), { name: 'other' }] });
  return pod.exit('init', 0).settle();
}

test('an exit that matches RestartAllContainers runs all containers again in the same sandbox', () => {
  const pod = running();
  expect(condition(pod.pod)?.status).toBe('False');
  expect(pod.exit('source', 42).sync()).toMatchObject([{ type: 'killContainer', name: 'other', graceSeconds: 0 }]);
  expect(condition(pod.pod)).toMatchObject({ status: 'True', reason: 'RestartAllContainersStarted' });
  expect(pod.status('other')?.ready).toBe(false);
  pod.settle();
  expect(condition(pod.pod)?.status).toBe('False');
  expect(pod.status('other')?.state?.waiting?.reason).toBe('RestartingAllContainers');
  pod.exit('init', 0).settle();
  expect(pod.starts).toEqual(['init', 'source', 'other', 'init', 'source', 'other']);
  expect(pod.actions.filter(({ type }) => type === 'createSandbox')).toHaveLength(1);
  expect(['init', 'source', 'other'].map((name) => pod.status(name)?.restartCount)).toEqual([1, 1, 1]);
  expect(pod.status('source')?.lastState?.terminated?.exitCode).toBe(42);
  expect(pod.reports.map(({ status }) => status?.phase)).not.toContain('Failed');
  pod.exit('source', 0).exit('other', 0).settle();
  expect(condition(pod.pod)).toMatchObject({ status: 'False', reason: 'PodCompleted' });
});

test('another exit code, or an earlier rule that matches, restarts no other container', () => {
  expect(running().exit('source', 1).settle().starts).toEqual(['init', 'source', 'other']);
  const restartPolicyRules = [{ ...restartAll('In', 42), action: 'Restart' }, restartAll('In', 42)];
  const pod = start({ containers: [{ ...ruled('source'), restartPolicyRules }, { name: 'other' }] });
  expect(pod.exit('source', 42).settle().starts).toEqual(['source', 'other', 'source']);
});

test('containers that had already ended run again', () => {
  const pod = running().exit('other', 1).settle().exit('source', 42).settle().exit('init', 0).settle();
  expect(pod.status('other')).toMatchObject({ state: { running: {} }, restartCount: 1 });
});

test('a sidecar restarts an init container that is still running', () => {
  const pod = start({ initContainers: [ruled('watcher', 'Always'), { name: 'init' }], containers: [{ name: 'app' }] });
  expect(pod.exit('watcher', 42).settle().starts).toEqual(['watcher', 'init', 'watcher', 'init']);
  expect(pod.pod.status?.phase).toBe('Pending');
});

test('the exit of a sidecar that is stopped at the end of the pod restarts nothing', () => {
  const pod = start({
    initContainers: [ruled('watcher', 'Always', restartAll('NotIn', 0))],
    containers: [{ name: 'app' }],
  });
  expect(pod.exit('app', 0).settle().starts).toEqual(['watcher', 'app']);
  expect(pod.pod.status?.phase).toBe('Succeeded');
});

test('an init container that fails in a later round fails the pod', () => {
  const pod = running().exit('source', 42).settle().exit('init', 1).settle();
  expect(pod.pod.status?.phase).toBe('Failed');
  expect(condition(pod.pod)).toMatchObject({ status: 'False', reason: 'PodFailed' });
});

test('repeated restarts of all containers have a back-off', () => {
  const pod = start({ containers: [ruled('source')] })
    .exit('source', 42)
    .settle()
    .exit('source', 42)
    .settle();
  expect(pod.status('source')).toMatchObject({ state: { waiting: { reason: 'CrashLoopBackOff' } }, restartCount: 1 });
  expect(pod.wait(10).settle().status('source')?.restartCount).toBe(2);
});

test.each([0, 1, 2, 3])('a restart goes on, once, if the kubelet is killed after %i syncs', (syncs) => {
  const pod = running().exit('source', 42);
  for (let done = 0; done < syncs; done += 1) pod.sync();
  pod.restartKubelet().settle().prune().restartKubelet().settle().exit('init', 0).settle().restartKubelet().settle();
  expect(pod.starts).toEqual(['init', 'source', 'other', 'init', 'source', 'other']);
});

test('ephemeral containers keep running', () => {
  const pod = start({ containers: [ruled('source')], ephemeralContainers: [{ name: 'debug' }] });
  expect(pod.exit('source', 42).settle().status('debug')).toMatchObject({ state: { running: {} }, restartCount: 0 });
});
