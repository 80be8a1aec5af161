import type { Deployment, Pod } from '@wherry/api';
import { expect, test, vi } from 'vitest';
import { podProblem, waitForWorkloads, workloadStatus } from './workload-status.ts';

function pod(waiting: { reason: string; message?: string } | undefined, conditions: object[] = []): Pod {
  const containerStatuses = waiting === undefined ? [] : [{ name: 'main', state: { waiting } }];
  return {
    metadata: { name: 'web-1', namespace: 'kube-system' },
    status: { containerStatuses, conditions },
  } as unknown as Pod;
}

function deployment(status: object): Deployment {
  const metadata = { name: 'web', namespace: 'kube-system', generation: 2 };
  return { kind: 'Deployment', metadata, spec: { replicas: 1 }, status } as unknown as Deployment;
}

test('a pod that does not start says why', () => {
  const missing = { reason: 'ErrImageNeverPull', message: 'Container image "a:1" is not present' };
  expect(podProblem(pod(missing))).toEqual({
    message: 'pod kube-system/web-1: ErrImageNeverPull: Container image "a:1" is not present',
    isLasting: true,
  });
  expect(podProblem(pod({ reason: 'ErrImagePull', message: 'timeout' }))?.isLasting).toBe(false);
  expect(podProblem(pod({ reason: 'ContainerCreating' }))).toBeUndefined();
  const ended = pod(undefined);
  const state = { terminated: { reason: 'StartError', message: 'no such file', exitCode: 128 } };
  ended.status!.containerStatuses = [{ name: 'main', state, ready: false, restartCount: 0, image: '', imageID: '' }];
  expect(podProblem(ended)?.message).toBe('pod kube-system/web-1: StartError: no such file');
  expect(podProblem(pod(undefined))).toBeUndefined();
  const condition = {
    type: 'PodScheduled',
    status: 'False',
    reason: 'Unschedulable',
    message: '0/1 nodes are available',
  };
  expect(podProblem(pod(undefined, [condition]))?.message).toBe(
    'pod kube-system/web-1: Unschedulable: 0/1 nodes are available',
  );
});

test('an old pod that is ready does not hide that the new one has no image', () => {
  const pods = [pod(undefined), pod({ reason: 'ErrImagePull' }), pod({ reason: 'ImagePullBackOff' })];
  const status = { observedGeneration: 2, replicas: 2, readyReplicas: 1, updatedReplicas: 1, availableReplicas: 1 };
  expect(workloadStatus(deployment(status), pods)).toEqual({
    ready: 1,
    wanted: 1,
    isDone: false,
    problem: { message: 'pod kube-system/web-1: ImagePullBackOff', isLasting: true },
  });
  expect(workloadStatus(deployment({ ...status, replicas: 1 }), pods)).toMatchObject({
    isDone: true,
    problem: undefined,
  });
});

test('a missing image ends the wait early, but not before the kubelet has looked for it again', async () => {
  let nowMs = 0;
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const waitForPodReadyAt = (readyMs: number): Promise<void> => {
    const status = { observedGeneration: 2, replicas: 1, updatedReplicas: 1 };
    const get = async () => deployment({ ...status, availableReplicas: (nowMs += 15_000) < readyMs ? 0 : 1 });
    const list = async () => ({ items: [pod({ reason: 'ErrImageNeverPull' })] });
    return waitForWorkloads({ resource: () => ({ get, list }) } as never, [deployment({})], { timeoutMs: 600_000 });
  };
  await waitForPodReadyAt(30_000);
  await expect(waitForPodReadyAt(300_000)).rejects.toThrow('ErrImageNeverPull');
});

test('a wait for one pod ends when the first pod is ready', async () => {
  let reads = 0;
  const get = async () => deployment({ observedGeneration: 2, replicas: 2, readyReplicas: reads++ });
  const client = { resource: () => ({ get, list: async () => ({ items: [] }) }) };
  await waitForWorkloads(client as never, [deployment({})], { timeoutMs: 600_000, enoughPods: 1 });
  expect(reads).toBe(2);
});
