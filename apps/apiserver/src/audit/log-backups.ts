import { extname } from 'node:path';

/** Limits for rotated log files. 0 means no limit. */
export interface BackupLimits {
  readonly maxBackups: number;
  readonly maxAgeDays: number;
}

const dayMs = 24 * 3_600_000;

/**
 * Returns the name of a rotated log file, such as `audit-2026-11-04T18-30-00.000.log`. `time` is the time of the
 * rotation.
 */
export function rotatedFileName(name: string, time: number): string {
  const ending = extname(name);
  const stamp = new Date(time).toISOString().slice(0, -1).replaceAll(':', '-');
  return `${name.slice(0, name.length - ending.length)}-${stamp}${ending}`;
}

/**
 * Divides the rotated files of the log `name` into those to delete and those to keep. Other files in the list are
 * ignored.
 */
export function selectExpiredBackups(
  name: string,
  files: readonly string[],
  now: number,
  { maxBackups, maxAgeDays }: BackupLimits,
): { expired: string[]; kept: string[] } {
  const found = files.flatMap((file) => {
    const time = timeOf(name, file);
    return time === undefined ? [] : [{ file, time }];
  });
  found.sort((a, b) => b.time - a.time);
  const isExpired = ({ time }: { time: number }, index: number): boolean =>
    (maxBackups > 0 && index >= maxBackups) || (maxAgeDays > 0 && now - time > maxAgeDays * dayMs);
  const expired: string[] = [];
  const kept: string[] = [];
  for (const [index, each] of found.entries()) (isExpired(each, index) ? expired : kept).push(each.file);
  return { expired, kept };
}

function timeOf(name: string, file: string): number | undefined {
  const ending = extname(name);
  const start = `${name.slice(0, name.length - ending.length)}-`;
  const plain = file.endsWith(`${ending}.gz`) ? file.slice(0, -'.gz'.length) : file;
  if (!plain.startsWith(start) || !plain.endsWith(ending)) return undefined;
  const stamp = plain.slice(start.length, plain.length - ending.length);
  const match = /^(\d{4}-\d{2}-\d{2}T)(\d{2})-(\d{2})-(\d{2}\.\d{3})$/.exec(stamp);
  const time = match === null ? Number.NaN : Date.parse(`${match[1]}${match[2]}:${match[3]}:${match[4]}Z`);
  return Number.isNaN(time) ? undefined : time;
}
