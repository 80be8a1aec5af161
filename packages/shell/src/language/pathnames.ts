import { access } from '../kernel/file-system.ts';
import { chunkBytes, sizeOf } from '../kernel/limits.ts';
import { findEntry, isFolder, listFolder } from '../kernel/open-files.ts';
import type { Task } from '../kernel/task.ts';
import { Glob } from '../values/glob.ts';

/** A word that is longer than any path stays as it is. */
const maxGlobBytes = 1024;

/** Returns whether a pattern has `*`, `?` or `[...]` without a backslash. */
export function isGlob(pattern: string): boolean {
  if (pattern.length > maxGlobBytes) return false;
  const withoutEscapes = pattern.replace(/\\./gs, '');
  return /[*?]|\[.*\]/.test(withoutEscapes);
}

/** Returns the paths that match a pattern. All paths grow together, by one name or slash in each round. */
export async function expandGlob(task: Task, pattern: string): Promise<string[]> {
  const segments = pattern.split(/(\/)/).filter(Boolean);
  let paths = [''];
  for (const segment of segments) {
    const glob = isGlob(segment) ? new Glob(segment) : undefined;
    const literal = segment.replace(/\\(.)/gs, '$1');
    const longer: string[] = [];
    for (const path of paths) {
      await task.work(glob ? chunkBytes : 256);
      let names: string[] = [];
      if (glob) names = matchingNames(task, path || '.', glob, literal.startsWith('.'));
      else if (findEntry(task, path + literal)) names = [literal];
      task.hold(sizeOf(names) + names.length * path.length);
      for (const name of names) longer.push(path + name);
    }
    paths = longer;
  }
  return paths;
}

function matchingNames(task: Task, folder: string, glob: Glob, includesHidden: boolean): string[] {
  if (!isFolder(task, folder, access.read)) return [];
  return ['.', '..', ...listFolder(task, folder)]
    .filter((name) => includesHidden || !name.startsWith('.'))
    .filter((name) => glob.matches(name));
}
