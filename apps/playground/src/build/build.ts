import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { readCheckout } from '@wherry/basics/build-info';
import { libraryStyles, readDataFiles, readLinkedSources } from '@wherry/bundle/dashboard';
import { readLicenseNotices } from '@wherry/bundle/license-notices';
import { build, type BuildOptions } from 'esbuild';
import { exactJqOutput } from './jq.ts';
import { checkoutRoot, replacementPlugin } from './replacements.ts';

const common = {
  absWorkingDir: checkoutRoot,
  // esbuild needs a folder for the paths of the files, although nothing is written.
  outdir: '/',
  write: false,
  metafile: true,
  bundle: true,
  minify: true,
  platform: 'browser',
  format: 'esm',
  target: 'es2024',
  // A cache then never mixes the files of two versions.
  entryNames: '[name]-[hash]',
  legalComments: 'none',
  logLevel: 'silent',
} as const satisfies BuildOptions;

/**
 * Static files cannot have a nonce for the styles of the terminal and the editor. jq is WebAssembly.
 * The workers inherit this policy.
 */
const policy =
  "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; worker-src 'self' blob:; style-src 'self' 'unsafe-inline'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'none'";

/** Returns the files of the playground by their relative paths. */
export async function buildPlayground(): Promise<Map<string, string | Uint8Array>> {
  const read = (path: string): Promise<string> => readFile(join(checkoutRoot, path), 'utf8');
  const jq = await build({
    ...common,
    entryPoints: { jq: 'apps/playground/src/jq/main.ts' },
    loader: { '.wasm': 'file' },
    plugins: [exactJqOutput],
  });
  const worker = await build({
    ...common,
    entryPoints: { worker: 'apps/playground/src/worker/main.ts' },
    plugins: [replacementPlugin],
    define: {
      jqFile: JSON.stringify(basename(jq.outputFiles.find(({ path }) => path.endsWith('.js'))!.path)),
      wherryBuild: JSON.stringify(await readCheckout(checkoutRoot)),
      simulatedImages: JSON.stringify(await read('deploy/simulated-images.yaml')),
    },
  });
  const page = await build({
    ...common,
    entryPoints: ['playground.ts', 'dashboard.ts', 'style.css'].map((name) => `apps/playground/page/${name}`),
    splitting: true,
    plugins: [libraryStyles],
    define: { workerFile: JSON.stringify(basename(worker.outputFiles[0]!.path)) },
  });
  const files = new Map<string, string | Uint8Array>();
  for (const { path, contents } of [...jq.outputFiles, ...worker.outputFiles, ...page.outputFiles]) {
    files.set(`page/${basename(path)}`, contents);
  }
  for (const [path, contents] of await readDataFiles()) files.set(path.slice(1), contents);
  // File servers take *.ts for a video, and name no encoding.
  for (const [path, text] of await readLinkedSources()) files.set(`${path.slice(1)}.txt`, `\uFEFF${text.toString()}`);
  const find = (name: string): string => files.keys().find((path) => path.startsWith(`page/${name}-`))!;
  files.set('index.html', documentOf(find('playground'), find('style')));
  files.set('dashboard.html', documentOf(find('dashboard'), find('style')));
  const notices = readLicenseNotices(checkoutRoot, [jq.metafile, worker.metafile, page.metafile]);
  const jqNotice = await read('apps/playground/src/build/jq-licenses.txt');
  files.set('licenses.txt', `${await read('LICENSE')}\n${notices}\n${jqNotice}`);
  return files;
}

function documentOf(script: string, style: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="content-security-policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1, interactive-widget=resizes-content">
<meta name="color-scheme" content="light dark">
<title>Wherry playground</title>
<link rel="icon" href="page/icon.svg">
<link rel="stylesheet" href="${style}">
<script type="module" src="${script}"></script>
</head>
<body><div id="page"></div><noscript>This page needs JavaScript.</noscript></body>
</html>
`;
}
