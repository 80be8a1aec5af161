import { type Cidr, formatCidr, networkOf, shellWord } from '@wherry/basics';
import type { Finding } from '../../host/finding.ts';

/** The fields of `nft --json list chains`. */
interface Chain {
  family: string;
  table: string;
  name: string;
  hook?: string;
  policy?: string;
}

/**
 * Finds chains of nftables that drop forwarded packets by default, which no rule in another table can prevent. Docker's
 * nftables backend leaves such a chain to the owner of the host. A table that names the pods' range or bridge counts as prepared.
 * @param nft returns the output of that program, or undefined if it cannot run
 */
export async function checkForwardChains(
  pods: Cidr,
  nft: (...args: string[]) => Promise<string | undefined>,
): Promise<Finding[]> {
  const listing = await nft('--json', 'list', 'chains');
  if (listing === undefined) return [];
  const ip = pods.family === 4 ? 'ip' : 'ip6';
  const range = formatCidr(networkOf(pods));
  const chains = (JSON.parse(listing) as { nftables: { chain?: Chain }[] }).nftables.flatMap(
    ({ chain }) => chain ?? [],
  );
  const findings: Finding[] = [];
  for (const { family, table, name, hook, policy } of chains) {
    if (hook !== 'forward' || policy !== 'drop' || ![ip, 'inet'].includes(family)) continue;
    // This chain is that of iptables, which the kubelet opens.
    if (family === ip && table === 'filter' && name === 'FORWARD') continue;
    const rules = await nft('list', 'table', family, table);
    if (rules === undefined || rules.includes(range) || rules.includes('"wherry')) continue;
    const chain = [family, table, name].map((word) => shellWord(word)).join(' ');
    const commands = ['saddr', 'daddr'].map((field) => `nft insert rule ${chain} ${ip} ${field} ${range} accept`);
    findings.push({
      check: 'forwarding',
      ok: false,
      fatal: false,
      problem: `the nftables chain ${chain} drops forwarded packets, and has no rule for the pods in ${range}`,
      remedy: `run "${commands.join(' && ')}", and add both rules to the file of that table, such as /etc/nftables.conf`,
    });
  }
  return findings;
}
