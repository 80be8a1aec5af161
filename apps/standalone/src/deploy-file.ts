/** Returns a file in deploy/. A bundle has all modules in one folder, with `deploy` beside it. */
export function deployFile(name: string): URL {
  const root = import.meta.url.endsWith('.mjs') ? '..' : '../../..';
  return new URL(`${root}/deploy/${name}`, import.meta.url);
}
