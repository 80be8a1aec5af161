import { dirname, join } from 'node:path';
import { isModuleAvailable } from '../../../apps/wherry/src/checks/facts/gather-kernel.ts';
import type { Family } from '../../harness/network/fabric.ts';
import { condaProgram } from '../../harness/programs.ts';
import { run } from '../../harness/run.ts';

const knownModes = ['iptables', 'nftables', 'ipvs', 'upstream-iptables', 'upstream-nftables'] as const;
export type Mode = (typeof knownModes)[number];

/** The families of a cluster. The first is the primary one. */
export const stacks = { IPv4: [4], IPv6: [6], dual: [6, 4] } as const satisfies Record<string, readonly Family[]>;

const hasIpvs = isModuleAvailable('ip_vs') === true && (await run('sh', ['-c', 'command -v ipvsadm'])).code === 0;
const defaultModes: Mode[] = hasIpvs ? ['iptables', 'nftables', 'ipvs'] : ['iptables', 'nftables'];

export const selectedModes = select('WHERRY_PROXY_MODES', knownModes, defaultModes);
export const selectedStacks = select('WHERRY_IP_FAMILIES', ['IPv4', 'IPv6', 'dual'] as const, ['IPv4', 'IPv6', 'dual']);

/** Returns the command of upstream's kube-proxy, with flags that leave the settings of the host alone. */
export function upstreamProxy(): string[] {
  const path = join(process.env['WHERRY_UPSTREAM'] ?? dirname(condaProgram('kube-apiserver')), 'kube-proxy');
  return [path, '--conntrack-tcp-timeout-established=0', '--conntrack-tcp-timeout-close-wait=0', '--oom-score-adj=0'];
}

function select<T extends string>(variable: string, known: readonly T[], defaults: readonly T[]): readonly T[] {
  const words = (process.env[variable] ?? '').split(/[ ,]+/).filter(Boolean) as T[];
  const unknown = words.find((word) => !known.includes(word));
  if (unknown !== undefined) throw new Error(`${variable}: ${unknown} is not one of ${known.join(', ')}`);
  return words.length === 0 ? defaults : words;
}
