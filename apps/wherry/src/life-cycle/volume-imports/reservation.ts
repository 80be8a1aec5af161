import { randomUUID } from 'node:crypto';
import {
  folderFinalizer,
  importAnnotations,
  isDefaultStorageClass,
  localPath,
  localPathClassProblem,
  localPathLocation,
  persistentVolumes,
  storageClasses,
  storageClassOf,
  volumeAnnotations,
  volumeImportAnnotation,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
  type VolumeImport,
} from '@wherry/api';
import { CliError } from '@wherry/command-line';
import type { ImportContext } from './import-context.ts';

/** Returns the class that was named, or else that of the claim, the default one, or the only one of local-path. */
export async function chooseClass(
  { client }: ImportContext,
  claim: PersistentVolumeClaim | undefined,
  className: string,
): Promise<StorageClass> {
  const { items } = await client.resource(storageClasses).list();
  const classes = items.filter(({ provisioner }) => provisioner === localPath.provisioner);
  if (classes.length === 0)
    throw new CliError(`the cluster has no StorageClass of ${localPath.provisioner}; run: wherry addon enable storage`);
  const wanted = className || (claim && storageClassOf(claim));
  let chosen = classes.find(({ metadata }) => metadata.name === wanted);
  if (className === '') chosen ??= classes.length === 1 ? classes[0] : classes.find(isDefaultStorageClass);
  if (chosen === undefined)
    throw new CliError(`--storage-class must be one of: ${classes.map(({ metadata }) => metadata.name).join(', ')}`);
  const problem = localPathClassProblem(chosen);
  if (problem !== undefined) throw new CliError(`in the StorageClass ${chosen.metadata.name}, ${problem}`);
  return chosen;
}

/**
 * Returns a volume for `reserve` to create. It fits any claim, so that even upstream's volume binder would not ask for
 * an empty one. Wherry's binder sets the real size and access modes.
 */
export function draftVolume({ node, namespace, name }: ImportContext, storageClass: StorageClass): PersistentVolume {
  const volumeName = `pvc-${randomUUID()}`;
  const location = localPathLocation(storageClass, volumeName, node);
  const annotations = {
    [volumeAnnotations.provisionedBy]: localPath.provisioner,
    // No kubelet creates an empty folder for a used volume.
    [localPath.usedAnnotation]: 'true',
    ...location.annotations,
  };
  return {
    metadata: { name: volumeName, annotations, finalizers: [folderFinalizer] },
    spec: {
      accessModes: ['ReadWriteOnce', 'ReadOnlyMany', 'ReadWriteMany'],
      capacity: { storage: '1Pi' },
      claimRef: { kind: 'PersistentVolumeClaim', apiVersion: 'v1', namespace, name },
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy,
      storageClassName: storageClass.metadata.name,
      volumeMode: 'Filesystem',
      ...location.spec,
    },
  };
}

/** Writes the record to a volume, or creates a draft with it. No pod starts with the claim from then on. */
export function reserve(
  context: ImportContext,
  volume: PersistentVolume,
  record: VolumeImport,
): Promise<PersistentVolume> {
  const { metadata, spec } = volume;
  if (metadata.uid !== undefined) return annotate(context, volume, importAnnotations(record));
  return context.client.resource(persistentVolumes).create({
    metadata: { ...metadata, annotations: { ...metadata.annotations, ...importAnnotations(record) } },
    spec: { ...spec, persistentVolumeReclaimPolicy: 'Retain' },
  });
}

/** Lets the claim and its pods use the volume. */
export async function handOver(context: ImportContext, volume: PersistentVolume, record: VolumeImport): Promise<void> {
  const step = volume.spec.claimRef?.uid ? 'done' : 'reserved';
  await annotate(context, volume, { ...importAnnotations({ ...record, step }), [localPath.usedAnnotation]: 'true' });
}

/** Undoes `reserve`. A volume that the claim had before the import stays. */
export async function endReservation(context: ImportContext, volume: PersistentVolume): Promise<void> {
  const { name, uid } = volume.metadata;
  if (volume.spec.claimRef?.uid) await annotate(context, volume, { [volumeImportAnnotation]: null });
  else await context.client.resource(persistentVolumes).delete(name, { preconditions: { uid } });
}

function annotate(
  { client }: ImportContext,
  { metadata: { name, uid } }: PersistentVolume,
  annotations: Record<string, string | null>,
): Promise<PersistentVolume> {
  return client.resource(persistentVolumes).patch(name, { metadata: { uid, annotations } }, { type: 'merge' });
}
