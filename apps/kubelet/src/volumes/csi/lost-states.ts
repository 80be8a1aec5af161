import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { uniqueVolumeName } from '@wherry/api';
import { ignoreMissing } from '@wherry/basics';
import { readRecord } from '../../files.ts';
import type { Logger } from '../../logger.ts';
import { findCsiFolders } from '../disk/pod-paths.ts';
import { stagingPathOf } from './pod-volume.ts';
import { StateFile, unknownAttachment } from './state-file.ts';

type VolumeData = Readonly<Record<'driverName' | 'volumeHandle' | 'volumeLifecycleMode', string>>;

/**
 * Reads the states of all volumes, and rebuilds lost ones from the file vol_data.json beside each mount. Without its
 * state, the volume of a deleted pod would be detached while it is still staged.
 */
export async function readOrRebuildStates(rootDir: string, log: Logger): Promise<StateFile[]> {
  const stored = await StateFile.readAll(rootDir, log);
  const files = new Map(stored.map((file) => [uniqueVolumeName(file.state), file]));
  const known = new Set([...files.values()].flatMap(({ state }) => state.targets.map(({ path }) => path)));
  for (const folder of await findCsiFolders(rootDir)) {
    const target = `${folder}/mount`;
    if (known.has(target) || !(await isListed(join(rootDir, target)))) continue;
    const path = join(rootDir, folder, 'vol_data.json');
    const data = await readRecord<VolumeData>(path, ({ volumeHandle }) => typeof volumeHandle === 'string', log);
    if (data === undefined) continue;
    const source = { driver: data.driverName, volumeHandle: data.volumeHandle };
    const staging = { path: stagingPathOf(source), hasSucceeded: true };
    const state = {
      ...source,
      attachmentUid: data.volumeLifecycleMode === 'Persistent' ? unknownAttachment : undefined,
      staging: (await isListed(join(rootDir, staging.path))) ? staging : undefined,
      targets: [],
    };
    const file = files.get(uniqueVolumeName(source)) ?? new StateFile(rootDir, state);
    files.set(uniqueVolumeName(source), file);
    // The folder begins with pods/UID/.
    const podUid = folder.split('/')[1]!;
    await file.setTarget(target, { podUid, hasSucceeded: true });
    log.warn({ path: join(rootDir, target) }, 'state of a volume rebuilt');
  }
  return [...files.values()];
}

/** Looks for a mount point without touching it, because its server may not respond. */
async function isListed(path: string): Promise<boolean> {
  const names = await readdir(dirname(path)).catch(ignoreMissing);
  return names?.includes(basename(path)) ?? false;
}
