import { loadBalancer, namespaces, roleBindings, roles } from '@wherry/api';
import { retry } from '@wherry/basics';
import { loadKubeconfig, type RestClient } from '@wherry/client';
import { createApplier, roleBinding } from '../../certs/bootstrap/bootstrap-objects.ts';
import { checkApiAddress } from '../../checks/cluster/check-apiservers.ts';
import { blockingProblems, failOnProblems } from '../../checks/host-checks.ts';
import type { ClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { ClusterPaths } from '../../host/paths.ts';

/** Creates the namespace of the Lease that decides which control plane has the address of the API. */
export async function allowAnnouncing(admin: RestClient): Promise<void> {
  const apply = createApplier(admin);
  const namespace = loadBalancer.apiLeaseNamespace;
  const name = 'wherry:address-announcer';
  const verbs = ['list', 'watch', 'create', 'update', 'delete'];
  const proxy = { apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'system:kube-proxy' };
  await apply(namespaces, undefined, namespace, {});
  await apply(roles, namespace, name, {
    rules: [{ apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs }],
  });
  await apply(roleBindings, namespace, name, roleBinding('Role', name, proxy));
}

/** Waits until the announced address answers, because the printed commands for other hosts use it. */
export async function waitForApiAddress(paths: ClusterPaths, cluster: ClusterConfiguration): Promise<void> {
  const { config } = loadKubeconfig({ path: paths.adminKubeconfig });
  const check = async (): Promise<void> => failOnProblems(blockingProblems(await checkApiAddress(cluster, config)));
  await retry(check, { timeoutMs: 120_000, intervalMs: 500 });
}
