import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { containerLabels } from './docker/settings/labels.ts';
import { ContainerCache } from './container-cache.ts';

const podUid = 'u1';
const owner = { home: '/h', node: 'n' };

function inspected(id: string, running: boolean, type: 'podsandbox' | 'container') {
  return {
    Id: id,
    Created: '2026-01-01T00:00:00Z',
    Image: 'sha256:1',
    Config: {
      Image: 'i',
      Labels: { [containerLabels.podUid]: podUid, [containerLabels.type]: type, [containerLabels.containerName]: 'c' },
    },
    HostConfig: { NetworkMode: 'host' },
    State: { Running: running, Pid: 1, StartedAt: '', FinishedAt: '', ExitCode: 0, OOMKilled: false },
  };
}

test('an inspection that ends late does not replace a newer one', async () => {
  const answers = [Promise.withResolvers(), Promise.withResolvers()];
  let calls = 0;
  const docker = { getContainer: () => ({ inspect: () => answers[calls++]?.promise }) } as unknown as Docker;
  const containerCache = new ContainerCache(docker, owner, { address: () => undefined }, () => undefined);
  const refreshes = [containerCache.refresh('s'), containerCache.refresh('s')];
  answers[1]?.resolve(inspected('s', true, 'podsandbox'));
  await refreshes[1];
  answers[0]?.resolve(inspected('s', false, 'podsandbox'));
  await refreshes[0];
  expect(containerCache.pod(podUid).sandboxes[0]?.running).toBe(true);
});

test('after a restart of the engine, the end of a sandbox is known before that of its containers', async () => {
  let isRunning = true;
  const all = { c: 'container', s: 'podsandbox' } as const;
  const docker = {
    listContainers: () =>
      Object.entries(all).map(([Id, type]) => ({
        Id,
        Labels: { [containerLabels.type]: type },
        State: isRunning ? 'running' : 'exited',
      })),
    getContainer: (id: keyof typeof all) => ({ inspect: async () => inspected(id, isRunning, all[id]) }),
  } as unknown as Docker;
  const seen: unknown[] = [];
  const containerCache: ContainerCache = new ContainerCache(docker, owner, { address: () => undefined }, () => {
    const { sandboxes, containers } = containerCache.pod(podUid);
    if (!isRunning) seen.push([sandboxes[0]?.running, containers[0]?.state]);
  });
  await containerCache.relist();
  isRunning = false;
  await containerCache.relist();
  expect(seen[0]).toEqual([false, 'running']);
});

test('a container that is newer than the list is kept, and one that is gone is forgotten', async () => {
  let exists = true;
  const gone = Object.assign(new Error('no such container'), { statusCode: 404 });
  const inspect = async () => (exists ? inspected('c', true, 'container') : Promise.reject(gone));
  const docker = { listContainers: () => [], getContainer: () => ({ inspect }) } as unknown as Docker;
  const containerCache = new ContainerCache(docker, owner, { address: () => undefined }, () => undefined);
  await containerCache.refresh('c');
  await containerCache.relist();
  expect(containerCache.pod(podUid).containers).toHaveLength(1);
  exists = false;
  await containerCache.relist();
  expect(containerCache.pod(podUid).containers).toEqual([]);
});
