import { diff, Iptables, IptablesError, type ObservedRules } from '@wherry/node-iptables';
import type { IpFamily } from '@wherry/service-rules';
import { chainOwnership } from '@wherry/service-rules/iptables';
import type { CleanupOptions } from '../core/backend.ts';

/**
 * Removes the chains of kube-proxy from both iptables backends. Rules of other programs stay.
 * @returns the number of removed chains, or undefined if the host has no iptables
 */
export async function removeProxyRules(options: CleanupOptions = {}): Promise<number | undefined> {
  const { families = [4, 6], keepPolicies = false, prefix = [] } = options;
  let removed: number | undefined;
  for (const family of families) {
    for (const backend of ['nft', 'legacy'] as const) {
      const iptables = await openIfPresent(backend, family, prefix);
      if (iptables === undefined) continue;
      const observed = await saveIfUsable(iptables);
      if (observed === undefined) continue;
      const tables = [...observed].filter(([table]) => !(keepPolicies && table === 'mangle'));
      const difference = diff({}, new Map(tables), chainOwnership);
      await iptables.restore(difference.input);
      removed = (removed ?? 0) + difference.chainsDeleted;
    }
  }
  return removed;
}

async function openIfPresent(
  backend: 'nft' | 'legacy',
  family: IpFamily,
  prefix: readonly string[],
): Promise<Iptables | undefined> {
  try {
    return await Iptables.open({ backend, family, prefix });
  } catch (error) {
    if (error instanceof IptablesError && error.code === 'missing') return undefined;
    throw error;
  }
}

/**
 * Reads the rules of a backend. Returns undefined if the kernel does not support the backend, which then has no rules.
 */
async function saveIfUsable(iptables: Iptables): Promise<ObservedRules | undefined> {
  try {
    return await iptables.save();
  } catch (error) {
    if (error instanceof IptablesError && error.code === 'refused') return undefined;
    throw error;
  }
}
