import { isPodTerminal } from '@wherry/api';
import { poll } from '@wherry/basics';
import { nodeReference } from '../events.ts';
import { isCritical, runningContainers } from '../pod/state/pod-properties.ts';
import { nfsShutdownMs, unmountNfsForShutdown } from '../volumes/nfs/shutdown.ts';
import type { CsiPlugin } from '../volumes/csi-plugin.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import type { PodManager } from '../worker/pod-manager.ts';
import type { PodWorker } from '../worker/pod-worker.ts';
import type { ShutdownHandler } from './follow-shutdown.ts';

export interface PodShutdownOptions {
  readonly parts: KubeletComponents;
  readonly manager: PodManager;
  readonly csi: CsiPlugin;
  /** The time for all pods, including the critical ones. */
  readonly gracePeriodMs: number;
  /** The time for critical pods; 0 for a third of the whole time. */
  readonly criticalPeriodMs: number;
  /** Makes the node not ready and closes it for new pods, or undoes that. */
  setShuttingDown(isShuttingDown: boolean): void;
}

const taintTimeoutMs = 3_000;
/** A container gets two more seconds if its preStop hook has used up the grace period. */
const killTimeoutMs = 3_000;
const reportTimeoutMs = 6_000;
const intervalMs = 100;

/** Stops the pods of a node that shuts down: first the ordinary ones, then the critical ones, which those may need. */
export function podShutdown(options: PodShutdownOptions): ShutdownHandler {
  const { parts, manager, gracePeriodMs } = options;
  const criticalMs = options.criticalPeriodMs || gracePeriodMs / 3;
  const announce = (isShuttingDown: boolean, message: string): void => {
    options.setShuttingDown(isShuttingDown);
    parts.recorder.event(nodeReference(parts.nodeName), 'Normal', 'Shutdown', message);
  };
  return {
    limitMs: taintTimeoutMs + gracePeriodMs + 2 * killTimeoutMs + nfsShutdownMs + reportTimeoutMs,
    async stop(signal) {
      parts.log.info({ node: parts.nodeName }, 'node is shutting down');
      announce(true, 'Shutdown manager detected shutdown event');
      // Without the taint, the scheduler would send the replacements of the pods to this node, which rejects them.
      const isTainted = () => parts.node()?.spec.taints?.some(({ key }) => key === 'node.kubernetes.io/not-ready');
      await poll(isTainted, { timeoutMs: taintTimeoutMs, intervalMs, signal });
      const active = manager.workers.filter(({ pod, history }) => !history.released && !isPodTerminal(pod));
      const { ordinary = [], critical = [] } = Object.groupBy(active, ({ pod }) =>
        isCritical(pod) ? 'critical' : 'ordinary',
      );
      await stopPodsAndUnmount(options, ordinary, gracePeriodMs - criticalMs, signal);
      await stopPods(parts, critical, criticalMs, signal);
      const stuck = active
        .map(({ uid }) => uid)
        .filter((uid) => runningContainers(parts.containerCache.pod(uid)).length > 0);
      await unmountNfsForShutdown(parts.rootDir, stuck, parts.log).catch((err: unknown) =>
        parts.log.warn({ err }, 'nfs volumes not unmounted for the shutdown'),
      );
      const isReported = ({ uid, history }: PodWorker): boolean =>
        history.released && parts.containerCache.pod(uid).sandboxes.length === 0 && parts.statuses.isWritten(uid);
      await poll(() => active.every(isReported), { timeoutMs: reportTimeoutMs, intervalMs, signal });
      parts.log.info({ pods: active.length }, 'pods stopped for the shutdown');
    },
    resume: () => announce(false, 'Shutdown manager detected shutdown cancellation'),
  };
}

/** CSI drivers are usually critical pods. They must unmount the volumes of the other pods before they stop. */
async function stopPodsAndUnmount(
  { parts, csi }: PodShutdownOptions,
  workers: readonly PodWorker[],
  periodMs: number,
  signal: AbortSignal,
): Promise<void> {
  const uids = new Set(workers.map(({ uid }) => uid));
  const [, hasUnmounted] = await Promise.all([
    stopPods(parts, workers, periodMs, signal),
    poll(() => !csi.hasPendingUnmounts(uids), { timeoutMs: periodMs + killTimeoutMs, intervalMs, signal }),
  ]);
  if (!hasUnmounted) parts.log.warn({}, 'CSI volumes not unmounted in time for the shutdown');
}

async function stopPods(
  { containerCache, log }: KubeletComponents,
  workers: readonly PodWorker[],
  periodMs: number,
  signal: AbortSignal,
): Promise<void> {
  for (const worker of workers) worker.shutDown(Math.floor(periodMs / 1000));
  const isRunning = ({ uid }: PodWorker): boolean => runningContainers(containerCache.pod(uid)).length > 0;
  await poll(() => !workers.some(isRunning), { timeoutMs: periodMs + killTimeoutMs, intervalMs, signal });
  for (const { pod } of workers.filter(isRunning)) {
    log.warn({ pod: pod.metadata.name, namespace: pod.metadata.namespace }, 'pod not stopped in time for the shutdown');
  }
}
