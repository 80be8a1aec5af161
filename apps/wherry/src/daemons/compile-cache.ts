import { fileURLToPath } from 'node:url';
import { ProgramError, runProgram } from '@wherry/basics';
import type { Component } from '../config/host.ts';
import type { ClusterPaths } from '../host/paths.ts';
import {
  daemonEnvironment,
  daemonCommandLine,
  findRunningDaemon,
  supervisorCommandLine,
} from '../host/processes/processes.ts';

/** Time limit for compiling the code of one daemon, which takes much less time even on a busy host. */
const timeoutMs = 180_000;
const importReachable = fileURLToPath(new URL('./import-reachable.ts', import.meta.url));

/**
 * Fills the compile cache of Node.js for all daemons that do not run this code yet. Each one runs with --version,
 * and imports everything that it could load later. With a full cache, daemons start faster and never load the TypeScript
 * compiler, which saves 20 MB of memory each. The daemons also work without it, so a slow host does not stop the
 * command.
 * @returns a remark for the user if the cache is not complete
 */
export async function warmCompileCache(paths: ClusterPaths, components: Component[]): Promise<string | undefined> {
  if (process.env['NODE_COMPILE_CACHE'] === undefined) return undefined;
  const warm = async (command: string[], flag = '--version'): Promise<void> => {
    // The environment must be the daemon's own, because Node ignores cache entries of processes with other options.
    const env = daemonEnvironment(command);
    const [program, main] = command as [string, string];
    await runProgram(program, [`--import=${importReachable}`, main, flag], { timeoutMs, env });
  };
  // Most code is shared, so the first daemon compiles it for all others.
  const [first, ...others] = components.filter(
    (component) => findRunningDaemon(paths, component)?.command[1] !== daemonCommandLine(component)[1],
  );
  try {
    if (first === undefined) return undefined;
    await warm(daemonCommandLine(first));
    const daemons = others.map((component) => warm(daemonCommandLine(component)));
    await Promise.all([...daemons, warm(supervisorCommandLine(paths), '--load-only')]);
  } catch (error) {
    if ((error as ProgramError).reason !== 'killed') throw error;
    return 'not complete, because this host is very slow; the daemons will need more memory';
  }
  return undefined;
}
