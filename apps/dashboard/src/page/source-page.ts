import { createHash } from 'node:crypto';
import { readFile, realpath, stat } from 'node:fs/promises';
import { stripTypeScriptTypes } from 'node:module';
import { extname, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { contentTypes } from './content-types.ts';
import { importMap, libraryFolders } from './libraries.ts';
import type { Page, PageFile } from './page.ts';

const checkoutRoot = fileURLToPath(new URL('../../../../', import.meta.url));

/** Folders that are served, by the start of their URL paths. */
const folders: readonly (readonly [prefix: string, folder: string])[] = [
  ['/page/', 'apps/dashboard/page/'],
  ['/packages/api/src/', 'packages/api/src/'],
  ['/packages/apimachinery/src/', 'packages/apimachinery/src/'],
  ['/packages/basics/src/', 'packages/basics/src/'],
  ['/packages/cel/src/', 'packages/cel/src/'],
  ['/packages/client/src/', 'packages/client/src/'],
  ['/packages/diagnosis/src/', 'packages/diagnosis/src/'],
  ['/packages/network-policy/src/', 'packages/network-policy/src/'],
  ['/packages/node-iptables/src/', 'packages/node-iptables/src/'],
  ['/packages/rehearsal/src/', 'packages/rehearsal/src/'],
  ['/packages/scheduling/src/', 'packages/scheduling/src/'],
  ['/packages/service-rules/src/', 'packages/service-rules/src/'],
  ...libraryFolders.map((name) => [`/libraries/${name}/`, `node_modules/${name}/`] as const),
];

/** Opens the page from its sources. They need no build: types are removed when a module is served. */
export function openSourcePage(): Page {
  const cache = new Map<string, PageFile & { readonly modifiedMs: number }>();
  return {
    main: '/page/main.ts',
    style: '/page/style.css',
    icon: '/page/icon.svg',
    importMap,
    read: async (urlPath) => {
      const file = await findFile(urlPath);
      if (file === undefined) return undefined;
      const cached = cache.get(file.path);
      if (cached?.modifiedMs === file.modifiedMs) return cached;
      const text = await readFile(file.path, 'utf8');
      const body = Buffer.from(extname(file.path) === '.ts' ? stripTypeScriptTypes(text) : text);
      const etag = `"${createHash('sha256').update(body).digest('base64url')}"`;
      const read = { contentType: file.contentType, body, etag, modifiedMs: file.modifiedMs };
      cache.set(file.path, read);
      return read;
    },
  };
}

/**
 * Finds the file for a URL path. Returns undefined for files outside of the served folders, even if a symbolic link
 * leads there.
 */
async function findFile(
  urlPath: string,
): Promise<{ path: string; contentType: string; modifiedMs: number } | undefined> {
  const contentType = contentTypes[extname(urlPath)];
  const found = folders.find(([prefix]) => urlPath.startsWith(prefix));
  if (contentType === undefined || found === undefined) return undefined;
  const [prefix, name] = found;
  const [folder, path] = await Promise.all(
    [checkoutRoot + name, checkoutRoot + name + urlPath.slice(prefix.length)].map((one) =>
      realpath(one).catch(() => undefined),
    ),
  );
  if (folder === undefined || path === undefined || !path.startsWith(folder + sep)) return undefined;
  const { mtimeMs } = await stat(path);
  return { path, contentType, modifiedMs: mtimeMs };
}
