import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Invocation, UsageError } from '@wherry/command-line';
import { unlessFailing } from '../host/expected-errors.ts';
import { requireArguments } from './flags.ts';

/**
 * Checks the only argument of a command that replaces a private file atomically. That would also replace a device such
 * as /dev/stdout.
 */
export function requireOutputFile(invocation: Pick<Invocation, 'args' | 'io'>, title: string): void {
  const [file] = requireArguments(invocation, [title]);
  const path = resolve(invocation.io.cwd, file);
  if (file === '-' || /^\/dev\/(std(out|err)$|fd\/)/.test(path))
    throw new UsageError(`the ${title} contains secrets, and is not written to standard output; name a file`);
  const stats = unlessFailing(['ENOENT', 'ENOTDIR', 'EACCES'], () => statSync(path));
  if (file.endsWith('/') || stats?.isDirectory() === true)
    throw new UsageError(`${file || '.'} is a directory; name a file in it, such as ${join(file, 'wherry.backup')}`);
  if (stats?.isFile() === false) throw new UsageError(`${file} is not a regular file`);
}
