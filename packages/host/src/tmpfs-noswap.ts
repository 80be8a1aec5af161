import { mkdtemp, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ProgramError, runProgram } from '@wherry/basics';

/**
 * Reports whether a tmpfs can be kept out of the swap space, by mounting one below a directory. The version of the
 * kernel is not enough: Linux 6.4 added the option, distributions have backported it, and user namespaces refuse it.
 * @throws {Error} if no tmpfs can be mounted at all
 */
export async function supportsTmpfsNoswap(parent: string): Promise<boolean> {
  const dir = await mkdtemp(join(parent, '.noswap-'));
  const tryMount = async (options: string): Promise<void> => {
    await runProgram('mount', ['-t', 'tmpfs', '-o', options, '--', 'tmpfs', dir]);
    await runProgram('umount', ['--lazy', '--', dir]);
  };
  try {
    await tryMount('ro,noswap');
    return true;
  } catch (error) {
    if (!(error instanceof ProgramError) || error.reason !== 'failed') throw error;
    await tryMount('ro');
    return false;
  } finally {
    await rmdir(dir);
  }
}
