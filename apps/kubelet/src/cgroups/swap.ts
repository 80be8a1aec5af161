import { readFile, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { type Container, type Pod, podQosClass } from '@wherry/api';
import { quantityValue } from '@wherry/apimachinery';
import { ignoreMissing, runProgram } from '@wherry/basics';
import { isCritical } from '../pod/state/pod-properties.ts';

/** The kernel rounds limits to pages, and this is the largest size of a page. */
const unitBytes = 65_536;

/**
 * Computes the swap space of a container as upstream's LimitedSwap does.
 * @param swapPerMemory the swap space for pods, divided by the memory of the node
 */
export function swapLimitBytes(pod: Pod, { resources }: Container, swapPerMemory: number): number {
  const request = quantityValue(resources?.requests?.memory ?? '0');
  const isFixed = request === quantityValue(resources?.limits?.memory ?? '0');
  if (isFixed || isCritical(pod) || podQosClass(pod) !== 'Burstable') return 0;
  return Math.floor((request * swapPerMemory) / unitBytes) * unitBytes;
}

/** Limits the swap space of a running container. Docker can do this only for one with a memory limit. */
export async function limitSwap(cgroupFolder: string, bytes: number): Promise<void> {
  // crun puts the processes and the limits into a cgroup below that of the container.
  for (const folder of [cgroupFolder, `${cgroupFolder}/container`]) {
    const file = `${folder}/memory.swap.max`;
    const current = await readFile(file, 'utf8').catch(ignoreMissing);
    if (current === undefined || Number(current) === bytes) continue;
    // systemd would reset the file.
    if (folder.endsWith('.scope'))
      await runProgram('systemctl', ['set-property', '--runtime', basename(folder), `MemorySwapMax=${bytes}`]);
    else await writeFile(file, String(bytes));
  }
}
