import type { Pod } from '@wherry/api';
import type { PodAction } from '../pod/plan/action.ts';
import type { ObservedPod } from '../pod/state/observed-pod.ts';
import { readySandbox } from '../pod/state/pod-properties.ts';
import { killContainer } from './kill-container.ts';
import type { PodHandle } from './pod-handle.ts';
import { resizeContainer, resizePod } from './resize-container.ts';
import { createSandbox, toPendingSandbox, type PendingSandbox } from './sandbox.ts';
import { startContainers } from './start-container.ts';
import { releasePod, tearDownPod } from './tear-down.ts';

type Start = Extract<PodAction, { type: 'startContainer' }>;

/**
 * Executes the actions of a plan. Containers are removed, stopped and resized one after another. Then the sandbox and
 * all new containers are started in parallel.
 */
export async function executeActions(
  worker: PodHandle,
  pod: Pod,
  observed: ObservedPod,
  actions: readonly PodAction[],
): Promise<void> {
  const starts: Start[] = [];
  const existing = readySandbox(observed);
  let sandbox: PendingSandbox | undefined = existing && toPendingSandbox(existing);
  for (const action of actions) {
    switch (action.type) {
      case 'removeContainer':
      case 'stopSandbox':
        await worker.parts.containerCache.remove(action.id);
        break;
      case 'killContainer':
        killContainer(worker, pod, action);
        break;
      case 'resizeContainer':
        await resizeContainer(worker, pod, action);
        break;
      case 'resizePod':
        await resizePod(worker);
        break;
      case 'createSandbox':
        sandbox = createSandbox(worker, pod, action.attempt, action.changed);
        break;
      case 'startContainer':
        starts.push(action);
        break;
      case 'release':
        await releasePod(worker, pod);
        break;
      case 'tearDown':
        await tearDownPod(worker, pod);
        break;
    }
  }
  const creates = actions.some((action) => action.type === 'createSandbox');
  if (sandbox === undefined || (starts.length === 0 && !creates)) return;
  await startContainers(worker, pod, observed, sandbox, starts);
}
