import type { Pod } from '@wherry/api';
import { eventually } from '@wherry/harness/wait';
import { expect, test, vi } from 'vitest';
import { CsiScene } from '../testing/csi-scene.ts';
import { podShutdown, type PodShutdownOptions } from './pod-shutdown.ts';

const hourMs = 3_600_000;
const refuse = () => Promise.reject(new Error('busy'));

/** A node with a pod that uses a CSI volume, and the critical pod of the driver. Their containers end at once. */
async function startNode() {
  const scene = await CsiScene.start();
  const { server } = await scene.startDriver();
  await scene.createClaim();
  const app = await scene.createPod('app');
  const driver = await scene.createPod('driver', { priorityClassName: 'system-node-critical' });
  await eventually(() => scene.setUp(app));
  const stopDriver = vi.fn(() => scene.callNames);
  const workers = [workerOf(app, () => void scene.volumes.release(app.metadata.uid!)), workerOf(driver, stopDriver)];
  const log = { info: vi.fn(), warn: vi.fn() };
  const parts = {
    log,
    rootDir: scene.rootDir,
    recorder: { event: vi.fn() },
    node: () => ({ spec: { taints: [{ key: 'node.kubernetes.io/not-ready' }] } }),
    containerCache: { pod: () => ({ containers: [], sandboxes: [] }) },
    statuses: { isWritten: () => true },
  };
  const options = { parts, manager: { workers }, csi: scene.csi, setShuttingDown: vi.fn() };
  const shutDown = (gracePeriodMs: number) =>
    podShutdown({ ...options, gracePeriodMs } as unknown as PodShutdownOptions).stop(new AbortController().signal);
  // The kubelet repeats an unmount until it succeeds, which would go on during later tests.
  const unmounted = () => scene.volumes.release(app.metadata.uid!);
  return { scene, unmounted, server, driver, stopDriver, log, shutDown };
}

function workerOf(pod: Pod, stop: () => unknown) {
  const history = { released: false };
  const shutDown = (): void => {
    history.released = true;
    stop();
  };
  return { uid: pod.metadata.uid, pod, history, shutDown };
}

test('a CSI driver stops only after it has unmounted the volumes of ordinary pods', async () => {
  const { scene, stopDriver, shutDown } = await startNode();
  scene.faults['NodeUnstageVolume'] = vi.fn(() => Promise.resolve({})).mockImplementationOnce(refuse);

  await shutDown(hourMs);

  expect(stopDriver).toHaveReturnedWith(['Stage', 'Publish', 'Unpublish', 'Unstage', 'Unstage']);
});

test('a volume that a critical pod also uses does not delay the shutdown', async () => {
  const { scene, driver, stopDriver, shutDown } = await startNode();
  await eventually(() => scene.setUp(driver));

  await shutDown(hourMs);

  expect(stopDriver).toHaveReturnedWith(['Stage', 'Publish', 'Publish', 'Unpublish']);
});

test('a driver that has ended does not delay the shutdown', async () => {
  const { scene, unmounted, server, stopDriver, shutDown } = await startNode();
  server[Symbol.dispose]();

  await shutDown(hourMs);

  expect(stopDriver).toHaveBeenCalled();
  await scene.startDriver();
  await unmounted();
});

test('a driver that cannot unmount delays the shutdown only for the grace period', async () => {
  const { scene, unmounted, stopDriver, log, shutDown } = await startNode();
  scene.faults['NodeUnpublishVolume'] = refuse;

  await shutDown(3);

  expect(stopDriver).toHaveBeenCalled();
  expect(log.warn).toHaveBeenCalledWith({}, 'CSI volumes not unmounted in time for the shutdown');
  delete scene.faults['NodeUnpublishVolume'];
  await unmounted();
});
