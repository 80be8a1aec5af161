import { createHash } from 'node:crypto';
import {
  csiDrivers,
  nodes,
  parseUniqueVolumeName,
  persistentVolumeClaims,
  persistentVolumes,
  volumeAttachments,
  type CsiVolumeId,
  type Node,
  type PersistentVolume,
  type Pod,
  type VolumeAttachment,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { mayRunContainers, podsUsingClaim } from '../persistent-volume/claim-users.ts';
import type { Cache, ViewSources } from '../runner/controller.ts';

/** The objects that belong to one volume of a storage system. */
export interface AttachView {
  readonly id: CsiVolumeId;
  /** The PersistentVolumes with this driver and handle. */
  readonly volumes: readonly PersistentVolume[];
  /** The pods that need the volume on their nodes. Empty if the driver attaches no volumes. */
  readonly users: readonly VolumeUser[];
  readonly attachments: readonly VolumeAttachment[];
  /** The nodes of the users and the attachments, and those that list the volume as attached. */
  readonly nodes: ReadonlyMap<string, Node | undefined>;
  readonly memory: AttachMemory | undefined;
}

export interface VolumeUser {
  readonly pod: Pod;
  readonly volume: PersistentVolume;
}

export interface AttachMemory {
  /** The nodes that may have an attachment, even if the cache does not show it. */
  readonly attachedTo: readonly string[];
  /** For each node with an attachment that no pod needs, the time at which this was first seen. */
  readonly unwantedSince: ReadonlyMap<string, number>;
}

/** Returns the name of a VolumeAttachment. Kubelets compute the same name to read it. */
export function attachmentName({ driver, volumeHandle }: CsiVolumeId, nodeName: string): string {
  return `csi-${createHash('sha256').update(`${volumeHandle}${driver}${nodeName}`).digest('hex')}`;
}

/** Whether a pod is on a node and may still run containers. */
export function needsVolumes(pod: Pod | undefined): boolean {
  return pod !== undefined && Boolean(pod.spec.nodeName) && mayRunContainers(pod);
}

/** Reads the objects of the volume whose unique name is `key`. */
export async function readAttachView(
  key: string,
  { cache, live, memory }: ViewSources<AttachMemory>,
): Promise<AttachView | undefined> {
  const id = parseUniqueVolumeName(key);
  if (id === undefined) return undefined;
  // An outdated cache must not hide an attachment, so only the apiserver can tell that a known one is gone.
  const uncached = (memory?.attachedTo ?? [])
    .map((nodeName) => attachmentName(id, nodeName))
    .filter((name) => cache.get(volumeAttachments, name) === undefined);
  const confirmed = await Promise.all(uncached.map((name) => live.get(volumeAttachments, undefined, name)));

  const volumes = cache.byIndex(persistentVolumes, 'csiVolume', key);
  const users = volumes.flatMap((volume) => usersOf(volume, cache));
  const nodeNames = new Set([
    ...users.map(({ pod }) => pod.spec.nodeName ?? ''),
    ...cache.byIndex(nodes, 'attachedVolume', key).map(keyOf),
    ...(memory?.attachedTo ?? []),
  ]);
  const found = [
    ...confirmed,
    ...cache.byIndex(volumeAttachments, 'csiVolume', key),
    ...volumes.flatMap(({ metadata }) => cache.byIndex(volumeAttachments, 'volume', metadata.name)),
    ...[...nodeNames].map((nodeName) => cache.get(volumeAttachments, attachmentName(id, nodeName))),
  ].filter((attachment) => attachment !== undefined);
  const attachments = [...new Map(found.map((attachment) => [attachment.metadata.name, attachment])).values()];
  for (const { spec } of attachments) nodeNames.add(spec.nodeName);
  if (nodeNames.size === 0) return undefined;
  const nodesByName = new Map([...nodeNames].map((name) => [name, cache.get(nodes, name)]));
  return { id, volumes, users, attachments, nodes: nodesByName, memory };
}

/** Returns the pods for which a volume must be attached. */
export function usersOf(volume: PersistentVolume, cache: Cache): VolumeUser[] {
  const { csi } = volume.spec;
  if (csi === undefined || cache.get(csiDrivers, csi.driver)?.spec.attachRequired === false) return [];
  const { namespace = '', name = '', uid } = volume.spec.claimRef ?? {};
  const claim = cache.get(persistentVolumeClaims, `${namespace}/${name}`);
  if (claim === undefined || claim.metadata.uid !== uid || claim.spec.volumeName !== volume.metadata.name) return [];
  return podsUsingClaim(claim, cache)
    .filter(needsVolumes)
    .map((pod) => ({ pod, volume }));
}
