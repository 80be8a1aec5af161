import { expect, onTestFinished, test, vi } from 'vitest';
import type { ObservedContainer } from '../pod/state/observed-pod.ts';
import { ContainerCache } from './container-cache.ts';
import type { RuntimeStatus, ContainerRuntime } from './container-runtime.ts';
import { RuntimeError } from './runtime-error.ts';

const pod = { uid: 'u1', name: 'p', namespace: 'default', graceSeconds: 30 };

function sandbox(running: boolean): RuntimeStatus {
  return { kind: 'sandbox', pod, sandbox: { id: 's', attempt: 0, running, pid: 1, createdAtMs: 0, hostNetwork: true } };
}

function container(fields: Partial<ObservedContainer>): RuntimeStatus {
  return { kind: 'container', pod, container: { id: 'c', startError: '', ...fields } as ObservedContainer };
}

function cacheOf(runtime: Partial<ContainerRuntime>, onChange = (): void => undefined): ContainerCache {
  return new ContainerCache(runtime as ContainerRuntime, { hostIPs: [], of: () => [] }, onChange);
}

test('an inspection that ends late does not replace a newer one', async () => {
  const answers = [Promise.withResolvers<RuntimeStatus>(), Promise.withResolvers<RuntimeStatus>()];
  let calls = 0;
  const cache = cacheOf({ status: async () => answers[calls++]?.promise });
  const refreshes = [cache.refresh('s'), cache.refresh('s')];
  answers[1]?.resolve(sandbox(true));
  await refreshes[1];
  answers[0]?.resolve(sandbox(false));
  await refreshes[0];
  expect(cache.pod(pod.uid).sandboxes[0]?.running).toBe(true);
});

test('after a restart of the runtime, the end of a sandbox is known before that of its containers', async () => {
  let state: 'running' | 'exited' = 'running';
  const runtime = {
    list: async () => ['c', 's'].map((id) => ({ id, isSandbox: id === 's', state })),
    status: async (id: string) => (id === 's' ? sandbox(state === 'running') : container({ state })),
  };
  const seen: unknown[] = [];
  const cache: ContainerCache = cacheOf(runtime, () => {
    const { sandboxes, containers } = cache.pod(pod.uid);
    if (state === 'exited') seen.push([sandboxes[0]?.running, containers[0]?.state]);
  });
  await cache.relist();
  state = 'exited';
  await cache.relist();
  expect(seen[0]).toEqual([false, 'running']);
});

test('a container whose start hangs does not hide the others', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const cache = cacheOf({
    list: async () => [
      { id: 'hangs', isSandbox: false, state: 'created' },
      { id: 'c', isSandbox: false, state: 'running' },
    ],
    status: async (id) => (id === 'c' ? container({ state: 'running' }) : Promise.withResolvers<undefined>().promise),
  });
  await Promise.all([cache.relist(), vi.advanceTimersByTimeAsync(30_000)]);
  expect(cache.pod(pod.uid).containers).toHaveLength(1);
});

test('a container that is newer than the list is kept, and one that is gone is forgotten', async () => {
  let status: RuntimeStatus | undefined = container({ state: 'running' });
  const cache = cacheOf({ list: async () => [], status: async () => status });
  await cache.refresh('c');
  await cache.relist();
  expect(cache.pod(pod.uid).containers).toHaveLength(1);
  status = undefined;
  await cache.relist();
  expect(cache.pod(pod.uid).containers).toEqual([]);
});

test('the user of a container is still known after the container has exited', async () => {
  const user = { uid: 7, gid: 8 };
  const answers = [container({ state: 'running', user }), container({ state: 'exited' })];
  const cache = cacheOf({ status: async () => answers.shift() });
  await cache.refresh('c');
  await cache.refresh('c');
  expect(cache.pod(pod.uid).containers).toMatchObject([{ state: 'exited', user }]);
});

test('sandboxes and containers are removed with their own calls, and leave the cache', async () => {
  const calls: string[] = [];
  const cache = cacheOf({
    status: async (id) => (id === 's' ? sandbox(true) : container({})),
    removeSandbox: async (id) => void calls.push(`sandbox ${id}`),
    removeContainer: async (id) => void calls.push(`container ${id}`),
  });
  for (const id of ['s', 'c']) await cache.refresh(id);
  for (const id of ['s', 'c']) await cache.remove(id);
  expect([calls, cache.podUids()]).toEqual([['sandbox s', 'container c'], []]);
});

test('a container that cannot be inspected does not hide the changes of others', async () => {
  const cache = cacheOf({
    list: async () => ['broken', 'c'].map((id) => ({ id, isSandbox: false, state: 'exited' })),
    status: async (id) => (id === 'c' ? container({ state: 'exited' }) : Promise.reject(new RuntimeError('no layer'))),
  });
  await expect(cache.relist()).rejects.toThrow('no layer');
  expect(cache.pod(pod.uid).containers).toMatchObject([{ state: 'exited' }]);
});
