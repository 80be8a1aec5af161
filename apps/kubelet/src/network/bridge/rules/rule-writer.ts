import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';
import { Iptables } from '@wherry/node-iptables';
import type { RulesKind } from '../network-settings.ts';
import { changeChains, iptablesRules } from './iptables-rules.ts';
import type { RuleWriter } from './pod-rules.ts';

/**
 * Checks that the host has the programs for the rules. Changes no rule.
 * @param dir the directory for the state of the pod network
 */
export async function openRuleWriter(kind: RulesKind, families: readonly (4 | 6)[], dir: string): Promise<RuleWriter> {
  // The file exists while the tables may exist. A host that never had them needs neither nft nor the code for it.
  const record = join(dir, 'nftables.json');
  if (kind === 'iptables') return openIptablesWriter(families, record);
  const writer = await (await import('./nftables-writer.ts')).openNftablesWriter();
  await mkdir(dir, { recursive: true, mode: 0o700 });
  if (!existsSync(record)) await writeFileAtomically(record, JSON.stringify({ version: 1 }));
  return writer;
}

async function openIptablesWriter(families: readonly (4 | 6)[], nftablesRecord: string): Promise<RuleWriter> {
  const programs = new Map<4 | 6, Iptables>();
  for (const family of families) programs.set(family, await Iptables.open({ family }));
  return {
    async write(rules) {
      for (const one of rules) {
        const iptables = programs.get(one.family)!;
        await changeChains(iptables, await iptables.save(), iptablesRules(one));
      }
    },
    async adaptHost() {
      if (!existsSync(nftablesRecord)) return;
      await (await import('./nftables-writer.ts')).deleteTables();
      await rm(nftablesRecord);
    },
  };
}

/** Creates the empty chain by which add-ons with their own iptables find out whether the host uses nft or legacy. */
export async function writeIptablesHint(family: 4 | 6): Promise<void> {
  await (await Iptables.open({ family })).restore('*mangle\n:KUBE-IPTABLES-HINT - [0:0]\nCOMMIT\n');
}
