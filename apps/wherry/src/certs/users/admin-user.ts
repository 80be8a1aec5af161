import type { RestClient } from '@wherry/client';
import { adminName, hasSuperAdmin, readAdminGroup } from '../../host/kubeconfigs/admin-files.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { createUserRecord, findGroup, newGroupOf } from './user-records.ts';

/** Gives the administrator a binding unless there is one. A group is never used twice, so no old copy comes back. */
export async function ensureAdminBinding(client: RestClient): Promise<void> {
  if ((await findGroup(client, adminName)) !== undefined) return;
  await createUserRecord(client, {
    name: adminName,
    group: newGroupOf(adminName),
    role: 'cluster-admin',
    namespaces: [],
  });
}

/** Returns the group that admin.kubeconfig of this host must get, if it has another one. */
export async function findNewAdminGroup(
  paths: ClusterPaths,
  client: RestClient,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const group = hasSuperAdmin(paths) ? await findGroup(client, adminName, signal) : undefined;
  return group === undefined || group === readAdminGroup(paths) ? undefined : group;
}

/** Replaces the certificate in admin.kubeconfig if the cluster has revoked it. Returns whether it did. */
export async function updateAdminKubeconfig(paths: ClusterPaths, client: RestClient): Promise<boolean> {
  const group = await findNewAdminGroup(paths, client);
  if (group === undefined) return false;
  // The regular check must not load the X.509 library.
  const { issueAdmin } = await import('../issue-again.ts');
  await issueAdmin(paths, group);
  return true;
}
