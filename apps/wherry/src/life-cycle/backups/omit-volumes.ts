import { existsSync } from 'node:fs';
import type { VolumeRecord } from '@wherry/api';
import { type ProgramError, runProgram, shellWord } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { DiskTooFullError } from '@wherry/host';
import { UnreadableVolumeError } from '@wherry/host/volume-tar';
import { describeVolume, volumeRecordPath } from '../../host/files/local-volumes.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import type { OmittedVolume } from '../../store/backups/archive.ts';
import type { VolumeSelection } from '../../store/backups/make-backup.ts';
import { UnpreparedVolumesError, type VolumeHooks } from './volume-hooks.ts';

const measureTimeoutMs = 3_600_000;
const maxNamedVolumes = 5;

/**
 * Calls `save` until it succeeds, each time without the volumes that were missing, unreadable, unprepared or too large.
 * Each attempt has fewer volumes than the one before, which limits their number.
 * A backup is written again and not continued, because its manifest comes first and lists only complete volumes.
 * @throws {Error} if no volume is the cause, or nothing is left to save
 */
export async function omittingFailedVolumes<T>(
  paths: ClusterPaths,
  wanted: { volumes: readonly VolumeRecord[]; hasStore: boolean; hooks: VolumeHooks },
  save: (selection: Required<VolumeSelection>) => Promise<T>,
): Promise<T> {
  const omitted: OmittedVolume[] = [];
  let volumes = [...wanted.volumes];
  for (;;) {
    omitted.push(...volumes.flatMap((volume) => findMissing(paths, volume) ?? wanted.hooks.findOmission(volume) ?? []));
    volumes = volumes.filter((volume) => existsSync(volume.path) && wanted.hooks.findOmission(volume) === undefined);
    if (!wanted.hasStore && volumes.length === 0 && omitted.length > 0)
      throw new CliError(describeFailures(omitted, wanted.hooks.postFailures));
    const readBytes = new Map<string, number>();
    try {
      await using hooks = wanted.hooks.attempt(volumes);
      return await save({ volumes, omitted, readBytes, hooks });
    } catch (error) {
      const causes = await findCauses(error, volumes, readBytes);
      if (causes.length === 0) throw error;
      volumes = volumes.filter((volume) => !causes.includes(volume));
      if (!wanted.hasStore && volumes.length === 0 && !(error instanceof UnpreparedVolumesError)) throw error;
      const problem = `was not saved: ${(error as Error).message}`;
      for (const volume of causes) {
        const omission = existsSync(volume.path) ? { ...volume, problem } : findMissing(paths, volume);
        if (omission !== undefined) omitted.push(omission);
      }
    }
  }
}

/** Names the omitted volumes and the failed post hooks. The text is empty if there are none. */
export function describeFailures(omitted: readonly OmittedVolume[], postFailures: readonly string[]): string {
  const texts = omitted.slice(0, maxNamedVolumes).map((volume) => `${describeVolume(volume)} ${volume.problem}`);
  if (omitted.length > texts.length) texts.push(`and ${omitted.length - texts.length} more`);
  return [...texts, ...postFailures.slice(0, maxNamedVolumes)].join('; ');
}

/** A volume whose record is gone too was deleted with its claim during the backup. */
function findMissing(paths: ClusterPaths, volume: VolumeRecord): OmittedVolume | undefined {
  const record = volumeRecordPath(paths, volume);
  if (existsSync(volume.path) || !existsSync(record)) return undefined;
  const problem = `is missing. Mount its disk or restore it. If you no longer need it, run: rm ${shellWord(record)}`;
  return { ...volume, problem };
}

/** On a full disk, the causes are the largest volumes, and not the one whose turn it was. */
async function findCauses(
  error: unknown,
  volumes: readonly VolumeRecord[],
  readBytes: ReadonlyMap<string, number>,
): Promise<VolumeRecord[]> {
  if (error instanceof UnpreparedVolumesError) return volumes.filter((one) => error.volumes.includes(one));
  if (error instanceof UnreadableVolumeError) return volumes.filter(({ path }) => path === error.path);
  const { code = '' } = error as NodeJS.ErrnoException;
  if (!(error instanceof DiskTooFullError) && !['ENOSPC', 'EDQUOT', 'EFBIG'].includes(code)) return [];
  let excessBytes = 0;
  const sizes = [];
  for (const volume of volumes) {
    const read = readBytes.get(volume.path) ?? 0;
    const bytes = Math.max(read, await usedBytes(volume.path));
    excessBytes += bytes - read;
    sizes.push({ volume, bytes });
  }
  const causes = [];
  for (const { volume, bytes } of sizes.toSorted((a, b) => b.bytes - a.bytes)) {
    causes.push(volume);
    excessBytes -= bytes;
    if (excessBytes <= 0) break;
  }
  return causes;
}

async function usedBytes(path: string): Promise<number> {
  const args = ['--summarize', '--one-file-system', '--block-size=1', `${path}/`];
  // du fails if a file vanishes, but still prints the sum. A wrong estimate costs only another attempt.
  const text = await runProgram('du', args, { timeoutMs: measureTimeoutMs }).catch(
    ({ output }: ProgramError) => output,
  );
  return Number.parseInt(text, 10) || 0;
}
