import type { Lease } from '@wherry/api';
import { poll } from '@wherry/basics';
import type { ResourceClient } from '@wherry/client';

/** The time to wait for a kubelet to renew its Lease, which it does every ten seconds by default. */
const renewalTimeoutMs = 15_000;

/**
 * Returns the nodes whose kubelets do not report. It waits for renewals, because a restored store has the conditions
 * and times of the old one, and because the clocks of hosts may differ.
 */
export async function findLostNodes(
  leases: ResourceClient<Lease>,
  names: readonly string[],
  timeoutMs: number = renewalTimeoutMs,
): Promise<readonly string[]> {
  const readRenewals = async () => {
    const { items } = await leases.list({ namespace: 'kube-node-lease' });
    return new Map(items.map(({ metadata, spec }) => [metadata.name, spec?.renewTime]));
  };
  const before = await readRenewals();
  let lost = names;
  const haveAllReported = async (): Promise<boolean> => {
    const current = await readRenewals();
    lost = lost.filter((name) => current.get(name) === before.get(name));
    return lost.length === 0;
  };
  await poll(haveAllReported, { timeoutMs, intervalMs: 500 });
  return lost;
}
