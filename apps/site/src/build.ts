import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { buildPlayground } from '@wherry/playground/build';
import type { Files } from '@wherry/playground/static-files';
import { build } from 'vitepress';
import { checkoutRoot, playgroundPage } from './pages.ts';

/**
 * Returns the files of the site. The playground is in the top folder, as it is without the manual, because browsers
 * save its cluster under the name of the folder.
 */
export async function buildSite(): Promise<Files> {
  const playground = await buildPlayground();
  const page = String(playground.get('index.html'));
  playground.delete('index.html');
  playground.set(playgroundPage, page.replace('</head>', '<link rel="help" href="docs/index.html">\n</head>'));
  return new Map([...playground, ...(await buildManual())]);
}

async function buildManual(): Promise<Files> {
  await using output = await mkdtempDisposable(join(tmpdir(), 'wherry-site-'));
  // VitePress would add a link to Vue to another project in the current folder.
  process.chdir(checkoutRoot);
  await build('apps/site', { outDir: output.path });
  const files = new Map<string, Uint8Array>();
  for (const entry of await readdir(output.path, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile()) files.set(relative(output.path, path), await readFile(path));
  }
  // Servers send this page for paths of any depth, where it would not find its scripts and stay blank.
  files.delete('404.html');
  return files;
}
