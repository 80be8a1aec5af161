import { join, resolve } from 'node:path';

export const checkoutRoot: string = join(import.meta.dirname, '../../');

/** Returns the path of something that scripts/programs has unpacked. */
export function programPath(name: string): string {
  return resolve(checkoutRoot, process.env['WHERRY_CLIENTS'] ?? '.clients', name);
}

/** Returns the path of a program from conda-forge. */
export function condaProgram(name: string): string {
  return programPath(`${name}/bin/${name}`);
}

export const wherry = `${checkoutRoot}apps/wherry/bin/wherry`;
export const kubectl: string = programPath('kubectl-1.36');
/** The stock kubectls, oldest first. */
export const kubectls: readonly { name: string; path: string }[] = ['1.20', '1.32', '1.36'].map((version) => ({
  name: `kubectl ${version}`,
  path: programPath(`kubectl-${version}`),
}));
export const oldAndNew: typeof kubectls = [kubectls[0]!, kubectls.at(-1)!];
