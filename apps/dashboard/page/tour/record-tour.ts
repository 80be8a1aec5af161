import { diagnose, findingsAbout } from '@wherry/diagnosis';
import { createObject } from '../client/objects.ts';
import { pause } from '../client/watch.ts';
import { readCluster } from '../diagnosis/read-cluster.ts';
import { deployment, deployments, service, services } from '../picture/source/sandbox.ts';
import type { LivePicture } from '../picture/view/use-picture.ts';
import { findSteps, type ShownStep } from './steps.ts';

const name = 'hello';
const maxWaitMs = 90_000;
const diagnosisMs = 3_000;
const pollMs = 200;
/** Time to wait for further messages after the pod is ready, such as those of the kube-proxies. */
const settleMs = 1_500;

/**
 * Creates a Deployment and its Service, and returns their messages when the pod is ready.
 * @throws {Error} with the cause if the pod does not get ready
 */
export async function recordTour(picture: LivePicture, namespace: string, signal: AbortSignal): Promise<ShownStep[]> {
  const { timeline } = picture.model;
  timeline.apart = namespace;
  await createObject(services, service(namespace, name));
  await createObject(deployments, deployment(namespace, { name }));
  const own = () => timeline.flights.filter(({ message }) => message.namespace === namespace);
  const isReady = (): boolean => own().some(({ headline }) => headline?.label === 'pod ready');
  for (let waitedMs = pollMs; !isReady(); waitedMs += pollMs) {
    await pause(pollMs, signal);
    signal.throwIfAborted();
    if (waitedMs % diagnosisMs === 0) await requireNoFault(namespace);
    if (waitedMs > maxWaitMs) throw new Error(`The pod was not seen to get ready within ${maxWaitMs / 1000} seconds.`);
  }
  await pause(settleMs, signal);
  return findSteps(own());
}

async function requireNoFault(namespace: string): Promise<void> {
  const [finding] = findingsAbout(diagnose(await readCluster(namespace)), { kind: 'Deployment', namespace, name });
  if (finding !== undefined) throw new Error(`The pod does not get ready. ${finding.cause}`);
}
