import type { Pod } from '@wherry/api';
import { inSpan } from '@wherry/basics';
import { isConnectionError } from '../../runtime/runtime-error.ts';
import type { CoreHandle, WantedImage } from './core-handle.ts';

/**
 * Returns the id of an image if it can be used now. Otherwise, starts a pull in the background, which wakes the worker
 * when it has ended. If the pull policy forbids a pull, the reason and the time of the next attempt are stored in the
 * pod's history.
 */
export async function findImage(worker: CoreHandle, pod: Pod, wanted: WantedImage): Promise<string | undefined> {
  const { parts, history, steps } = worker;
  const { key, image } = wanted;
  const pulled = history.pulled[key];
  if (pulled !== undefined) {
    delete history.pulled[key];
    return pulled;
  }
  const hold = (reason: string, message: string): void => {
    const sinceMs = parts.now();
    history.holds[key] = { reason, message, sinceMs, untilMs: sinceMs + steps.retryMs };
  };
  const found = await steps.lookUpImage(pod, wanted).catch((error: unknown) => {
    if (isConnectionError(error)) throw error;
    const message = `Failed to inspect image "${image}": ${(error as Error).message}`;
    return { outcome: 'refused', reason: 'ImageInspectError', message } as const;
  });
  if (found.outcome === 'present') {
    const message = `Container image "${image}" already present on machine and can be accessed by the pod`;
    wanted.record('Normal', 'Pulled', message);
    return found.id;
  }
  if (found.outcome === 'refused') {
    const { reason, message } = found;
    wanted.record('Warning', reason === 'ErrImageNeverPull' ? reason : 'InspectFailed', message);
    wanted.record('Warning', 'Failed', `Error: ${reason}`);
    hold(reason, message);
    return undefined;
  }
  wanted.record('Normal', 'Pulling', `Pulling image "${image}"`);
  if (found.outcome === 'pulled') {
    recordPulled(wanted, undefined);
    return found.id;
  }
  history.pulling[key] = true;
  const attributes = { 'container.image.name': image };
  inSpan('runtime.v1.ImageService/PullImage', () => pull(worker, pod, wanted), attributes).catch((error: unknown) => {
    parts.log.error({ image, err: error }, 'image pull failed');
    hold('ErrImagePull', (error as Error).message);
  });
  return undefined;
}

async function pull(worker: CoreHandle, pod: Pod, wanted: WantedImage): Promise<void> {
  const { history } = worker;
  const { key, image } = wanted;
  try {
    const result = await worker.steps.pullImage(pod, wanted);
    if (result === undefined) return;
    if ('id' in result) {
      recordPulled(wanted, result.durationMs);
      history.pulled[key] = result.id;
      return;
    }
    wanted.record('Warning', 'Failed', `Failed to pull image "${image}": ${result.message}`);
    wanted.record('Warning', 'Failed', 'Error: ErrImagePull');
    const backOffMessage = `Back-off pulling image "${image}": ErrImagePull: ${result.message}`;
    history.holds[key] = { ...result, reason: 'ErrImagePull', backOffMessage };
  } finally {
    delete history.pulling[key];
    worker.wake();
  }
}

function recordPulled(wanted: WantedImage, durationMs: number | undefined): void {
  const took = durationMs === undefined ? '' : `${(durationMs / 1000).toFixed(3)}s`;
  const times = took && ` in ${took} (${took} including waiting)`;
  wanted.record('Normal', 'Pulled', `Successfully pulled image "${wanted.image}"${times}`);
}
