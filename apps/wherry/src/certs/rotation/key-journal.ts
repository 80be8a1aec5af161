import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Damage, readJsonFile, writeRecordText } from '../../host/files/record-file.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import type { KeyFiles } from './plan.ts';

/** An authority and its key must change together, so all files are first written to one, which a repair can finish. */
export function writeKeyFiles({ pki }: ClusterPaths, files: KeyFiles): void {
  writeRecordText(journalPath(pki), JSON.stringify({ version: 1, files }), 0o600);
  for (const [name, text] of Object.entries(files))
    writeRecordText(join(pki, name), text, name.endsWith('.crt') ? 0o644 : 0o600);
  rmSync(journalPath(pki));
}

export function findUnfinishedKeyFiles(paths: ClusterPaths): Damage | undefined {
  const files = readJsonFile<{ files: KeyFiles }>(journalPath(paths.pki)).value?.files;
  if (files === undefined) return undefined;
  return {
    files: Object.keys(files).map((name) => join(paths.pki, name)),
    problem: `the keys in ${paths.pki} are only partly replaced`,
    rebuild: () => writeKeyFiles(paths, files),
  };
}

function journalPath(pki: string): string {
  return join(pki, 'rotation-files.json');
}
