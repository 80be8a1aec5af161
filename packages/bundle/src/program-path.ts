import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/**
 * Whether this code runs from a bundle (scripts/bundle). A bundle has all programs in one folder, with `deploy` beside
 * it. In the source tree, a program is `apps/<app>/src/main.ts`.
 */
export const isBundle = import.meta.url.endsWith('.mjs');

/** Main files of the programs that are not an app of their own. */
const mainFiles: Readonly<Record<string, string>> = {
  envtest: 'standalone/src/envtest/main.ts',
  lesson: 'playground/lesson/main.ts',
  'maintain-if-due': 'wherry/src/maintain-if-due.ts',
  play: 'standalone/src/play/main.ts',
  supervise: 'wherry/src/supervise.ts',
};

/** Returns the main file of a program. `app` is the name of its folder in apps/, such as `apiserver`. */
export function programPath(app: string): string {
  const source = mainFiles[app] ?? `${app}/src/main.ts`;
  return resolveFromModule(isBundle ? `./${app}.mjs` : `../../../apps/${source}`);
}

/** Returns the executable file of the command `wherry`. */
export function launcherPath(): string {
  if (!isBundle) return resolveFromModule('../../../apps/wherry/bin/wherry');
  const ofNpmPackage = resolveFromModule('../bin/wherry.cjs');
  return existsSync(ofNpmPackage) ? ofNpmPackage : resolveFromModule('../bin/wherry');
}

/** Returns the path of a file or folder in deploy/, such as `cluster-dns.yaml`. */
export function deployFilePath(name: string): string {
  return resolveFromModule(isBundle ? `../deploy/${name}` : `../../../deploy/${name}`);
}

/** Returns the folder with all files of this installation. npm installs the dependencies beside the package. */
export function installationFolder(): string {
  return resolveFromModule(isBundle ? '..' : '../../..').replace(/(\/node_modules)\/.*/, '$1');
}

function resolveFromModule(path: string): string {
  return fileURLToPath(new URL(path, import.meta.url));
}

/** Apps that run in pods. Each one has an image, which manifests name as `wherry/<app>:1`. */
export const podPrograms: readonly string[] = [
  'cluster-dns',
  'metrics-server',
  'cloud-controller-manager',
  'dashboard',
].filter((app) => existsSync(programPath(app)));

/** Name of the file with the notices, in the folder of the programs. */
export const licenseNoticesFile = 'THIRD-PARTY-NOTICES';
