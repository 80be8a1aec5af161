import type { Pod, Secret } from '@wherry/api';
import { recordPodEvent } from '../events.ts';
import { readNodeCredentials } from '../images/node-credentials.ts';
import { findRegistryCredentials, type RegistryCredentials } from '../images/registry-credentials.ts';
import type { ImageLookup, PullResult, WantedImage } from './core/core-handle.ts';
import type { KubeletComponents } from './kubelet-components.ts';
import type { PodHandle } from './pod-handle.ts';

interface ImageRequest {
  readonly image: string;
  /** Undefined for a pod of another node, which gets no events from this one. */
  readonly record?: WantedImage['record'];
}

export function lookUpImage(worker: PodHandle, pod: Pod, { image, pullPolicy }: WantedImage): Promise<ImageLookup> {
  return worker.parts.images.findLocally(image, pullPolicy, async () => (await pullSecrets(worker, pod)).secrets);
}

/** Pulls an image with the logins of the pod, of the node and of credential providers. */
export async function pullImage(worker: PodHandle, pod: Pod, wanted: WantedImage): Promise<PullResult | undefined> {
  const { parts } = worker;
  const { image } = wanted;
  const signal = worker.whileNeeding(image);
  const beganMs = parts.now();
  const { secrets, missing } = await pullSecrets(worker, pod);
  const logins = await findLogins(parts, wanted, secrets);
  const failure = await parts.images.pull(image, logins, signal);
  if (signal.aborted) return undefined;
  const now = parts.now();
  const found = failure === undefined ? await parts.images.inspect(image) : undefined;
  if (found !== undefined) return { id: found.id, durationMs: now - beganMs };
  if (missing.length > 0) {
    const message = `Unable to retrieve some image pull secrets (${missing.join(', ')}); attempting to pull the image may not succeed.`;
    recordPodEvent(parts, pod, 'Warning', 'FailedToRetrieveImagePullSecret', message);
  }
  const message = failure?.error ?? 'image not found after the pull';
  return { message, sinceMs: now, untilMs: now + (failure?.delayMs ?? worker.steps.retryMs) };
}

/** Returns the logins for an image, in the order in which to try them. */
export async function findLogins(
  parts: KubeletComponents,
  wanted: ImageRequest,
  secrets: readonly Secret[],
): Promise<RegistryCredentials[]> {
  const ofPod = findRegistryCredentials(wanted.image, secrets);
  const ofNode = await readNodeCredentials(wanted.image, parts.rootDir, parts.log);
  return [...ofPod, ...ofNode, ...(await askProviders(parts, wanted))];
}

/** Reads the imagePullSecrets of a pod. Those that cannot be read are skipped, because the registry may not need them. */
async function pullSecrets({ parts }: PodHandle, pod: Pod): Promise<{ secrets: Secret[]; missing: string[] }> {
  const { namespace = '' } = pod.metadata;
  const read = async (name: string): Promise<Secret | undefined> => {
    try {
      return (await parts.objects.fetch(namespace, { configMaps: new Set(), secrets: new Set([name]) })).secret(name);
    } catch (error) {
      parts.log.warn({ pod: pod.metadata.name, namespace, secret: name, err: error }, 'image pull secret not read');
      return undefined;
    }
  };
  // Charts often leave an entry with an empty name.
  const names = [...new Set(pod.spec.imagePullSecrets?.flatMap(({ name }) => name || []))];
  const found = await Promise.all(names.map(read));
  const missing = names.filter((_, index) => found[index] === undefined);
  return { secrets: found.filter((secret) => secret !== undefined), missing };
}

/** As in upstream, the pull goes on without the logins of a provider that has failed. */
async function askProviders(parts: KubeletComponents, wanted: ImageRequest): Promise<RegistryCredentials[]> {
  const { image } = wanted;
  const failed = ({ message, cause }: Error): [] => {
    parts.log.warn({ image, reason: message, output: cause }, 'registry logins not provided');
    wanted.record?.('Warning', 'FailedToRetrieveImagePullSecret', `No login for image "${image}": ${message}`);
    return [];
  };
  const asked = parts.credentialProviders.map((provider) => provider.credentialsFor(image, parts.now()).catch(failed));
  return (await Promise.all(asked)).flat();
}
