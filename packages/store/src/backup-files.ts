/** Returns the file name of a scheduled backup, which contains the time of the backup. */
export function backupFileName(member: string, atMs: number): string {
  return `wherry-${member}-${new Date(atMs).toISOString().replace(/[-:]|\.\d+/g, '')}.backup`;
}

/**
 * Returns the name of the file that contains the error of the last backup. The file is removed after the next
 * successful backup.
 */
export function backupErrorFileName(member: string): string {
  return `wherry-${member}.error`;
}

interface BackupFile {
  name: string;
  atMs: number;
}

/** Returns the scheduled backups of a member, the newest first. Other files in the directory are ignored. */
export function findBackupsOfMember(member: string, names: readonly string[]): BackupFile[] {
  return names
    .flatMap((name) => {
      const [, owner, date, time] = /^wherry-(.+)-(\d{8})T(\d{6})Z\.backup$/.exec(name) ?? [];
      if (owner !== member || date === undefined || time === undefined) return [];
      const day = date.replace(/(....)(..)(..)/, '$1-$2-$3');
      const clock = time.replace(/(..)(..)(..)/, '$1:$2:$3');
      const atMs = Date.parse(`${day}T${clock}Z`);
      return Number.isNaN(atMs) ? [] : [{ name, atMs }];
    })
    .sort((a, b) => b.atMs - a.atMs);
}

/**
 * Returns the delay until the next backup is due. Backups with a time in the future are ignored, because the clock was
 * changed after them.
 */
export function delayUntilNextBackup(backups: readonly BackupFile[], intervalMs: number, nowMs: number): number {
  const latest = backups.find(({ atMs }) => atMs <= nowMs);
  return latest === undefined ? 0 : Math.max(0, latest.atMs + intervalMs - nowMs);
}

/**
 * Returns the backups beyond the retention. Those with a later one in the same interval go first, so that additional
 * backups never displace the only one of an earlier day.
 * @param backups the backup that has just been made, and then the others, the newest first
 */
export function findExpiredBackups(
  backups: readonly BackupFile[],
  intervalMs: number,
  retention: number,
): BackupFile[] {
  const intervals = [...Map.groupBy(backups, ({ atMs }) => Math.floor(atMs / intervalMs)).values()];
  const latest = intervals.flatMap((group) => group.slice(0, 1));
  const additional = intervals.flatMap((group) => group.slice(1));
  return [...latest, ...additional].slice(retention);
}
