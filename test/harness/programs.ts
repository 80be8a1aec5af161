import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';

export const checkoutRoot: string = join(import.meta.dirname, '../../');

/** Returns the path of something that scripts/programs has unpacked. */
export function programPath(name: string): string {
  return resolve(checkoutRoot, process.env['WHERRY_CLIENTS'] ?? '.clients', name);
}

/** Copies a program of this host into a folder. AppArmor confines the original by its path, and hides files of tests. */
export function copyOfProgram(name: string, folder: string): string {
  execFileSync('sh', ['-c', 'install "$(command -v "$0")" "$1"', name, folder]);
  return join(folder, name);
}

/** Returns the path of a program from conda-forge. */
export function condaProgram(name: string): string {
  return programPath(`${name}/bin/${name}`);
}

/** In a suite with `isBundled`, the folder of the bundle in the sandbox. Its programs cannot find the checkout's packages. */
export const installedBundle: string | undefined = process.env['WHERRY_BUNDLE'] ? '/srv/wherry-bundle' : undefined;

/** The folder below which all main files of Wherry's programs are. */
export const programsFolder: string = installedBundle ? `${installedBundle}/lib/` : `${checkoutRoot}apps/`;

export function mainFileOf(daemon: string): string {
  return programsFolder + (installedBundle ? `${daemon}.mjs` : `${daemon}/src/main.ts`);
}

export const wherry: string = join(installedBundle ?? `${checkoutRoot}apps/wherry`, 'bin/wherry');
export const kubectl: string = programPath('kubectl-1.36');
/** The stock kubectls, oldest first. */
export const kubectls: readonly { name: string; path: string }[] = ['1.20', '1.32', '1.36'].map((version) => ({
  name: `kubectl ${version}`,
  path: programPath(`kubectl-${version}`),
}));
export const oldAndNew: typeof kubectls = [kubectls[0]!, kubectls.at(-1)!];
