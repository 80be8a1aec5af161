import { networkInterfaces } from 'node:os';
import { loadBalancer } from '@wherry/api';
import { parseIp, poll } from '@wherry/basics';
import type { DaemonContext } from '@wherry/daemon';
import type { apiserverFlags } from './flags.ts';

/** Enough for a probe of kube-proxy, and for its wait for another host. */
const timeoutMs = 5_000;

/**
 * Asks kube-proxy, through a failing readiness check, to give the virtual IP of the API to another control plane. Waits
 * until this host no longer has the address. The apiserver must keep serving meanwhile, also to write the Lease.
 */
export async function handOverAddress({ flags, health, log }: DaemonContext<typeof apiserverFlags>): Promise<void> {
  const address = flags.announcedAddress;
  if (address === undefined) return;
  health.addCheck(loadBalancer.apiHandOverCheck, () => 'process is shutting down', { live: false });
  const isGone = (): boolean =>
    Object.values(networkInterfaces())
      .flatMap((entries) => entries ?? [])
      .every((entry) => parseIp(entry.address)?.value !== parseIp(address)?.value);
  const isHandedOver = await poll(isGone, { timeoutMs, intervalMs: 100 });
  if (!isHandedOver) log.warn({ address }, 'address was not handed over');
}
