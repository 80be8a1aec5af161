import {
  isPodActive,
  lastBackupOf,
  nodeReachesVolume,
  nodes,
  persistentVolumes,
  pods,
  sharedVolumes,
  type PersistentVolume,
  type Pod,
} from '@wherry/api';
import { keyOf, refOf } from '@wherry/diagnosis';
import type { NodeVolume } from '@wherry/rehearsal/report';
import type { Objects, VolumeSource } from '../copy/objects.ts';
import type { Original } from '../copy/original.ts';

/** Folders that every host has. They hold no data of a workload. */
export const systemPath = /^\/($|(dev|proc|sys|run|etc|lib|usr|var\/run|var\/log|var\/lib\/kubelet)(\/|$))/;

/** Returns the volumes whose data exists only on some nodes. */
export function volumesOn({ objects, source }: Original, names: readonly string[]): NodeVolume[] {
  const podsThere = objects.list(pods).filter((pod) => isPodActive(pod) && names.includes(pod.spec.nodeName ?? ''));
  const usedOn = new Map(
    podsThere.flatMap((pod) => objects.claimsOf(pod).map(({ volume }) => [volume, pod.spec.nodeName])),
  );
  const persistent = objects.list(persistentVolumes).flatMap((volume): NodeVolume[] => {
    const node = homeOf(objects, volume) ?? (volume.spec.hostPath && usedOn.get(volume));
    if (!node || !names.includes(node) || volume.status?.phase === 'Available') return [];
    const { name = '', namespace } = volume.spec.claimRef ?? {};
    const object =
      volume.status?.phase === 'Bound' ? { kind: 'PersistentVolumeClaim', name, namespace } : refOf(volume);
    const last = lastBackupOf(volume);
    const ageSeconds = Math.max(0, Math.round((source.nowMs - Date.parse(last?.time ?? '')) / 1_000));
    return [
      { object, node, backup: last && ageSeconds >= 0 ? { ageSeconds, node: last.node, file: last.file } : undefined },
    ];
  });
  const folders = podsThere.flatMap((pod) => hostFoldersOf(objects, pod));
  return [
    ...persistent,
    ...new Map(folders.map((one) => [`${keyOf(one.object)} ${one.node} ${one.hostPath}`, one])).values(),
  ];
}

/** Returns the NFS volumes of a pod whose server is one of some nodes. */
export function sharedClaimsOn(objects: Objects, pod: Pod, names: readonly string[]): { name: string; node: string }[] {
  if (names.length === 0) return [];
  const claimed = objects.claimsOf(pod).map(({ claim, volume }) => ({
    name: claim.metadata.name,
    node: volume && serverOf(objects, volume),
  }));
  const inline = (pod.spec.volumes ?? []).map(({ name, nfs }) => ({ name, node: nodeAt(objects, nfs?.server) }));
  return [...claimed, ...inline].flatMap(({ name, node }) => (node && names.includes(node) ? [{ name, node }] : []));
}

/** Returns the addresses or names of the NFS servers of a pod. */
export function nfsServersOf(objects: Objects, pod: Pod): string[] {
  return objects.volumeSourcesOf(pod).flatMap((source) => nfsServerOf(source) ?? []);
}

function nfsServerOf({ nfs, csi }: VolumeSource): string | undefined {
  return nfs?.server ?? csi?.volumeAttributes?.['server'];
}

function homeOf(objects: Objects, volume: PersistentVolume): string | undefined {
  const terms = volume.spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  // A disk in a zone of a cloud outlives the only node of that zone.
  const isOfHost = terms.some(({ matchExpressions, matchFields }) =>
    (matchFields ?? matchExpressions)?.some(({ key }) => !/(zone|region|location)$/.test(key)),
  );
  const reaching = isOfHost ? objects.list(nodes).filter((node) => nodeReachesVolume(node, volume)) : [];
  return serverOf(objects, volume) ?? (reaching.length === 1 ? reaching[0]?.metadata.name : undefined);
}

function serverOf(objects: Objects, { metadata, spec }: PersistentVolume): string | undefined {
  return metadata.annotations?.[sharedVolumes.nodeAnnotation] ?? nodeAt(objects, nfsServerOf(spec));
}

function nodeAt(objects: Objects, address: string | undefined): string | undefined {
  if (address === undefined) return undefined;
  return objects.list(nodes).find(({ status }) => status?.addresses?.some((one) => one.address === address))?.metadata
    .name;
}

/** A pod that moves to another node finds an empty folder there. */
function hostFoldersOf(objects: Objects, pod: Pod): NodeVolume[] {
  const object = objects.workloadOf(pod);
  if (object.kind === 'DaemonSet' || object.kind === 'StaticPod') return [];
  const written = pod.spec.containers.flatMap(({ volumeMounts = [] }) => volumeMounts).filter((one) => !one.readOnly);
  return (pod.spec.volumes ?? []).flatMap(({ name, hostPath }) => {
    const hasData = hostPath && !systemPath.test(hostPath.path) && written.some((mount) => mount.name === name);
    return hasData ? [{ object, node: pod.spec.nodeName ?? '', hostPath: hostPath.path }] : [];
  });
}
