import { existsSync } from 'node:fs';
import { chmod, mkdir, rename, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { localPath, volumeAnnotations, type PersistentVolume } from '@wherry/api';
import { prepareHostPath } from './host-path.ts';
import { VolumeError } from './volume-files.ts';

/**
 * Prepares a PersistentVolume of type hostPath or local, and returns its path on this host.
 * @param wasMounted whether this host has a record that a pod has used the volume
 * @throws {VolumeError} if the type is not supported or the path does not exist
 */
export async function preparePersistentVolume(
  { metadata, spec }: PersistentVolume,
  wasMounted = false,
): Promise<string> {
  if (spec.volumeMode === 'Block') throw new VolumeError('volumes of volumeMode Block are not supported');
  if (spec.hostPath !== undefined) {
    const { path, type } = spec.hostPath;
    const { annotations = {} } = metadata;
    if (annotations[volumeAnnotations.provisionedBy] === localPath.provisioner)
      await prepareProvisionedDirectory(path, wasMounted || annotations[localPath.usedAnnotation] === 'true');
    else await prepareHostPath(path, type);
    return path;
  }
  if (spec.local === undefined)
    throw new VolumeError(`no volume plugin matched: type ${typeOf(spec)} is not supported`);
  const { path } = spec.local;
  const found = await stat(path).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ENOENT' ? new VolumeError(`path "${path}" does not exist`) : error;
  });
  if (!found.isDirectory()) throw new VolumeError(`path "${path}" is not a directory`);
  return path;
}

/** Creates the directory of a new volume. A used volume gets no new one, because its pods would start without their data. */
async function prepareProvisionedDirectory(path: string, isUsed: boolean): Promise<void> {
  if (existsSync(path)) return prepareHostPath(path, 'Directory');
  if (!isUsed) return createSharedDirectory(path);
  throw new VolumeError(
    `path "${path}" does not exist, but the volume was in use: mount its disk or restore the directory, or delete the claim and the pod to get an empty volume`,
  );
}

/**
 * Creates a directory to which every user in a container can write. Other users of this host cannot access it, because
 * its parent directory is accessible only to root.
 */
async function createSharedDirectory(path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  // The directory is renamed at the end. Otherwise, if the kubelet were killed before chmod, the directory would keep
  // the wrong mode.
  const temporary = `${path}.new`;
  await mkdir(temporary, { recursive: true });
  await chmod(temporary, 0o777);
  await rename(temporary, path);
}

const commonFields = new Set([
  'accessModes',
  'capacity',
  'claimRef',
  'mountOptions',
  'nodeAffinity',
  'persistentVolumeReclaimPolicy',
  'storageClassName',
  'volumeAttributesClassName',
  'volumeMode',
]);

function typeOf(spec: PersistentVolume['spec']): string {
  return Object.keys(spec).find((field) => !commonFields.has(field)) ?? 'unknown';
}
