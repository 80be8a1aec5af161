// Container runtimes record a layer as complete before its files are on the disk. A power cut leaves those files empty.
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { finished } from 'node:stream/promises';
import { ProgramError, runProgram } from '@wherry/basics';

const diskTimeoutMs = 600_000;

/** The methods of an image of dockerode that the check needs. */
interface DockerImage {
  inspect(): Promise<{ Size: number; GraphDriver?: { Name: string; Data: unknown } }>;
  get(): Promise<NodeJS.ReadableStream>;
}

export interface LayerUsage {
  /** The sizes of all entries except folders, as Docker counts them. */
  fileBytes: number;
  /** The blocks of all entries, as containerd counts them. */
  diskBytes: number;
  hasEmptyFile: boolean;
}

/** Writes the images of a runtime to the disk. A runtime in another container has a folder that cannot be reached. */
export async function flushImageStore(folder: string): Promise<void> {
  if (existsSync(folder)) await runProgram('sync', ['--file-system', folder], { timeoutMs: diskTimeoutMs });
}

/** Returns undefined if the folders cannot be read, for example because their image has just been removed. */
export async function measureLayers(folders: readonly string[]): Promise<LayerUsage | undefined> {
  let listing: string;
  try {
    listing = await runProgram('find', [...folders, '-printf', '%y %s %b %i\\n'], { timeoutMs: diskTimeoutMs });
  } catch (error) {
    if (error instanceof ProgramError) return undefined;
    throw error;
  }
  const usage = { fileBytes: 0, diskBytes: 0, hasEmptyFile: false };
  // Hard links have equal lines, and count once.
  for (const line of new Set(listing.trimEnd().split('\n'))) {
    const [type, size, blocks] = line.split(' ');
    if (type !== 'd') usage.fileBytes += Number(size);
    usage.diskBytes += Number(blocks) * 512;
    usage.hasEmptyFile ||= type === 'f' && size === '0';
  }
  return usage;
}

/** Whether files of an image have lost their content. Only images of the storage driver overlay2 can be checked. */
export async function isDockerImageDamaged(image: DockerImage): Promise<boolean> {
  try {
    const { Size: recordedBytes, GraphDriver: driver } = await image.inspect();
    const { UpperDir: upper, LowerDir: lower } = (driver?.Data ?? {}) as { UpperDir?: string; LowerDir?: string };
    if (driver?.Name !== 'overlay2' || upper === undefined) return false;
    const folders = [upper, ...(lower?.split(':') ?? [])];
    const usage = await measureLayers(folders);
    if (usage === undefined) return false;
    if (folders.some(hasLostLink)) return true;
    // Some builders record larger sizes. An export is slow but exact, because Docker compares checksums for it.
    if (usage.fileBytes < recordedBytes) await finished((await image.get()).resume());
    return false;
  } catch (error) {
    if (isLayerError(error)) return true;
    if ((error as { statusCode?: number }).statusCode === 404) return false;
    throw error;
  }
}

/** Whether Docker has refused a request because of a damaged layer. */
export function isLayerError(error: unknown): boolean {
  const { statusCode, message } = error as Error & { statusCode?: number };
  return statusCode === 500 && /file integrity checksum|overlay2\S*: (invalid argument|no such file)/.test(message);
}

/** Docker mounts a layer by the short name in this file. */
function hasLostLink(folder: string): boolean {
  return statSync(join(dirname(folder), 'link'), { throwIfNoEntry: false })?.size === 0;
}
