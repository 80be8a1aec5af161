import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import type { Loader, Plugin } from 'esbuild';
import { bundleDashboard } from './bundle-dashboard.ts';

/** Compiled addons of classic-level for Linux with glibc. A bundle runs only on one architecture. */
const leveldbAddons: Readonly<Record<string, string>> = {
  x64: 'classic-level.node',
  arm64: 'classic-level.armv8.node',
};

/**
 * Source files that are replaced in a bundle, by the end of their path. dockerode's modules for BuildKit and SSH are
 * unused, and need files that cannot be bundled. classic-level gets a fixed path to its compiled addon.
 */
const substitutesFor = (arch: string): [ending: string, contents: string][] => [
  ['/node_modules/dockerode/lib/session.js', throwingModule('BuildKit is not supported')],
  ['/node_modules/docker-modem/lib/ssh.js', throwingModule('connecting to Docker over SSH is not supported')],
  [
    '/node_modules/classic-level/binding.js',
    `module.exports = require('./prebuilds/${process.platform}-${arch}/${leveldbAddons[arch]}');`,
  ],
];

/**
 * Optional programs that are part of the bundle of another one, and run if their name is its first argument. Each pair
 * shares most of its code, and a separate image would slow down each host's setup.
 */
const secondPrograms: Readonly<Record<string, string>> = {
  'metrics-server': 'vertical-pod-autoscaler',
  'cloud-controller-manager': 'ingress-certificates',
};
const secondMark = '?with=';
const mainOrSecond = (second: string): string => `
if (process.argv[2] === '${second}') {
  process.argv.splice(2, 1);
  import('../../${second}/src/main.ts');
} else import('./main.ts');`;

/** Returns the suffix for the path of a main file that adds the second program to its bundle, if it has one. */
export function secondProgramSuffix(app: string): string {
  const second = secondPrograms[app];
  return second === undefined ? '' : secondMark + second;
}

/** Calls that load a package on demand, in a way that esbuild does not recognize. */
const deferredRequire = /createRequire\(import\.meta\.url\)(?=\(')/g;
/** References to scripts that are started by their path. */
const scriptUrl = /new URL\('\.\/([\w-]+)\.ts', import\.meta\.url\)/g;

/**
 * Returns an esbuild plugin that changes sources which esbuild cannot bundle unchanged.
 * @param scripts names of the scripts that are bundled into separate files
 * @param arch Node's name of the architecture on which the bundle runs
 */
export function sourceSubstitutionPlugin(scripts: ReadonlySet<string>, arch: string): Plugin {
  return {
    name: 'substituted',
    setup({ onLoad }) {
      for (const [ending, contents] of substitutesFor(arch)) {
        onLoad({ filter: pathFilter(`${ending.replaceAll('.', '\\.')}$`) }, () => ({ contents, loader: 'js' }));
      }
      onLoad({ filter: pathFilter(String.raw`/apps/[\w-]+/src/main\.ts$`) }, ({ suffix }) =>
        suffix.startsWith(secondMark)
          ? { contents: mainOrSecond(suffix.slice(secondMark.length)), loader: 'js' }
          : undefined,
      );
      onLoad({ filter: pathFilter(String.raw`/apps/dashboard/src/page/bundled-files\.ts$`) }, async () => {
        const { files } = await bundleDashboard();
        return { contents: `export const bundledFiles = ${JSON.stringify(files)};`, loader: 'js' };
      });
      onLoad({ filter: pathFilter(String.raw`/(apps|packages)/[\w-]+/src/.*\.ts$`) }, async ({ path }) => {
        const source = await readFile(path, 'utf8');
        const contents = source.replace(deferredRequire, 'require').replace(scriptUrl, (_, name: string) => {
          if (!scripts.has(name)) throw new Error(`${basename(path)} runs ${name}.ts, which is not in the bundle`);
          return `new URL('./${name}.mjs', import.meta.url)`;
        });
        return { contents: toAscii(contents), loader: 'ts' satisfies Loader };
      });
    },
  };
}

/** Returns a filter in which a slash also matches the separator of Windows. */
function pathFilter(pattern: string): RegExp {
  return new RegExp(pattern.replaceAll('/', String.raw`[\\/]`));
}

/**
 * Escapes all characters except ASCII. A source with other characters would need two bytes of memory for each character
 * in V8.
 */
function toAscii(source: string): string {
  return source.replace(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function throwingModule(message: string): string {
  const refuse = `() => { throw new Error(${JSON.stringify(message)}); }`;
  return `module.exports = new Proxy(${refuse}, { get: () => ${refuse} });`;
}
