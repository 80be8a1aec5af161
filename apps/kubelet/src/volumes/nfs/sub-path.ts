import { fileURLToPath } from 'node:url';
import { ConcurrencyLimit } from '@wherry/basics';
import { VolumeError } from '../disk/volume-error.ts';
import type { SubPathFailure } from './bind-sub-path.ts';
import { detachBelow } from './mount.ts';
import { outputOf, runOnNfs } from './run-on-nfs.ts';

const script = new URL('./bind-sub-path.ts', import.meta.url);
const timeoutMs = 60_000;
/** Each process needs about 50 MiB. */
const processes = new ConcurrencyLimit(2, timeoutMs / 3);

/** Runs bindSubPath() in another process, with the same result and errors. */
export async function bindNfsSubPath(volume: string, subPath: string, mountPoint: string): Promise<string> {
  // The mount of the container's last run is stale if another node has replaced its directory.
  await detachBelow(mountPoint);
  const args = [fileURLToPath(script), volume, mountPoint];
  const result = await processes.run(() =>
    runOnNfs(process.execPath, args, { timeoutMs, input: JSON.stringify(subPath) }),
  );
  const output = outputOf(result, 'cannot mount a subPath');
  if (output === '') return mountPoint;
  const { message, code, isVolumeError } = JSON.parse(output) as SubPathFailure;
  throw isVolumeError ? new VolumeError(message) : Object.assign(new Error(message), { code });
}
