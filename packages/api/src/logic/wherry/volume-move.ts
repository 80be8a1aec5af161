import type { Secret } from '../../types/core/config.ts';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import type { Pod } from '../../types/core/pod.ts';
import { parseAnnotation } from './json-annotation.ts';

/**
 * Constants of `wherry volume move`. The command records each step in the PersistentVolume, and gives tasks to the two
 * kubelets. A kubelet accepts only the tasks that this record allows.
 */
export const volumeMove = {
  /** Annotation of a PersistentVolume: its `VolumeMove`, as JSON. */
  annotation: 'local-path.wherry.io/move',
  /** Annotation of a PersistentVolume: the nodes that may have outdated data at its path, separated by commas. */
  staleNodesAnnotation: 'local-path.wherry.io/stale-on',
  /** Annotation of a PersistentVolume: the node that it has left without a copy of its data, as in a restore. */
  uncopiedNodeAnnotation: 'local-path.wherry.io/not-copied-from',
  /** Annotation of a replacement record: the PersistentVolume to create, as JSON. */
  replacementAnnotation: 'local-path.wherry.io/replacement',
  /** The protocol to which the connection of a task is upgraded. */
  protocol: 'wherry-volume-move.v1',
  /** The header of a task with the secret of the command's run. */
  secretHeader: 'wherry-move-secret',
} as const;

/**
 * - `copying`: pods run on the source, and the target copies the folder.
 * - `stopping`: no pod may start. The running ones are evicted, and the target copies the rest and verifies all.
 * - `switching`: no pod may start. The copy gets the volume's path, and the PersistentVolume is replaced.
 * - `finishing`: pods run on the target. The source sets its folder aside, and the reclaim policy is restored.
 */
export type VolumeMoveStep = 'copying' | 'stopping' | 'switching' | 'finishing';

export interface VolumeMove {
  readonly version: 1;
  readonly id: string;
  readonly step: VolumeMoveStep;
  readonly from: string;
  readonly to: string;
  /** Whether the data comes from a backup, because the source is lost. */
  readonly isRestore: boolean;
  /** The name of a folder on the target that becomes the volume. Nothing is copied then. */
  readonly existingFolder?: string | undefined;
  /** The policy that the volume gets back. During the move it has `Retain`. */
  readonly reclaimPolicy: string;
  /** The SHA-256 of the secret of the latest run of the command. Earlier runs can do nothing more. */
  readonly secretHash: string;
}

export type VolumeTask =
  | 'prepare'
  | 'prepare-pod'
  | 'send'
  | 'release'
  | 'receive'
  | 'unpack'
  | 'activate'
  | 'keep-copy'
  | 'clean-up'
  | 'remove';

/** The input of the task `prepare-pod`. The target may not read these objects, because the pod is not on it yet. */
export interface PodToPrepare {
  readonly pod: Pod;
  readonly pullSecrets: readonly Secret[];
}

export interface VolumeTaskProgress {
  readonly activity: 'copying' | 'verifying';
  readonly bytes: number;
  readonly totalBytes?: number | undefined;
}

/** A line of JSON that a kubelet sends each second during a task. The last one has `result` or `error`. */
export interface VolumeTaskReport {
  readonly progress?: VolumeTaskProgress | undefined;
  /** A remark for the user, which may be empty. */
  readonly result?: string;
  readonly error?: string;
}

/** Returns the path of the apiserver that leads to a task of a kubelet. */
export function volumeTaskPath(node: string, folder: string, task: VolumeTask): string {
  return `/api/v1/nodes/${node}/proxy/volumes/${folder}/${task}`;
}

/** Returns the unfinished move of a volume. Undefined also for a record that is damaged or has another version. */
export function volumeMoveOf({ metadata }: PersistentVolume): VolumeMove | undefined {
  const move = parseAnnotation<VolumeMove>(metadata.annotations?.[volumeMove.annotation]);
  return move?.version === 1 ? move : undefined;
}

/** Whether no pod may start with the volume. A record that cannot be read counts as such a step. */
export function isHeldByMove(volume: PersistentVolume): boolean {
  if (volume.metadata.annotations?.[volumeMove.annotation] === undefined) return false;
  const step = volumeMoveOf(volume)?.step;
  return step !== 'copying' && step !== 'finishing';
}

export function staleNodesOf({ metadata }: PersistentVolume): string[] {
  return metadata.annotations?.[volumeMove.staleNodesAnnotation]?.split(',') ?? [];
}

/**
 * The node of a PersistentVolume cannot change, so a move deletes it and creates it again. Meanwhile, a replacement
 * record keeps the new one. The record is a PersistentVolume too, because its writer chooses a path of a host.
 */
export function replacementRecordName(volume: string): string {
  return `${volume}.replacement`;
}

/** Returns the PersistentVolume that a replacement record keeps, or undefined for any other volume. */
export function replacementOf({ metadata }: PersistentVolume): PersistentVolume | undefined {
  return parseAnnotation(metadata.annotations?.[volumeMove.replacementAnnotation]);
}
