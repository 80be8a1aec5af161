import type { Pod, ResourceRequirements } from '@wherry/api';
import { describe, expect, test } from 'vitest';
import { evictionMessage } from './eviction-message.ts';
import type { PodUsage } from './pod-usage.ts';
import { rankPodsForEviction } from './rank-pods.ts';
import { findExceededStorageLimit, hasStorageLimit } from './storage-limits.ts';

interface Use {
  readonly priority?: number;
  readonly resources?: ResourceRequirements;
  readonly memoryBytes?: number;
  readonly rootfsBytes?: number;
  readonly logBytes?: number;
  readonly cacheBytes?: number;
  readonly sizeLimit?: string;
  readonly processes?: number;
}

/** A pod with one container and the volume `cache`. */
function pod(name: string, use: Use): PodUsage {
  const { priority, resources, memoryBytes = 0, rootfsBytes = 0, logBytes = 0, cacheBytes = 0, processes = 1 } = use;
  const spec: Pod['spec'] = {
    containers: [{ name: 'app', resources }],
    volumes: [{ name: 'cache', emptyDir: { sizeLimit: use.sizeLimit } }],
    priority,
  };
  return {
    pod: { metadata: { name }, spec },
    containers: [{ name: 'app', memoryBytes, rootfsBytes, logBytes }],
    volumes: new Map([['cache', cacheBytes]]),
    processes,
    inodes: 0,
  };
}

describe('the order of evictions', () => {
  const namesOf = (pods: Pod[]): string[] => pods.map(({ metadata }) => metadata.name);

  test('for memory, pods above their request come first, then low priority, then high usage', () => {
    const requests = { memory: '100' };
    const pods = [
      pod('within', { resources: { requests }, memoryBytes: 90, priority: -5 }),
      pod('important', { resources: { requests }, memoryBytes: 900, priority: 10 }),
      pod('small', { resources: { requests }, memoryBytes: 110 }),
      pod('large', { memoryBytes: 150 }),
    ];
    expect(namesOf(rankPodsForEviction('memory.available', pods, false))).toEqual([
      'large',
      'small',
      'important',
      'within',
    ]);
  });

  test('for the disk, only files on the filesystem that is full count', () => {
    const pods = [pod('layers', { rootfsBytes: 900 }), pod('logs', { logBytes: 500, cacheBytes: 1 })];
    expect(namesOf(rankPodsForEviction('nodefs.available', pods, false))).toEqual(['layers', 'logs']);
    expect(namesOf(rankPodsForEviction('nodefs.available', pods, true))).toEqual(['logs', 'layers']);
    expect(namesOf(rankPodsForEviction('imagefs.available', pods, true))).toEqual(['layers', 'logs']);
  });

  test('for processes, priority comes before the number of processes', () => {
    const pods = [
      pod('many', { processes: 99, priority: 1 }),
      pod('few', { processes: 1 }),
      pod('some', { processes: 9 }),
    ];
    expect(namesOf(rankPodsForEviction('pid.available', pods, false))).toEqual(['some', 'few', 'many']);
  });
});

test('the message has the threshold, and the containers that use more than they requested', () => {
  const threshold = {
    signal: 'memory.available',
    amount: { value: 100 * 2 ** 20 },
    graceMs: 0,
    minReclaim: { value: 0 },
  } as const;
  const usage = pod('p', { resources: { requests: { memory: '1Ki' } }, memoryBytes: 2 ** 20 });
  const observations = { 'memory.available': { available: 50 * 2 ** 20, capacity: 2 ** 30 } };
  expect(evictionMessage(threshold, observations, usage)).toBe(
    'The node was low on resource: memory. Threshold quantity: 100Mi, available: 50Mi. ' +
      'Container app was using 1Mi, request is 1Ki, has larger consumption of memory. ',
  );
});

describe('limits of local storage', () => {
  const limits = { 'ephemeral-storage': '1Ki' };

  test('a volume may not exceed its sizeLimit', () => {
    expect(findExceededStorageLimit(pod('p', { sizeLimit: '1Ki', cacheBytes: 1024 }), false)).toBeUndefined();
    expect(findExceededStorageLimit(pod('p', { sizeLimit: '1Ki', cacheBytes: 1025 }), false)).toEqual({
      signal: 'emptydirfs.limit',
      message: 'Usage of EmptyDir volume "cache" exceeds the limit "1Ki". ',
    });
  });

  test('files of containers, logs and volumes together may not exceed the limits of the containers', () => {
    const use = { resources: { limits }, rootfsBytes: 500, logBytes: 500 };
    expect(findExceededStorageLimit(pod('p', { ...use, cacheBytes: 24 }), false)).toBeUndefined();
    expect(findExceededStorageLimit(pod('p', { ...use, cacheBytes: 25 }), false)).toEqual({
      signal: 'ephemeralpodfs.limit',
      message: 'Pod ephemeral local storage usage exceeds the total limit of containers 1Ki. ',
    });
  });

  test('a container may not exceed its own limit, even if the others use less', () => {
    const usage = pod('p', { resources: { limits }, rootfsBytes: 2000 });
    const idle = { name: 'idle', resources: { limits: { 'ephemeral-storage': '1Mi' } } };
    const both = { ...usage, pod: { ...usage.pod, spec: { containers: [...usage.pod.spec.containers, idle] } } };
    expect(findExceededStorageLimit(both, false)).toEqual({
      signal: 'ephemeralcontainerfs.limit',
      message: 'Container app exceeded its local ephemeral storage limit "1Ki". ',
    });
    expect(findExceededStorageLimit(both, true)).toBeUndefined();
  });

  test('a sidecar may not exceed its limit', () => {
    const usage = pod('p', { resources: { limits }, rootfsBytes: 2000 });
    const initContainers = usage.pod.spec.containers.map((container) => ({ ...container, restartPolicy: 'Always' }));
    const withSidecar = { ...usage.pod, spec: { initContainers, containers: [{ name: 'main' }] } };
    expect(hasStorageLimit(withSidecar)).toBe(true);
    expect(findExceededStorageLimit({ ...usage, pod: withSidecar }, false)?.signal).toBe('ephemeralcontainerfs.limit');
  });

  test('files are only measured for pods with a limit', () => {
    expect(hasStorageLimit(pod('p', {}).pod)).toBe(false);
    expect(hasStorageLimit(pod('p', { sizeLimit: '1Ki' }).pod)).toBe(true);
    expect(hasStorageLimit(pod('p', { resources: { limits } }).pod)).toBe(true);
  });
});
