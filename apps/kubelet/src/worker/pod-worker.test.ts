import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConfigMap, Pod } from '@wherry/api';
import { waitForAbort } from '@wherry/basics';
import { eventually } from '@wherry/harness/wait';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SimulatedPod } from '../testing/simulated-pod.ts';
import { VolumeManager } from '../volumes/volume-manager.ts';
import type { KubeletComponents } from './kubelet-components.ts';
import { PodWorker } from './pod-worker.ts';

const pod: Pod = {
  metadata: { name: 'p', namespace: 'default', uid: 'u' },
  spec: {
    containers: [{ name: 'app', image: 'web', volumeMounts: [{ name: 'v', mountPath: '/v' }] }],
    volumes: [{ name: 'v', configMap: { name: 'settings' } }],
  },
};

/** Returns the worker of a pod whose sandbox is ready. Its clock stands still, so no delay of a container ends. */
function createWorker() {
  const rootDir = mkdtempSync(join(tmpdir(), 'pod-worker-'));
  const { observed: running, nowMs } = new SimulatedPod(pod.spec).settle();
  const startContainer = vi.fn();
  const configMap = vi.fn<() => ConfigMap | undefined>();
  const volumes = new VolumeManager(rootDir);
  const idle = () => undefined;
  const parts = {
    rootDir,
    volumes,
    hostIPs: [],
    dns: { resolvConf: '', clusterDns: [] },
    now: () => nowMs,
    network: idle,
    services: () => [],
    runtime: { info: {}, createContainer: async () => running.containers[0]?.id, startContainer },
    containerCache: {
      pod: () => (startContainer.mock.calls.length > 0 ? running : { ...running, containers: [] }),
      refresh: idle,
    },
    images: { findLocally: async () => ({ outcome: 'present', id: 'web' }), userOf: () => '' },
    damagedImages: { findContainers: async () => [] },
    objects: { fetch: () => ({ configMap }), watch: idle, unwatch: idle },
    tokens: { fetch: idle, forget: idle },
    claims: { fetch: idle, forget: idle },
    certificates: { read: () => new Map(), forget: idle },
    devices: { requestsOf: () => [], withHealth: (_pod: Pod, status: unknown) => status },
    cgroups: { adjustContainers: idle },
    prober: { keepOnly: idle, ensure: idle, verdict: idle },
    probeMetrics: { forget: idle },
    statuses: { stored: idle, observe: idle, set: idle, forget: idle },
    metrics: { countTerminations: idle, podStarted: idle, podSynced: idle },
    recorder: { event: idle },
    log: { warn: idle, error: console.error },
  };
  const worker = new PodWorker(parts as unknown as KubeletComponents, pod, idle, idle);
  onTestFinished(() => {
    worker.end();
    rmSync(rootDir, { recursive: true, maxRetries: 3 });
  });
  const publish = (text: string): undefined => {
    configMap.mockReturnValue({ metadata: { name: 'settings' }, data: { text } });
    worker.refreshVolumes();
  };
  const mounted = () => readFileSync(join(volumes.readyVolumes('u').get('v')!.path, 'text'), 'utf8');
  return { parts, worker, configMap, startContainer, publish, mounted };
}

test('a container starts at once if its object arrives while an attempt without the object fails', async () => {
  const { worker, configMap, publish } = createWorker();
  configMap.mockImplementationOnce(() => publish('first'));
  worker.wake();
  await eventually(() => expect(worker.reported?.phase).toBe('Running'));
});

test('a change of an object during the start of the first container reaches the volume', async () => {
  const { startContainer, publish, mounted } = createWorker();
  startContainer.mockImplementation(() => publish('second'));
  publish('first');
  await eventually(() => expect(mounted()).toBe('second'));
});

const deleted = { ...pod, metadata: { ...pod.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' } };

test.for<[string, (worker: PodWorker) => void]>([
  ['deleted', (worker) => worker.update(deleted)],
  ['deleted by force', (worker) => worker.remove(pod)],
  ['stopped for a shutdown', (worker) => worker.shutDown(1)],
])('a pod that is %s during the creation of its container ends without a start or a warning', async ([, end]) => {
  const { worker, parts, startContainer, publish } = createWorker();
  const cleanUp = vi.fn();
  Object.assign(worker.steps, { tearDown: cleanUp, release: cleanUp });
  const warn = vi.spyOn(parts.log, 'warn');
  parts.runtime.createContainer = async () => {
    warn.mockClear();
    end(worker);
    return 'id';
  };
  publish('first');
  await eventually(() => cleanUp.mock.calls.length + startContainer.mock.calls.length > 0);
  expect(startContainer).not.toHaveBeenCalled();
  expect(warn).not.toHaveBeenCalled();
});

test('a pod stops waiting for a pull when it gets another image, or is deleted', async () => {
  const { worker, parts, publish } = createWorker();
  const waiting = new Set<string>();
  const pull = async (image: string, _logins: unknown, signal = new AbortController().signal) => {
    waiting.add(image);
    await waitForAbort(signal);
    waiting.delete(image);
  };
  Object.assign(parts, { credentialProviders: [], images: { findLocally: async () => ({ outcome: 'pull' }), pull } });
  worker.steps.tearDown = async () => undefined;
  publish('first');
  await eventually(() => expect([...waiting]).toEqual(['web']));
  const spec = { ...pod.spec, containers: [{ name: 'app', image: 'web:2' }] };
  worker.update({ ...pod, spec });
  await eventually(() => expect([...waiting]).toEqual(['web:2']));
  worker.update({ ...deleted, spec });
  await eventually(() => expect([...waiting]).toEqual([]));
});
