import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { CliError } from '@wherry/command-line';
import { startsLikeSnapshot } from '@wherry/store/backup';
import { filesInFlags } from '../../config/extra-args.ts';
import { extraArgsOf, type Settings } from '../../config/settings.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import type { BackupEntry } from './archive.ts';
import { startsLikeBackup } from './backup-head.ts';

const maxFileBytes = 4 * 1024 * 1024;
/** Links to folders are followed, so the depth needs a limit. */
const maxDepth = 4;

export interface HostFiles {
  entries: BackupEntry[];
  /** The paths in the configuration folder that the backup does not contain, each with the reason. */
  skipped: string[];
}

/**
 * Reads the configuration folder of a host, and the files that the flags of its daemons name.
 * @throws {CliError} if a file that a flag names cannot be read
 */
export function readHostFiles(paths: ClusterPaths, settings: Settings): HostFiles {
  const files: HostFiles = { entries: [], skipped: [] };
  addFolder(files, paths, paths.config, 0);
  const names = new Set(files.entries.map(({ name }) => name));
  for (const flag of filesInFlags(Object.values(extraArgsOf(settings, paths)).flat())) {
    const path = resolve(flag.path);
    const name = path.startsWith(`${paths.config}/`) ? configEntryName(paths, path) : `files${path}`;
    if (names.has(name)) continue;
    names.add(name);
    try {
      files.entries.push(entryOf(name, readFileSync(path)));
    } catch (error) {
      throw new CliError(`the file of --${flag.name} cannot be read: ${(error as Error).message}`);
    }
  }
  return files;
}

function addFolder(files: HostFiles, paths: ClusterPaths, folder: string, depth: number): void {
  for (const path of readdirSync(folder)
    .sort()
    .map((name) => join(folder, name))) {
    // With --home, these folders are inside the configuration folder.
    if ([paths.state, paths.run, paths.log].includes(path)) continue;
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) {
      if (depth < maxDepth) addFolder(files, paths, path, depth + 1);
      else files.skipped.push(`${path}: it is nested too deeply`);
    } else if (!stats?.isFile()) files.skipped.push(`${path}: it is not a regular file`);
    else if (stats.size > maxFileBytes) files.skipped.push(`${path}: it is too large for a configuration file`);
    else {
      const bytes = readFileSync(path);
      // An earlier backup may contain values that have been deleted or encrypted since.
      if (startsLikeBackup(bytes) || startsLikeSnapshot(bytes)) files.skipped.push(`${path}: it is a backup`);
      else files.entries.push(entryOf(configEntryName(paths, path), bytes));
    }
  }
}

function configEntryName(paths: ClusterPaths, path: string): string {
  return `config/${relative(paths.config, path)}`;
}

function entryOf(name: string, bytes: Buffer): BackupEntry {
  return { name, size: bytes.length, content: [bytes] };
}
