import { globSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build, type Metafile, type Plugin } from 'esbuild';

const checkoutRoot = fileURLToPath(new URL('../../../', import.meta.url));
const page = join(checkoutRoot, 'apps/dashboard/page');

export interface BundledDashboard {
  /** Files of the web page by URL path, compressed with gzip and encoded as base64. */
  readonly files: Readonly<Record<string, string>>;
  readonly metafile: Metafile;
}

let bundled: Promise<BundledDashboard> | undefined;

/**
 * Bundles the web page of the dashboard. Each view is a separate file, which the page loads when the view is first
 * opened. The page is built only once in a process, because several bundles contain it.
 */
export function bundleDashboard(): Promise<BundledDashboard> {
  bundled ??= buildPage();
  return bundled;
}

async function buildPage(): Promise<BundledDashboard> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: checkoutRoot,
    entryPoints: { main: join(page, 'main.ts'), style: join(page, 'style.css') },
    // esbuild needs a folder for the paths of the files, although nothing is written.
    outdir: '/page',
    write: false,
    metafile: true,
    bundle: true,
    splitting: true,
    minify: true,
    platform: 'browser',
    format: 'esm',
    target: 'es2024',
    chunkNames: '[name]-[hash]',
    legalComments: 'none',
    logLevel: 'warning',
    plugins: [libraryStyles],
  });
  const files = outputFiles.map(({ path, contents }) => [`/page/${basename(path)}`, contents] as const);
  const compressed = [...files, ...(await readDataFiles()), ...(await readLinkedSources())].map(([path, contents]) => [
    path,
    compress(contents),
  ]);
  return { files: Object.fromEntries(compressed), metafile };
}

/** Reads the files that the page loads by their URL: its icon and the lessons. */
export async function readDataFiles(): Promise<(readonly [string, Buffer])[]> {
  const lessons = globSync('lessons/content/**/*.{md,yaml}', { cwd: page }).map((path) => path.replaceAll('\\', '/'));
  const paths = ['icon.svg', ...lessons.toSorted()];
  return Promise.all(paths.map(async (path) => [`/page/${path}`, await readFile(join(page, path))] as const));
}

/** Reads the source files to which the tour, the picture and the lessons link. A link to a folder shows its README. */
export async function readLinkedSources(): Promise<(readonly [string, Buffer])[]> {
  const modules = ['tour/steps.ts', 'picture/view/about.ts', 'picture/application/rules/sections.ts'];
  const texts = await Promise.all(modules.map((path) => readFile(join(page, path), 'utf8')));
  const lessons = (await readDataFiles()).map(([, contents]) => contents.toString());
  const links = [
    ...texts.join('').matchAll(/\bsource: '(.+?)'/g),
    ...lessons.join('').matchAll(/\]\(\/((?:apps|packages)\/.+?)\)/g),
  ];
  const paths = [...new Set(links.map((match) => match[1] as string))];
  const read = (path: string) => readFile(join(checkoutRoot, path, path.endsWith('.ts') ? '' : 'README.md'));
  return Promise.all(paths.map(async (path) => [`/sources/${path}`, await read(path)] as const));
}

function compress(contents: Uint8Array): string {
  return gzipSync(contents, { level: 9 }).toString('base64');
}

/**
 * Finds the style sheets of libraries, which style.css imports from the URL path /libraries/. In a source tree, the
 * dashboard's server serves them there.
 */
export const libraryStyles: Plugin = {
  name: 'library-styles',
  setup({ onResolve }) {
    onResolve({ filter: /^\/libraries\// }, ({ path }) => ({
      path: join(checkoutRoot, 'node_modules', path.slice(11)),
    }));
  },
};
