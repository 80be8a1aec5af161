import {
  folderFinalizer,
  isNodeReady,
  sharedVolumes,
  type Node,
  type PersistentVolume,
  type Pod,
  type SharedFolder,
} from '@wherry/api';
import { markUsed } from '../local-path/first-use.ts';
import { annotate } from '../local-path/folder-volume.ts';
import type { PatchStep, Plan } from '../runner/plan.ts';

export interface SharedVolumeView {
  readonly name: string;
  /** Undefined if the volume is deleted. A node can still have a request for it. */
  readonly volume: PersistentVolume | undefined;
  /** The pods that mount the volume. Empty if the volume is already marked as used. */
  readonly users: readonly Pod[];
  readonly nodes: readonly Node[];
  readonly attempts: RemovalAttempts | undefined;
}

/** The attempts to remove the folder of one volume. */
export interface RemovalAttempts {
  readonly failures: number;
  /** After a failure: the time of the next request. */
  readonly retryAtMs?: number;
  /** After a request: the time at which it has failed if its node does not answer. */
  readonly answerDueAtMs?: number;
}

const firstRetryMs = 1_000;
const maxRetryMs = 300_000;
const noNodeRetryMs = 30_000;
/** A kubelet reports a failure before this time. Older kubelets and upstream's never answer. */
const answerTimeoutMs = 900_000;

/** Records the first use of a volume, and deletes a released one after a kubelet has removed its folder. */
export function reclaim(view: SharedVolumeView, now: number): Plan<RemovalAttempts> {
  const { volume, users, nodes } = view;
  const patch = withdrawRequests(view);
  if (volume === undefined) return { patch };
  const keepsFolder = volume.spec.persistentVolumeReclaimPolicy !== 'Delete';
  const hasEnded = keepsFolder ? volume.metadata.deletionTimestamp !== undefined : volume.status?.phase === 'Released';
  if (!hasEnded) return { patch: [...patch, ...markUsed(volume, users)] };
  if (keepsFolder || isFolderRemoved(view, volume)) return { patch, ...deleteVolume(volume) };
  const asked = nodes.find((node) => requestOn(node, view) !== undefined);
  return asked === undefined ? requestRemoval(view, volume, now) : awaitRemoval(view, volume, asked, now);
}

function isFolderRemoved(view: SharedVolumeView, volume: PersistentVolume): boolean {
  if (!volume.metadata.finalizers?.includes(folderFinalizer)) return true;
  return view.nodes.some((node) => requestOn(node, view) === sharedVolumes.removedAnswer);
}

/** Asks the ready nodes in turn, because some may have no NFS client or no access. The exporting node comes first. */
function requestRemoval(view: SharedVolumeView, volume: PersistentVolume, now: number): Plan<RemovalAttempts> {
  const { failures = 0, retryAtMs = now } = view.attempts ?? {};
  if (now < retryAtMs) return { remember: view.attempts, requeueAfterMs: retryAtMs - now };
  const exporter = volume.metadata.annotations?.[sharedVolumes.nodeAnnotation];
  const rankOf = ({ metadata }: Node): string => (metadata.name === exporter ? '' : metadata.name);
  const ready = view.nodes.filter((node) => isNodeReady(node)).sort((a, b) => rankOf(a).localeCompare(rankOf(b)));
  const node = ready[failures % ready.length];
  if (node === undefined) return { requeueAfterMs: noNodeRetryMs };
  const { nfs, mountOptions = [] } = volume.spec;
  const folder: SharedFolder = { server: nfs?.server ?? '', path: nfs?.path ?? '', mountOptions };
  return {
    patch: [annotate(node, annotationOf(view), JSON.stringify(folder))],
    remember: { failures, answerDueAtMs: now + answerTimeoutMs },
  };
}

function awaitRemoval(
  view: SharedVolumeView,
  volume: PersistentVolume,
  node: Node,
  now: number,
): Plan<RemovalAttempts> {
  const { failures = 0, answerDueAtMs = now + answerTimeoutMs } = view.attempts ?? {};
  const answer = requestOn(node, view);
  const hasFailed = answer !== undefined && answer.startsWith(sharedVolumes.failurePrefix);
  if (!hasFailed && isNodeReady(node) && now < answerDueAtMs)
    return { remember: { failures, answerDueAtMs }, requeueAfterMs: answerDueAtMs - now };
  const reason = hasFailed ? answer.slice(sharedVolumes.failurePrefix.length) : 'its kubelet does not answer';
  const message = `the node ${node.metadata.name} has not removed the folder of the volume: ${reason}`;
  return {
    patch: withdrawRequests(view),
    events: [{ about: volume, type: 'Warning', reason: 'VolumeFailedDelete', message }],
    remember: { failures: failures + 1, retryAtMs: now + Math.min(firstRetryMs * 2 ** failures, maxRetryMs) },
  };
}

function deleteVolume(volume: PersistentVolume): Plan<never> {
  const { name, uid, deletionTimestamp, finalizers = [] } = volume.metadata;
  const metadata = { ...volume.metadata, finalizers: finalizers.filter((one) => one !== folderFinalizer) };
  const resource = 'persistentvolumes';
  return {
    update: finalizers.includes(folderFinalizer) ? [{ resource, object: { ...volume, metadata } }] : [],
    delete: deletionTimestamp === undefined ? [{ resource, namespace: undefined, name, uid }] : [],
  };
}

function withdrawRequests(view: SharedVolumeView): PatchStep[] {
  const asked = view.nodes.filter((node) => requestOn(node, view) !== undefined);
  return asked.map((node) => annotate(node, annotationOf(view), null));
}

function requestOn({ metadata }: Node, view: SharedVolumeView): string | undefined {
  return metadata.annotations?.[annotationOf(view)];
}

function annotationOf({ name }: SharedVolumeView): string {
  return `${sharedVolumes.removalAnnotationPrefix}${name}`;
}
