import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConfigMap, Pod } from '@wherry/api';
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
    statuses: { stored: idle, set: idle, forget: idle },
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
  return { worker, configMap, startContainer, publish, mounted };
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
