import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { programPath } from '../daemons/program-path.ts';
import type { ClusterPaths } from '../host/paths.ts';

const execFileAsync = promisify(execFile);
const timeoutMs = 180_000;

/** Runs a `wherry` command as the administrator of the cluster, and returns its output. */
export async function runWherry(paths: ClusterPaths, args: string[]): Promise<string> {
  const command = [programPath('wherry'), `--kubeconfig=${paths.adminKubeconfig}`, ...args];
  const { stdout } = await execFileAsync(process.execPath, command, { timeout: timeoutMs });
  return stdout.trim();
}
