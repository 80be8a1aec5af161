import { dirname, relative, sep } from 'node:path';

/** Returns the relative path between two places, with slashes on Windows too. */
export function relativePath(from: string, to: string): string {
  return relative(from, to).replaceAll(sep, '/');
}

/** Returns the specifier with which one file imports another. */
export function importSpecifier(importer: string, imported: string): string {
  const path = relativePath(dirname(importer), imported);
  return path.startsWith('.') ? path : `./${path}`;
}
