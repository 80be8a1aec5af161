import { type Pod, pods } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';

/** Namespace of the add-ons. */
const systemNamespace = 'kube-system';
const appImage = /^wherry\/[\w-]+:1$/;
/** Prefix of the image IDs that kubelets report. */
const runtime = /^docker:\/\//;

/** Function that returns the hash of an image's content. `image` is a name or an ID. */
export type ImageContentHash = (image: string) => Promise<string | undefined>;

/**
 * Replaces the pods of add-ons that run an earlier image on this host. Each host builds the images itself, under names
 * that do not change, so the Deployments do not notice a new image.
 * @returns messages about pods that could not be replaced
 */
export async function replaceOutdatedPods(
  client: RestClient,
  nodeName: string,
  contentOf: ImageContentHash,
): Promise<{ replaced: string[]; problems: string[] }> {
  const resource = client.resource(pods);
  const { items } = await resource.list({ namespace: systemNamespace, fieldSelector: `spec.nodeName=${nodeName}` });
  const replaced: string[] = [];
  const problems: string[] = [];
  for (const pod of items) {
    if (!(await isOutdated(pod, contentOf))) continue;
    const { name, namespace, uid } = pod.metadata;
    const deleteOptions = { preconditions: { uid } };
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions };
    try {
      await resource.createSubresource(name, 'eviction', eviction, { namespace });
      replaced.push(name);
    } catch (error) {
      if (isStatusReason(error, 'NotFound') || isStatusReason(error, 'Conflict')) continue;
      problems.push(`pod ${namespace}/${name} still runs the earlier image: ${(error as Error).message}`);
    }
  }
  return { replaced, problems };
}

async function isOutdated({ metadata, spec, status }: Pod, contentOf: ImageContentHash): Promise<boolean> {
  // Without a controller, nothing would create the pod again.
  const isReplaceable = metadata.ownerReferences?.some(({ controller }) => controller === true) === true;
  if (!isReplaceable || metadata.deletionTimestamp !== undefined) return false;
  for (const { name, image = '' } of spec.containers) {
    const running = status?.containerStatuses?.find((one) => one.name === name)?.imageID;
    // A container that has not started yet will use the new image.
    if (!appImage.test(image) || !running) continue;
    if ((await contentOf(running.replace(runtime, ''))) !== (await contentOf(image))) return true;
  }
  return false;
}
