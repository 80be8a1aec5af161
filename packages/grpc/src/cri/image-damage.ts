import { createHash, randomUUID } from 'node:crypto';
import { ProgramError, runProgram } from '@wherry/basics';
import { measureLayers } from '@wherry/host/image-damage';
import type { Cri } from './connect.ts';
import { inspectImage } from './images.ts';
import { ctrFlags } from './load-images.ts';

/**
 * Whether a layer of an image has empty files, and is smaller than it was after unpacking. Only containerd's snapshotter
 * overlayfs can be checked. Its program ctr is needed, because CRI does not report layers.
 */
export async function isCriImageDamaged(cri: Cri, name: string): Promise<boolean> {
  const image = await inspectImage(cri, name);
  if (image === undefined || (await cri.runtime.call('Version', {})).runtimeName !== 'containerd') return false;
  const snapshots = snapshotNames(image.layers);
  for (const [index, folder] of (await findLayerFolders(cri, snapshots.at(-1) ?? '')).entries()) {
    const usage = await measureLayers([folder]);
    if (usage?.hasEmptyFile !== true) continue;
    const table = await runSnapshots(cri, 'usage', '-b', snapshots[index]!);
    if (usage.diskBytes < Number(/^sha256:\w+ +(\d+)/m.exec(table)?.[1])) return true;
  }
  return false;
}

/** Returns the chain IDs of the OCI image specification. Each stands for a layer with all layers below it. */
function snapshotNames(layers: readonly string[]): string[] {
  const names = layers.slice(0, 1);
  for (const layer of layers.slice(1))
    names.push(
      `sha256:${createHash('sha256')
        .update(`${names.at(-1)} ${layer}`)
        .digest('hex')}`,
    );
  return names;
}

/** Returns the lowest folder first. There are none if ctr is missing, or if no container has needed the image yet. */
async function findLayerFolders(cri: Cri, snapshot: string): Promise<string[]> {
  const view = `wherry-check-${randomUUID()}`;
  let mounts: string;
  try {
    mounts = await runSnapshots(cri, 'view', '--mounts', view, snapshot);
  } catch (error) {
    if (error instanceof ProgramError) return [];
    throw error;
  }
  await runSnapshots(cri, 'remove', view).catch((error: Error) => {
    // containerd's garbage collector may have removed the view already.
    if (!error.message.endsWith('not found')) throw error;
  });
  const [{ Source: source, Options: options }] = JSON.parse(mounts) as [{ Source: string; Options: string[] }];
  const lower = options.find((option) => option.startsWith('lowerdir='));
  return lower === undefined ? [source] : lower.slice('lowerdir='.length).split(':').reverse();
}

function runSnapshots({ endpoint }: Cri, ...args: string[]): Promise<string> {
  return runProgram('ctr', [...ctrFlags(endpoint), 'snapshots', '--snapshotter=overlayfs', ...args]);
}
