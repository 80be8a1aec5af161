import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { nodejsFiles } from '@wherry/basics/nodejs-files';
import type { ContainerMount } from '../runtime/container-config.ts';
import { MountError } from '../runtime/runtime-error.ts';

/**
 * Returns read-only mounts of the kubelet's Node.js and its libraries, so that add-ons and daemons share one copy in
 * memory. Neither image nor pod can choose a path. The list is not cached, because an update of the host can change it.
 * @param others the other mounts of the container, which hide these files as they hide those of an image
 */
export async function nodejsMounts(
  others: readonly ContainerMount[],
  program = process.execPath,
): Promise<ContainerMount[]> {
  if (!existsSync(program)) throw new MountError(`the image needs the kubelet's Node.js, but ${program} is missing`);
  const hidden = others.map(({ target }) => join('/', target, '/'));
  return (await nodejsFiles(program))
    .filter(({ target }) => !hidden.some((folder) => join(target, '/').startsWith(folder)))
    .map((file) => ({ ...file, readOnly: true }));
}
