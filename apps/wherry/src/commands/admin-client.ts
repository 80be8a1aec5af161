import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { RestClient } from '@wherry/client';
import { loadHostKubeconfig } from '@wherry/client/host-kubeconfig';
import type { Invocation } from '@wherry/command-line';
import { mastersKubeconfig } from '../host/kubeconfigs/admin-files.ts';
import { clusterPaths, type ClusterPaths } from '../host/paths.ts';

/**
 * Returns a client with administrator permissions. The first of these configurations applies: the global flags (such as
 * --kubeconfig) and $KUBECONFIG, Wherry's own on a control plane, ~/.kube/config.
 */
export async function adminClient(invocation: Invocation, home: string): Promise<RestClient> {
  const paths = chosenHost(invocation, home);
  if (paths === undefined) return await invocation.session.client();
  return new RestClient(loadHostKubeconfig({ path: mastersKubeconfig(paths) }));
}

/** Returns the URLs at which people reach the cluster of `adminClient`. */
export async function adminServers(invocation: Invocation, home: string): Promise<readonly string[]> {
  const path = chosenHost(invocation, home)?.adminKubeconfig;
  return (path === undefined ? (await invocation.session.settings()).config : loadHostKubeconfig({ path })).servers;
}

function chosenHost({ session, io }: Invocation, home: string): ClusterPaths | undefined {
  if (home !== '') return clusterPaths(resolve(io.cwd, home));
  const { flags } = session;
  const connectionSettings = [
    flags.kubeconfig,
    flags.context,
    flags.cluster,
    flags.user,
    flags.server,
    io.env['KUBECONFIG'],
  ];
  const isGiven = connectionSettings.some((value) => value !== undefined && value !== '');
  return isGiven || !existsSync(clusterPaths().adminKubeconfig) ? undefined : clusterPaths();
}
