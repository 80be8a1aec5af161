/**
 * The kubelet's path that returns a `VolumeFolder` for each folder of a local-path volume on its node, and for each
 * other PersistentVolume that is mounted there and can be measured.
 */
export const volumeFoldersPath = '/stats/volumes';

/**
 * - `current`: the folder that pods mount, named after its PersistentVolume.
 * - `incoming`: an incomplete copy, which a move fills.
 * - `old`: the data that a move has left behind, or that a restore has replaced.
 */
export type VolumeFolderRole = 'current' | 'incoming' | 'old';

export interface VolumeFolder {
  /** The name of the PersistentVolume. */
  readonly volume: string;
  /** The claim, as `namespace/name`. */
  readonly claim: string;
  readonly path: string;
  readonly role: VolumeFolderRole;
  /** Whether the folder is recorded, but does not exist. */
  readonly isMissing: boolean;
  /** The time at which the folder came to this node. Kubelets before 0.5.0 do not report it. */
  readonly arrivalTime?: string | undefined;
  /** Undefined until the folder has been measured. */
  readonly usedBytes?: number | undefined;
  /** The time at which the files were counted. Without it, `usedBytes` is that of the volume's whole file system. */
  readonly countTime?: string | undefined;
  /** The size of the disk, or the enforced size of the volume. */
  readonly capacityBytes?: number | undefined;
  /** The space that pods can still fill. */
  readonly availableBytes?: number | undefined;
  /** The free space of the folder's disk. */
  readonly freeBytes?: number | undefined;
}

/**
 * Parses the names `pvc-UID`, `pvc-UID.incoming`, `pvc-UID.old-TIME` and `pvc-UID.before-restore-TIME`. Returns undefined
 * for all others.
 */
export function parseVolumeFolderName(name: string): Pick<VolumeFolder, 'volume' | 'role'> | undefined {
  const [, volume, suffix] = /^(pvc-[0-9a-f-]{36})(\.incoming|\.(?:old|before-restore)-\d+)?$/.exec(name) ?? [];
  if (volume === undefined) return undefined;
  if (suffix === undefined) return { volume, role: 'current' };
  return { volume, role: suffix === '.incoming' ? 'incoming' : 'old' };
}
