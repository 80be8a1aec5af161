import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { stat, statfs } from 'node:fs/promises';
import { enforcesSize, type PersistentVolume } from '@wherry/api';
import { quantityValue } from '@wherry/apimachinery';
import { shellWord } from '@wherry/basics';
import { assignArguments, assignProject, NoQuotasError, projectOf, ProjectQuotas } from './project-quota.ts';
import { VolumeError } from './volume-error.ts';

/** Thrown if the size of a volume cannot be enforced. `wherry why` recognizes the start of the message. */
export class SizeLimitError extends VolumeError {
  readonly volume: PersistentVolume;

  constructor(volume: PersistentVolume, cause: Error) {
    super(`cannot enforce the size of the volume: ${cause.message}`, { cause });
    this.volume = volume;
  }
}

/** Docker and administrators count from small numbers, and upstream's kubelet from 2^20. */
const firstProjectId = 2 ** 30;

/** The last unfinished call for each path. Two pods of a volume and its expansion must take turns. */
const running = new Map<string, Promise<void>>();

/**
 * Limits a folder to the capacity of a volume, if the volume asks for that.
 *
 * - The call can be repeated, also after an interruption.
 * - A limit is never lowered, because a caller may have the volume from before an expansion.
 * - The limit stays with a renamed folder. Two folders of one volume count separately.
 *
 * @throws {SizeLimitError} unless the kernel now enforces the limit
 */
export async function applySizeLimit(path: string, volume: PersistentVolume): Promise<void> {
  if (!enforcesSize(volume)) return;
  const sizeKiB = Math.ceil(quantityValue(volume.spec.capacity?.['storage'] ?? '0') / 1024);
  const result = Promise.allSettled([running.get(path)]).then(() => limitFolder(path, sizeKiB));
  running.set(path, result);
  try {
    await result;
  } catch (error) {
    throw new SizeLimitError(volume, error as Error);
  } finally {
    if (running.get(path) === result) running.delete(path);
  }
}

/** Removes the limit of a folder that is about to be deleted. The folder may be missing, or have no limit. */
export async function removeSizeLimit(path: string): Promise<void> {
  if (!existsSync(path)) return;
  // The kernel reports a limit as the size of the file system. So other volumes are deleted without any program.
  if ((await statfs(path)).blocks === (await statfs(`${path}/..`)).blocks) return;
  try {
    const quotas = await ProjectQuotas.open(path);
    const id = await projectIdFor(path);
    if ((await projectOf(path)) === id) await quotas.setLimit(id, 0);
  } catch (error) {
    if (!(error instanceof NoQuotasError)) throw error;
  }
}

async function limitFolder(path: string, sizeKiB: number): Promise<void> {
  const id = await projectIdFor(path);
  const quotas = await ProjectQuotas.open(path);
  const { limitKiB, files } = await quotas.read(id);
  const current = await projectOf(path);
  if (current !== id && (limitKiB > 0 || files > 0))
    throw new VolumeError(
      `its folder is not in its project ${id}. Unless you use that project for other files, stop the pods of the volume and run: ${assignCommand(path, id)}`,
    );
  if (limitKiB >= sizeKiB) return;
  // The limit is set last. So a folder without one may have unassigned files, and has no running pod.
  if (limitKiB === 0) {
    await refuseOuterProject(path);
    await assignProject(path, id);
  }
  await quotas.setLimit(id, sizeKiB);
  // xfs_quota ends with the exit code 0 after some errors.
  if ((await quotas.read(id)).limitKiB < sizeKiB || (await projectOf(path)) !== id)
    throw new VolumeError(`the file system did not accept a limit of ${sizeKiB} KiB for the project ${id}`);
}

/**
 * Derives the project from facts that neither a rename nor a pod can change, so it needs no record. The project that
 * the folder has is not trusted: its owner can set that of another volume.
 */
async function projectIdFor(path: string): Promise<number> {
  const { ino, birthtimeNs } = await stat(path, { bigint: true });
  return firstProjectId + (hash('sha256', `${ino} ${birthtimeNs}`, 'buffer').readUInt32BE() % firstProjectId);
}

/** A file has only one project. The volume would escape the administrator's limit, and could not be renamed. */
async function refuseOuterProject(path: string): Promise<void> {
  const parent = `${path}/..`;
  if ((await stat(parent)).dev !== (await stat(path)).dev) return;
  const outer = await projectOf(parent);
  if (outer !== undefined)
    throw new VolumeError(`its folder is inside the project ${outer}. Use a class whose nodePath is in no project`);
}

function assignCommand(path: string, id: number): string {
  return ['find', ...assignArguments(`${path}/`, id)].map(shellWord).join(' ');
}
