import { runProgram } from '@wherry/basics';
import { programPath } from '@wherry/bundle/program-path';
import type { ClusterPaths } from '../paths.ts';

const timeoutMs = 180_000;

/** Runs a `wherry` command as the administrator of the cluster, and returns its output. */
export async function runWherry(paths: Pick<ClusterPaths, 'adminKubeconfig'>, args: string[]): Promise<string> {
  const command = [programPath('wherry'), `--kubeconfig=${paths.adminKubeconfig}`, ...args];
  return (await runProgram(process.execPath, command, { timeoutMs })).trim();
}
