import { cpSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildInfo } from '@wherry/basics/build-info';
import { build, type BuildOptions, stop } from 'esbuild';
import { podPrograms, deployFilePath, programPath, licenseNoticesFile } from './program-path.ts';
import { bundleDashboard } from './bundle-dashboard.ts';
import { readLicenseNotices } from './license-notices.ts';
import { secondProgramSuffix, sourceSubstitutionPlugin } from './source-substitutions.ts';

const checkoutRoot = fileURLToPath(new URL('../../../', import.meta.url));
/** Programs that share code. esbuild puts common code and code that is loaded on demand into separate files. */
const sharedPrograms = [
  'apiserver',
  'controller-manager',
  'scheduler',
  'kubelet',
  'kube-proxy',
  'wherry',
  'check-operator',
  'envtest',
  'maintain-if-due',
  'play',
  'rehearse',
  'supervise',
  'compose',
] as const;
/** Scripts that run in a separate process or thread. */
const scriptSources: Readonly<Record<string, string>> = {
  'bind-sub-path': 'apps/kubelet/src/volumes/nfs/bind-sub-path.ts',
  'connect-inside': 'apps/kubelet/src/runtime/docker/streams/connect-inside.ts',
  'plugin-thread': 'apps/scheduler/src/plugin-files/plugin-thread.ts',
};

/** Files of deploy/ that the programs read at run time. */
const deployFiles = ['addons', 'audit-policy.json', 'demo', 'selinux', 'simulated-images.yaml', 'systemd'] as const;
/** Links in deploy/, with their targets. Git for Windows checks out a link as a file that contains the target's path. */
const deployLinks = { 'cluster-dns.yaml': 'addons/dns.yaml', 'local-path.yaml': 'addons/storage.yaml' } as const;

export interface BundleProgramsOptions {
  /** Additional modules to bundle, by the name of their output file. */
  readonly modules?: Readonly<Record<string, string>>;
  /** Packages that are installed beside the bundle instead of being included in it. */
  readonly external?: readonly string[];
  /** Node's name of the architecture on which the bundle runs. The default is the architecture of this machine. */
  readonly arch?: string | undefined;
}

/** Bundles all programs and their packages into ES modules in `folder`. Returns the total size in bytes. */
export async function bundlePrograms(
  folder: string,
  { modules = {}, external = [], arch }: BundleProgramsOptions = {},
): Promise<number> {
  const defaults = await buildOptions(arch);
  const options = { ...defaults, external: [...(defaults.external ?? []), ...external] };
  const mainFiles = (apps: readonly string[]): Record<string, string> =>
    Object.fromEntries(apps.map((app) => [app, programPath(app)]));
  const scripts = Object.entries(scriptSources).map(([name, path]) => [name, `${checkoutRoot}${path}`]);
  const shared = await build({
    ...options,
    outdir: folder,
    entryPoints: { ...mainFiles(sharedPrograms), ...Object.fromEntries(scripts), ...modules },
    splitting: true,
    metafile: true,
  });
  // Each of these programs is a single file, because its container image contains only that file.
  const alone = await build({
    ...options,
    outdir: folder,
    entryPoints: podEntryPoints(),
    metafile: true,
  });
  const outputs = [shared, alone].flatMap(({ metafile }) => Object.values(metafile.outputs));
  const unnamedOutput = outputs.find(
    ({ entryPoint, exports }) => entryPoint !== undefined && exports.join() === 'default',
  );
  if (unnamedOutput !== undefined)
    throw new Error(
      `${unnamedOutput.entryPoint} is a CommonJS module, whose export names are lost with a dynamic import`,
    );
  const page = await bundleDashboard();
  writeFileSync(
    join(folder, licenseNoticesFile),
    readLicenseNotices(checkoutRoot, [shared.metafile, alone.metafile, page.metafile]),
  );
  return outputs.reduce((sum, { bytes }) => sum + bytes, 0);
}

/**
 * Copies the files of deploy/ that the programs read. Links are replaced by their files, because npm packages cannot
 * contain links.
 */
export function copyDeployFiles(folder: string): void {
  for (const name of deployFiles)
    cpSync(deployFilePath(name), join(folder, name), { recursive: true, dereference: true });
  for (const [name, target] of Object.entries(deployLinks)) cpSync(deployFilePath(target), join(folder, name));
}

export interface BundledProgram {
  /** The program as one ES module. */
  readonly program: Uint8Array;
  /** License notices of the npm packages in the program. */
  readonly notices: string;
}

/**
 * Bundles all apps that run in pods, each into a single ES module. One build makes all of them, so it reads the
 * packages only once. No other build may run in this process at the same time.
 */
export async function bundlePodPrograms(): Promise<Map<string, BundledProgram>> {
  // `outdir` is required, although nothing is written to it.
  const { outputFiles, metafile } = await build({
    ...(await buildOptions()),
    entryPoints: podEntryPoints(),
    outdir: '/',
    write: false,
    metafile: true,
  });
  const page = await bundleDashboard();
  // The process of esbuild would keep 300 MiB, which a small host needs for the daemons.
  await stop();
  const programs = new Map<string, BundledProgram>();
  for (const [path, output] of Object.entries(metafile.outputs)) {
    const file = outputFiles.find((one) => basename(one.path) === basename(path));
    if (file === undefined) throw new Error(`esbuild returned no contents for ${path}`);
    const app = basename(path, '.mjs');
    const parts = [{ inputs: {}, outputs: { [path]: output } }, ...(app === 'dashboard' ? [page.metafile] : [])];
    programs.set(app, { program: file.contents, notices: readLicenseNotices(checkoutRoot, parts) });
  }
  return programs;
}

function podEntryPoints(): Record<string, string> {
  return Object.fromEntries(podPrograms.map((app) => [app, programPath(app) + secondProgramSuffix(app)]));
}

async function buildOptions(arch: string = process.arch): Promise<BuildOptions> {
  return {
    absWorkingDir: checkoutRoot,
    bundle: true,
    platform: 'node',
    format: 'esm',
    // Node runs the sources as they are, so no syntax needs rewriting. With `node24`, esbuild would rewrite `using`,
    // to code that is wrong in loops.
    target: 'esnext',
    outExtension: { '.js': '.mjs' },
    chunkNames: '[name]-[hash]',
    assetNames: '[name]',
    loader: { '.node': 'copy' },
    // The ES module version of `yaml` is used, because esbuild loses the export names of a CommonJS package that is
    // imported dynamically.
    alias: { yaml: `${checkoutRoot}node_modules/yaml/browser/index.js` },
    // esbuild is needed only in the source tree, never by a bundled program.
    external: ['esbuild'],
    plugins: [sourceSubstitutionPlugin(new Set(Object.keys(scriptSources)), arch)],
    // Only values that depend on the sources are included, so that the same sources always give the same bytes.
    define: { wherryBuild: JSON.stringify(await buildInfo()) },
    // V8 keeps all source text in memory. Names and short lines are kept, so that stack traces can be read.
    minifyWhitespace: true,
    lineLimit: 160,
    legalComments: 'none',
    logLevel: 'warning',
    // CommonJS packages load Node's built-in modules with `require`, which ES modules do not have.
    banner: {
      js: "import { createRequire as requireOf } from 'node:module';\nconst require = requireOf(import.meta.url);",
    },
  };
}
