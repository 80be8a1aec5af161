import { existsSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { temporaryPath } from '@wherry/basics';
import type { Finding } from '../../host/finding.ts';

/** An SSD needs a few milliseconds, and a hard disk some tens. */
const slowSyncMs = 100;
const maxSamples = 3;
/** Other checks report a user who is not root, and a disk that is full or read-only. */
const unwritableCodes = ['EACCES', 'EPERM', 'EROFS', 'ENOSPC', 'EDQUOT'];

/** Warns of each disk on which several syncs in a row are slow. A single slow sync may have waited for another program. */
export async function checkDiskSpeed(disks: readonly { path: string }[], measure = measureSyncMs): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const { path } of disks) {
    const warning = { check: 'disk speed', ok: false, fatal: false };
    try {
      let fastestMs = Infinity;
      for (let sample = 0; sample < maxSamples && fastestMs >= slowSyncMs; sample++)
        fastestMs = Math.min(fastestMs, await measure(path));
      if (fastestMs < slowSyncMs) continue;
      const problem = `a sync on ${path} takes ${Math.round(fastestMs)} ms, so the cluster is slow to start pods`;
      findings.push({ ...warning, problem, remedy: 'use a faster disk, such as an SSD' });
    } catch (error) {
      const { code = '', message } = error as NodeJS.ErrnoException;
      if (unwritableCodes.includes(code)) continue;
      findings.push({ ...warning, problem: `not checked: ${message}`, remedy: 'repair the cause' });
    }
  }
  return findings;
}

/** Measures a small synced write on the disk of a folder, which need not exist yet. */
async function measureSyncMs(folder: string): Promise<number> {
  if (!existsSync(folder)) return measureSyncMs(dirname(folder));
  const path = temporaryPath(`${folder}/probe`);
  await using file = await open(path, 'wx', 0o600);
  try {
    await file.write(Buffer.alloc(4096, 1));
    const startMs = performance.now();
    await file.datasync();
    return performance.now() - startMs;
  } finally {
    // The file keeps its name until now, because some file systems do not sync a deleted file.
    await rm(path, { force: true });
  }
}
