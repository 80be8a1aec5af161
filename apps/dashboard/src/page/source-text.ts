import { readFile, realpath, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { bundledFiles } from './bundled-files.ts';

const checkoutRoot = fileURLToPath(new URL('../../../../', import.meta.url));
/**
 * Pattern for the files that users may read. Other files of the checkout are not served, such as its configuration and
 * its Git history.
 */
const allowed = /^(apps|packages|docs)\/[\w./-]+$/;
const maxBytes = 1 << 20;

/**
 * Returns the text of a file in Wherry's repository, or of the README of a folder. The page links to these files to
 * show how a component works. Returns undefined if there is no such file.
 */
export async function readSource(path: string): Promise<string | undefined> {
  if (!allowed.test(path) || path.includes('node_modules')) return undefined;
  if (bundledFiles !== undefined) {
    // A bundle has only the files to which the page links.
    const compressed = bundledFiles[`/sources/${path}`];
    return compressed === undefined ? undefined : gunzipSync(Buffer.from(compressed, 'base64')).toString();
  }
  const folder = await realpath(checkoutRoot);
  const found = await realpath(join(checkoutRoot, path)).catch(() => undefined);
  if (found === undefined || !found.startsWith(folder + sep) || found.includes(`${sep}node_modules${sep}`))
    return undefined;
  const info = await stat(found);
  if (info.isDirectory()) return await readSource(`${path.replace(/\/$/, '')}/README.md`);
  return /\.(ts|md)$/.test(found) && info.size <= maxBytes ? await readFile(found, 'utf8') : undefined;
}
