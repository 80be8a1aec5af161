import { expect, test } from 'vitest';
import type { ObservedContainer } from '../pod/state/observed-pod.ts';
import { deadContainersToRemove, type PodWithDeadContainers } from './dead-containers.ts';

const defaults = { minAgeMs: 0, maxPerContainer: 1, maxContainers: -1 };
const nowMs = 100;

/** Instances of one container, newest first. The id contains the time of creation. */
function instances(name: string, ...createdAtMs: number[]): ObservedContainer[] {
  return createdAtMs.map(
    (at) => ({ id: `${name}@${at}`, name, state: 'exited', createdAtMs: at }) as ObservedContainer,
  );
}
function pod(containers: ObservedContainer[], hasEnded = false): PodWithDeadContainers {
  return { observed: { sandboxes: [], containers }, hasEnded };
}
const running = { id: 'running', name: 'app', state: 'running', createdAtMs: 90 } as ObservedContainer;

test('by default, each container keeps one exited instance', () => {
  const pods = [pod([running, ...instances('app', 30, 20, 10), ...instances('init', 5)])];
  expect(deadContainersToRemove(pods, defaults, nowMs)).toEqual(['app@20', 'app@10']);
});

test('young containers are kept', () => {
  const pods = [pod([running, ...instances('app', 80, 70, 20, 10)])];
  expect(deadContainersToRemove(pods, { ...defaults, minAgeMs: 50 }, nowMs)).toEqual(['app@10']);
});

test('the newest instance is kept as long as the pod has not ended', () => {
  const policy = { ...defaults, maxPerContainer: 0, maxContainers: 0 };
  expect(deadContainersToRemove([pod(instances('app', 20, 10))], policy, nowMs)).toEqual(['app@10']);
  expect(deadContainersToRemove([pod(instances('app', 20, 10), true)], policy, nowMs)).toEqual(['app@20', 'app@10']);
});

test('the limit of the node is shared by all containers, and the oldest instances are removed first', () => {
  const policy = { ...defaults, maxPerContainer: -1, maxContainers: 3 };
  const pods = [pod(instances('a', 50, 40, 30, 20), true), pod(instances('b', 9), true), pod(instances('c', 8), true)];
  expect(deadContainersToRemove(pods, policy, nowMs)).toEqual(['a@40', 'a@30', 'a@20']);
  expect(deadContainersToRemove(pods, { ...policy, maxContainers: 2 }, nowMs)).toEqual(['a@40', 'a@30', 'a@20', 'c@8']);
});

test('all containers of ended pods can be removed to free disk space', () => {
  const pods = [pod(instances('done', 1), true), pod([running, ...instances('app', 30, 20)])];
  expect(deadContainersToRemove(pods, defaults, nowMs, true)).toEqual(['done@1', 'app@20']);
});
