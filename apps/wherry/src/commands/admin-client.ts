import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { RestClient } from '@wherry/client';
import { loadHostKubeconfig } from '@wherry/client/host-kubeconfig';
import type { Invocation } from '@wherry/command-line';
import { clusterPaths } from '../host/paths.ts';

/**
 * Returns a client with administrator permissions. The first of these configurations applies: the global flags (such as
 * --kubeconfig) and $KUBECONFIG, the admin.kubeconfig of this host's cluster, ~/.kube/config.
 */
export async function adminClient({ session, io }: Invocation, home: string): Promise<RestClient> {
  const { flags } = session;
  const connectionSettings = [
    flags.kubeconfig,
    flags.context,
    flags.cluster,
    flags.user,
    flags.server,
    io.env['KUBECONFIG'],
  ];
  if (home === '' && connectionSettings.some((value) => value !== undefined && value !== ''))
    return await session.client();
  const { adminKubeconfig: path } = clusterPaths(home === '' ? undefined : resolve(io.cwd, home));
  if (home === '' && !existsSync(path)) return await session.client();
  return new RestClient(loadHostKubeconfig({ path }));
}
