import { diff, Iptables, IptablesError, type ObservedRules } from '@wherry/node-iptables';
import { chainOwnership } from './chain-names.ts';

/**
 * Removes all chains of kube-proxy from both iptables backends, and returns their number. Rules of other programs stay.
 */
export async function removeProxyRules(prefix: readonly string[] = []): Promise<number> {
  let removed = 0;
  let found = false;
  for (const backend of ['nft', 'legacy'] as const) {
    const iptables = await openIfPresent(backend, prefix);
    if (iptables === undefined) continue;
    const observed = await saveIfUsable(iptables);
    if (observed === undefined) continue;
    found = true;
    const difference = diff({}, observed, chainOwnership);
    await iptables.restore(difference.input);
    removed += difference.chainsDeleted;
  }
  if (!found) throw new IptablesError('missing', 'cannot remove the rules: no iptables found');
  return removed;
}

async function openIfPresent(backend: 'nft' | 'legacy', prefix: readonly string[]): Promise<Iptables | undefined> {
  try {
    return await Iptables.open({ backend, prefix });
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
