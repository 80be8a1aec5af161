import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const staticImport = /^(?:import|export)\s(?!type\b)[\w\s{},*$]*?['"]((?:\.|@wherry\/)[^'"]+)['"]/gm;
const dynamicImport = /\bimport\(['"]((?:\.|@wherry\/)[^'"]+)['"]\)/g;

/** Returns the paths of all files that the main files import, directly or indirectly, statically or dynamically. */
export function findReachableSources(...mains: string[]): Set<string> {
  const found = new Set(mains);
  for (const path of found) {
    const { resolve } = createRequire(path);
    for (const specifier of importsOf(readFileSync(path, 'utf8'))) found.add(resolve(specifier));
  }
  for (const main of mains) found.delete(main);
  return found;
}

/** Returns the relative paths and workspace packages that a source imports. Type imports are ignored. */
export function importsOf(source: string): string[] {
  return [staticImport, dynamicImport].flatMap((pattern) => [...source.matchAll(pattern)].map((match) => match[1]!));
}
