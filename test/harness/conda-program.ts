import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { checkoutRoot } from './run.ts';

/** Returns the path of a program that scripts/conda-programs has installed. */
export function condaProgram(name: string): string {
  return join(process.env['WHERRY_CLIENTS'] ?? join(checkoutRoot, '.clients'), name, 'bin', name);
}

/** Returns false on a host without micromamba. scripts/test then lists the tests of the program as left out. */
export function hasCondaProgram(name: string): boolean {
  return existsSync(condaProgram(name));
}
