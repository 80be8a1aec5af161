import { dirname, join } from 'node:path';
import { condaProgram } from '../../harness/programs.ts';
import type { Family } from './addresses.ts';

const knownModes = ['iptables', 'nftables', 'ipvs', 'upstream-iptables', 'upstream-nftables'] as const;
export type Mode = (typeof knownModes)[number];

/** The families of a cluster. The first is the primary one. */
export const stacks = { IPv4: [4], IPv6: [6], dual: [6, 4] } as const satisfies Record<string, readonly Family[]>;

export const selectedModes = select('WHERRY_PROXY_MODES', knownModes, ['iptables', 'nftables']);
export const selectedStacks = select('WHERRY_IP_FAMILIES', ['IPv4', 'IPv6', 'dual'] as const, ['IPv4', 'IPv6', 'dual']);

/** The limit of each wait. It only ends tests that fail, so it is long enough for an emulated machine. */
export const waitMs = 1_000 * Number(process.env['WHERRY_WAIT_SECONDS'] ?? 180);

export function upstreamProxy(): string {
  return join(process.env['WHERRY_UPSTREAM'] ?? dirname(condaProgram('kube-apiserver')), 'kube-proxy');
}

function select<T extends string>(variable: string, known: readonly T[], defaults: readonly T[]): readonly T[] {
  const words = (process.env[variable] ?? '').split(/[ ,]+/).filter(Boolean) as T[];
  const unknown = words.find((word) => !known.includes(word));
  if (unknown !== undefined) throw new Error(`${variable}: ${unknown} is not one of ${known.join(', ')}`);
  return words.length === 0 ? defaults : words;
}
