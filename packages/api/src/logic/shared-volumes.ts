/** Constants of shared volumes, which are folders on an NFS export. */
export const sharedVolumes = {
  /** The provisioner of StorageClasses for shared volumes. */
  provisioner: 'wherry.io/shared',
} as const;
