import { globSync } from 'node:fs';
import { programPath } from '../../harness/programs.ts';

/** Returns the files that match a pattern in upstream's Go modules, such as `api/core/v1/*.go`. */
export function upstreamFiles(pattern: string): string[] {
  const path = programPath(`k8s-modules-0.37.2/${pattern}`);
  const files = globSync(path);
  if (files.length === 0) throw new Error(`no file matches ${path}`);
  return files;
}
