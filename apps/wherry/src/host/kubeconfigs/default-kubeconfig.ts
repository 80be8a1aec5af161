import { accessSync, constants } from 'node:fs';
import { CliError, type Io } from '@wherry/command-line';
import { succeeds } from '../expected-errors.ts';
import { type ClusterPaths, clusterPaths } from '../paths.ts';

/** Returns the kubeconfig for a user who has none. @throws {CliError} if this host has none for that user either */
export function defaultKubeconfig(env: Io['env'], { adminKubeconfig }: ClusterPaths = clusterPaths()): string {
  // A mistake in the variable must not lead to another cluster.
  if (env['KUBECONFIG'])
    throw new CliError(`${env['KUBECONFIG']} selects no cluster; set KUBECONFIG to the kubeconfig of one`);
  if (succeeds(['ENOENT', 'EACCES'], () => accessSync(adminKubeconfig, constants.R_OK))) return adminKubeconfig;
  throw new CliError(
    'there is no kubeconfig; set KUBECONFIG, run the command as root on a control plane, or start a cluster with "wherry play" or "wherry up"',
  );
}
