import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const staticImport = /^(?:import|export)\s(?!type\b)[\w\s{},*$]*?['"]((?:\.|@wherry\/)[^'"]+)['"]/gm;
const dynamicImport = /\bimport\(['"]((?:\.|@wherry\/)[^'"]+)['"]\)/g;
const bundleFile = /^\.\/[\w-]+\.mjs$/;

/** Returns the paths of all files that `main` imports, directly or indirectly, statically or dynamically. */
export function findReachableSources(main: string): Set<string> {
  const found = new Set([main]);
  for (const path of found) {
    const { resolve } = createRequire(path);
    const imported = importsOf(readFileSync(path, 'utf8'));
    // Strings and comments of bundled packages can look like imports. Only files of the bundle itself count.
    const ownImports = path.endsWith('.mjs') ? imported.filter((specifier) => bundleFile.test(specifier)) : imported;
    for (const specifier of ownImports) found.add(resolve(specifier));
  }
  found.delete(main);
  return found;
}

/** Returns the relative paths and workspace packages that a source imports. Type imports are ignored. */
export function importsOf(source: string): string[] {
  return [staticImport, dynamicImport].flatMap((pattern) => [...source.matchAll(pattern)].map((match) => match[1]!));
}
