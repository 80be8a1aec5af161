import type { PersistentVolume } from '../../types/core/persistent-volume.ts';

/** The annotation by which a kubelet leaves the attachment of volumes to the controller-manager. */
export const controllerManagedAttachAnnotation = 'volumes.kubernetes.io/controller-managed-attach-detach';

/** A volume in a storage system. Several PersistentVolumes can refer to the same one. */
export interface CsiVolumeId {
  readonly driver: string;
  readonly volumeHandle: string;
}

const prefix = 'kubernetes.io/csi/';

/** Returns the name of a volume in status.volumesAttached and status.volumesInUse of a Node. */
export function uniqueVolumeName({ driver, volumeHandle }: CsiVolumeId): string {
  return `${prefix}${driver}^${volumeHandle}`;
}

/** The reverse of `uniqueVolumeName`. Returns undefined for the names of other volume plugins. */
export function parseUniqueVolumeName(name: string): CsiVolumeId | undefined {
  // A handle may contain the separator, but the name of a driver cannot.
  const separator = name.indexOf('^');
  if (!name.startsWith(prefix) || separator < 0) return undefined;
  return { driver: name.slice(prefix.length, separator), volumeHandle: name.slice(separator + 1) };
}

/** Whether the access modes of a volume allow several nodes at a time. */
export function allowsMultiAttach({ spec }: PersistentVolume): boolean {
  return spec.accessModes?.some((mode) => mode === 'ReadWriteMany' || mode === 'ReadOnlyMany') === true;
}
