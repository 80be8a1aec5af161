import { open } from 'node:fs/promises';

/** The first entry of a file of `wherry backup`. */
export const manifestEntry = 'wherry-backup.json';

/** Whether the first bytes of a file are those of a backup. A tar archive begins with the name of its first entry. */
export function startsLikeBackup(head: Buffer): boolean {
  return head.toString('latin1', 0, manifestEntry.length + 1) === `${manifestEntry}\0`;
}

export async function isBackupFile(path: string): Promise<boolean> {
  await using file = await open(path, 'r');
  const { buffer } = await file.read(Buffer.alloc(manifestEntry.length + 1));
  return startsLikeBackup(buffer);
}
