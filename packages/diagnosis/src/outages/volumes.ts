import type { PodSpec } from '@wherry/api';
import { nodeReachesVolume } from '@wherry/api/pod-logic';
import { shellWord } from '@wherry/basics/shell-word';
import { excludeNodes, preferredNodes } from '../checks/scheduling/node-rules.ts';
import { note, onlyIf } from '../repairs/commands.ts';
import { localClaimOf, volumeCommand, volumesByName, type LocalClaim } from '../repairs/local-volumes.ts';
import { allContainers } from '../repairs/pod-templates.ts';
import { listNames, namesOf } from '../wording.ts';
import type { Incident, OutageExplanation, WorkloadIncident } from './outage.ts';

/** The types of volumes in which a pod leaves no data behind. */
const temporaryTypes = ['configMap', 'secret', 'projected', 'downwardAPI', 'emptyDir', 'ephemeral', 'image'] as const;

/** Names a volume with lasting data that the pods can write to, such as `the claim data`. */
export function writtenVolumeOf(spec: PodSpec): string | undefined {
  const mounts = allContainers(spec).flatMap(({ volumeMounts = [] }) => volumeMounts);
  const written = spec.volumes?.find((volume) => {
    if (temporaryTypes.some((type) => volume[type]) || volume.persistentVolumeClaim?.readOnly) return false;
    const own = mounts.filter(({ name }) => name === volume.name);
    // A block device has no mount.
    return own.length === 0 || own.some(({ readOnly }) => !readOnly);
  });
  if (written?.persistentVolumeClaim) return `the claim ${written.persistentVolumeClaim.claimName}`;
  return written && `the volume ${written.name}`;
}

export function explainSharedServer({ lostSharedClaims }: Incident): OutageExplanation {
  const names = (field: 'name' | 'node') => listNames([...new Set(lostSharedClaims.map((claim) => claim[field]))]);
  return {
    reason: 'SharedServerLost',
    cause: `The NFS server of the claim ${names('name')} is on ${names('node')}. Pods on all nodes wait until it returns.`,
    prevention: note(
      `Keep the files on an NFS server outside the cluster. Until then, back up the volumes of ${names('node')}.`,
    ),
  };
}

/** Explains pods with a volume that none of the remaining nodes can reach. */
export function explainLocalVolumes(incident: WorkloadIncident): OutageExplanation | undefined {
  const { action, before, remaining, displaced, pod, place, wasAway, object } = incident;
  const volumes = (displaced.length > 0 ? displaced : [pod]).flatMap(({ spec }) => spec.volumes ?? []);
  const claims = [...new Set(volumes.flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []))]
    .flatMap((name) => before.get('PersistentVolumeClaim', name, object.namespace) ?? [])
    .filter(({ spec }) => {
      const volume = volumesByName(before).get(spec.volumeName ?? '');
      return volume !== undefined && !remaining.list('Node').some((node) => nodeReachesVolume(node, volume));
    });
  if (claims.length === 0) return undefined;
  const cause = `The data of the claim ${listNames(namesOf(claims))} is available only on ${place}.`;
  const movable = claims.flatMap((claim) => localClaimOf(before, claim) ?? []);
  const reason = action === 'lose' ? 'VolumeOnLostNode' : 'VolumeNode';
  if (movable.length < claims.length)
    return { reason, cause, prevention: note('Copy the data to a volume that other nodes can reach too.') };
  if (action === 'drain') return { reason, cause, prevention: moveCommands(incident, movable) };
  const advice = [`Keep backups outside ${place}. With one, wherry volume restore starts the pod on another node.`];
  if (wasAway)
    advice.push('To avoid the outage, keep files in a shared claim on a NAS, and let a database replicate itself.');
  return { reason, cause, prevention: advice.map(note).join('\n') };
}

/** The target must accept the pod before the drain, and still have room for it after the other pods have moved. */
function moveCommands(incident: WorkloadIncident, claims: readonly LocalClaim[]): string {
  const { before, remaining, displaced, pod, place } = incident;
  const excluded = namesOf(excludeNodes(remaining, pod).flatMap(({ nodes }) => nodes));
  const target = namesOf(preferredNodes(before, displaced[0] ?? pod)).find(
    (name) => remaining.get('Node', name) !== undefined && !excluded.includes(name),
  );
  const advice = target
    ? 'Move the data before the drain. The pod stops for a moment:'
    : 'No other node can run the pod. Provide one, and move the data there:';
  return [
    note(advice),
    volumeCommand('move', claims, '--to', target ?? 'NODE'),
    onlyIf(
      'To move all volumes during the drain instead',
      `wherry drain ${shellWord(place)} --move-volumes --ignore-daemonsets`,
    ),
  ].join('\n');
}
