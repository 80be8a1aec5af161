import { readFile, writeFile } from 'node:fs/promises';
import { cpus } from 'node:os';
import type { Logger } from '@wherry/daemon';
import type { ProxyFlags } from '../flags.ts';

type SizeFlags = Pick<ProxyFlags, 'conntrackMaxPerCore' | 'conntrackMin'>;

const entriesPerBucket = 4;
/** Upstream's limit for hosts with many cores. */
const maxScaledEntries = 2 ** 20;

/**
 * Raises the size of the kernel's connection tracking table to that of the flags. A larger table stays, because the
 * host's owner or the kernel has chosen it. Only the first network namespace may change the size, so a failure is a
 * warning. The settings exist after the first rule has loaded the module nf_conntrack.
 */
export async function sizeConntrackTable(
  { conntrackMaxPerCore, conntrackMin }: SizeFlags,
  log: Pick<Logger, 'info' | 'warn'>,
  { cores, root } = { cores: cpus().length, root: '/proc/sys' },
): Promise<void> {
  if (conntrackMaxPerCore === 0) return;
  const entries = Math.max(Math.min(conntrackMaxPerCore * cores, maxScaledEntries), conntrackMin);
  const sizes = [
    { sysctl: 'net/netfilter/nf_conntrack_max', value: entries },
    { sysctl: 'net/netfilter/nf_conntrack_buckets', value: Math.floor(entries / entriesPerBucket) },
  ];
  for (const { sysctl, value } of sizes) {
    try {
      const before = Number(await readFile(`${root}/${sysctl}`, 'utf8'));
      // A maximum of 0 means that there is no limit.
      if (before >= value || before === 0) continue;
      await writeFile(`${root}/${sysctl}`, String(value));
      log.info({ sysctl, value, before }, 'sysctl set');
    } catch (error) {
      log.warn({ sysctl, value, reason: (error as Error).message }, 'could not enlarge the conntrack table');
      return;
    }
  }
}
