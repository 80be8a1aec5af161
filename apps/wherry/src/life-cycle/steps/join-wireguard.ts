import { clusterRoleBindings, clusterRoles, nodes } from '@wherry/api';
import { wireguard } from '@wherry/api/wireguard';
import { retry } from '@wherry/basics';
import { isTemporaryFailure, type RestClient } from '@wherry/client';
import {
  bootstrapTokenGroup,
  createApplier,
  policyRule,
  roleBinding,
} from '../../certs/bootstrap/bootstrap-objects.ts';
import type { DaemonContext } from './start-daemons.ts';

const retryLimits = { timeoutMs: 120_000, intervalMs: 250 };

/** Lets bootstrap tokens add nodes to the network. The admission plugin NodeRestriction limits them to that change. */
export async function allowJoiningWireguard(admin: RestClient): Promise<void> {
  const apply = createApplier(admin);
  const name = wireguard.joinRole;
  await apply(clusterRoles, undefined, name, { rules: [policyRule('patch', '', 'nodes')] });
  await apply(clusterRoleBindings, undefined, name, roleBinding('ClusterRole', name, bootstrapTokenGroup));
}

/** Makes the registered node of this host a member of the network, and waits for its tunnel. */
export function joinWireguard({ host, progress }: DaemonContext, bootstrap: RestClient): Promise<void> {
  const resource = bootstrap.resource(nodes);
  const patch = { metadata: { labels: { [wireguard.memberLabel]: 'true' } } };
  return progress.step('WireGuard', async () => {
    const addLabel = () => resource.patch(host.nodeName, patch, { type: 'merge' });
    await retry(addLabel, { ...retryLimits, isTemporary: isTemporaryFailure });
    await retry(async () => {
      const { status } = await resource.get(host.nodeName);
      const condition = status?.conditions?.find(({ type }) => type === 'NetworkUnavailable');
      if (condition?.status !== 'False') throw new Error(condition?.message ?? 'the kubelet has no pod network');
    }, retryLimits);
  });
}
