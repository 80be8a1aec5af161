import { endpoints, isPodReady, type Pod, pods } from '@wherry/api';
import { poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import type { Host } from '../../config/host.ts';

/** Namespace of the add-ons. */
const namespace = 'kube-system';
const appImage = /^wherry\/[\w-]+:1$/;
/** Prefix of the image IDs that kubelets report. */
const runtime = /^docker:\/\//;
/** Label of a new pod until it belongs to the ReplicaSet of the pod that it replaces. */
const successorLabel = 'wherry.io/successor';
const readyTimeoutMs = 180_000;

/** Function that returns the hash of an image's content. `image` is a name or an ID. */
export type ImageContentHash = (image: string) => Promise<string | undefined>;

/**
 * Replaces the pods of add-ons that run an earlier image on this host. Each host builds the images itself, under names
 * that do not change, so the Deployments do not notice a new image.
 *
 * An eviction alone would interrupt cluster DNS if no other node answers its queries. A control plane then starts the
 * new pod first. A worker may not create pods, so it keeps the old one.
 * @returns messages about pods that could not be replaced
 */
export async function replaceOutdatedPods(
  client: RestClient,
  { nodeName, role }: Pick<Host, 'nodeName' | 'role'>,
  contentOf: ImageContentHash,
): Promise<{ replaced: string[]; problems: string[] }> {
  const resource = client.resource(pods);
  const { items } = await resource.list({ namespace, fieldSelector: `spec.nodeName=${nodeName}` });
  const replaced: string[] = [];
  const problems: string[] = [];
  for (const pod of items) {
    const { name, labels = {} } = pod.metadata;
    try {
      // An interrupted upgrade has left this pod behind.
      if (successorLabel in labels) await resource.delete(name, { namespace });
      if (!(await isOutdated(pod, contentOf))) continue;
      if (labels['k8s-app'] !== 'kube-dns' || (await hasDnsOnOtherNodes(client, nodeName))) await evict(client, pod);
      else if (role === 'control-plane') await replaceWithoutGap(client, pod);
      else
        throw new Error(
          `no other node answers DNS queries. When all hosts are upgraded, run "kubectl -n ${namespace} rollout restart deployment cluster-dns"`,
        );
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

/** Reads the Endpoints, because kubelets may read neither EndpointSlices nor the pods of other nodes. */
async function hasDnsOnOtherNodes(client: RestClient, nodeName: string): Promise<boolean> {
  try {
    const { subsets = [] } = await client.resource(endpoints).get('kube-dns', { namespace });
    return subsets.some(({ addresses = [] }) => addresses.some((address) => address.nodeName !== nodeName));
  } catch (error) {
    if (isStatusReason(error, 'NotFound')) return false;
    throw error;
  }
}

async function evict(client: RestClient, { metadata: { name, uid } }: Pod): Promise<void> {
  const deleteOptions = { preconditions: { uid } };
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace }, deleteOptions };
  await client.resource(pods).createSubresource(name, 'eviction', eviction, { namespace });
}

/**
 * Starts a copy of a pod on the same node, evicts the pod when the copy is ready, and gives the copy to its ReplicaSet.
 * A rollout of the Deployment could choose a node that still has the earlier image.
 */
async function replaceWithoutGap(client: RestClient, pod: Pod): Promise<void> {
  const resource = client.resource(pods);
  const { generateName = `${pod.metadata.name}-`, annotations, labels = {}, ownerReferences } = pod.metadata;
  // Without this label, the Service selects the copy, but the ReplicaSet does not count it.
  const { 'pod-template-hash': _, ...others } = labels;
  const {
    metadata: { name },
  } = await resource.create({
    metadata: { name: '', generateName, namespace, annotations, labels: { ...others, [successorLabel]: '' } },
    spec: { ...pod.spec, ephemeralContainers: undefined },
  });
  const isReady = async (): Promise<boolean> => {
    const { status } = await resource.get(name, { namespace });
    if (status?.phase === 'Failed') throw new Error(`its successor failed: ${status.message ?? status.reason}`);
    return isPodReady({ status });
  };
  try {
    if (!(await poll(isReady, { timeoutMs: readyTimeoutMs, intervalMs: 250 })))
      throw new Error(`its successor was not ready after ${readyTimeoutMs / 1000} s`);
    await evict(client, pod);
  } catch (error) {
    await resource.delete(name, { namespace });
    throw error;
  }
  // The ReplicaSet may have created another pod by now. It deletes that one, because it is not ready.
  const metadata = { labels: { ...labels, [successorLabel]: null }, ownerReferences };
  await resource.patch(name, { metadata }, { type: 'merge', namespace });
}
