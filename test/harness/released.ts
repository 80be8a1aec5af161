import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Installation } from './hosts/host.ts';
import { programPath } from './programs.ts';

/** The commits of the released versions, oldest first. Clusters that they have created must work with this version. */
export const releasedCommits: readonly string[] = readFileSync(join(import.meta.dirname, 'versions.txt'), 'utf8')
  .trim()
  .split('\n');

export interface ReleasedVersion extends Installation {
  /** Folder of the checkout, with its npm packages. */
  readonly root: string;
  /** The name that `wherry upgrade` prints for this version. */
  readonly name: RegExp;
}

/** Returns the version that test/suites.ts has chosen. */
export function releasedVersion(): ReleasedVersion {
  const commit = process.env['WHERRY_RELEASED'] ?? releasedCommits.at(-1)!;
  const root = programPath(`released-${commit}`);
  return {
    root,
    // The first version did not record its name.
    name: commit === releasedCommits[0] ? /an unknown version/ : new RegExp(`.*${commit.slice(0, 7)}\\S*`),
    wherry: join(root, 'apps/wherry/bin/wherry'),
    // No other program can use its compiled sources.
    env: { NODE_COMPILE_CACHE: join(tmpdir(), 'released-compile-cache') },
  };
}

const maxStarts = 3;
const stoppedWithEmptyLog = /^error: \S+ stopped; the end of .+:\n$/m;

/**
 * Starts a cluster of the released version, and tries again after a known bug of that version: on a busy disk, it
 * reports a daemon as stopped while the kernel still loads its program. The log of that daemon is then empty.
 */
export async function startWithRetries<T>(start: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await start();
    } catch (error) {
      if (attempt === maxStarts || !stoppedWithEmptyLog.test(String(error))) throw error;
      console.log(`starting the released version again after: ${String(error)}`);
    }
  }
}
