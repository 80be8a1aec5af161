import { accessSync, constants } from 'node:fs';
import { CliError, type Io } from '@wherry/command-line';
import { succeeds } from '../expected-errors.ts';
import { type ClusterPaths, clusterPaths } from '../paths.ts';

export class NoKubeconfigError extends CliError {}

/** Returns the kubeconfig for a user who has none. @throws {CliError} if this host has none for that user either */
export function defaultKubeconfig(env: Io['env'], { adminKubeconfig }: ClusterPaths = clusterPaths()): string {
  // A mistake in the variable must not lead to another cluster.
  if (env['KUBECONFIG'])
    throw new CliError(`${env['KUBECONFIG']} selects no cluster; set KUBECONFIG to the kubeconfig of one`);
  if (succeeds(['ENOENT', 'EACCES'], () => accessSync(adminKubeconfig, constants.R_OK))) return adminKubeconfig;
  throw new NoKubeconfigError('there is no kubeconfig; set KUBECONFIG');
}
