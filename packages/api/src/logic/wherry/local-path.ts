/**
 * Constants of local volumes, which are directories on a node. The controller-manager creates and deletes the
 * PersistentVolumes; the kubelet of the node creates and removes the directories. To have a directory removed, the
 * controller-manager annotates the Node with its path, under a key of `removalAnnotationPrefix` and the volume's name.
 * The kubelet sets the annotation to an empty string when the directory is gone.
 */
export const localPath = {
  /** The provisioner of StorageClasses for local volumes. */
  provisioner: 'wherry.io/local-path',
  removalAnnotationPrefix: 'remove.local-path.wherry.io/',
  /**
   * Annotation of a volume: "false" until a pod has started with it, then "true". The kubelet does not create the
   * directory of a used volume, because a missing one means that the data is lost or its disk is not mounted.
   */
  usedAnnotation: 'local-path.wherry.io/used',
} as const;

/** Folder in the kubelet's root directory with a record of each local PersistentVolume on the node. */
export const volumeRecordsFolder = 'persistent-volumes';

/** The record of a local PersistentVolume, stored as JSON. */
export interface VolumeRecord {
  /** The volume's directory on the host. */
  path: string;
  /** The claim, as `namespace/name`. */
  claim: string;
}
