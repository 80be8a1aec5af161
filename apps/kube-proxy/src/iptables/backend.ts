import { writeFile } from 'node:fs/promises';
import type { Logger } from '@wherry/daemon';
import { Counter, Gauge, type Registry } from '@wherry/daemon/metrics';
import { Iptables, IptablesError } from '@wherry/node-iptables';
import type { ProxyBackend } from '../core/backend.ts';
import { canaryChain, freePortList } from './chain-names.ts';
import { Proxier } from './proxier.ts';

/** @throws {IptablesError} if the host has no usable iptables */
export async function openIptablesBackend(registry: Registry, log: Logger): Promise<ProxyBackend> {
  const iptables = await Iptables.open();
  log.info({ backend: iptables.backend.kind, version: iptables.backend.version }, 'using iptables');
  return createIptablesBackend(iptables, registry);
}

/** The metrics have the same names as in upstream. */
export function createIptablesBackend(iptables: Pick<Iptables, 'save' | 'restore'>, registry: Registry): ProxyBackend {
  const metric = (name: string, help: string) => ({
    name: `kubeproxy_sync_proxy_rules_iptables_${name}`,
    help,
    registers: [registry],
  });
  const gauge = (name: string, help: string) => new Gauge({ ...metric(name, help), labelNames: ['table'] });
  const failures = new Counter(metric('restore_failures_total', 'Cumulative proxy iptables restore failures'));
  const partialFailures = new Counter(
    metric('partial_restore_failures_total', 'Cumulative proxy iptables partial restore failures'),
  );
  const installedRules = gauge('total', 'Total number of iptables rules owned by kube-proxy');
  const writtenRules = gauge('last', 'Number of iptables rules written by kube-proxy in last sync');
  const proxier = new Proxier(iptables);
  return {
    async sync(model, full) {
      try {
        const { rules, tables, chainsWritten, chainsDeleted, jumpsAdded, jumpsDeleted } = await proxier.sync(
          model,
          full,
        );
        for (const [table, { installed, written }] of rules) {
          installedRules.set({ table }, installed);
          writtenRules.set({ table }, written);
        }
        return { tables, chainsWritten, chainsDeleted, jumpsAdded, jumpsDeleted };
      } catch (error) {
        if (error instanceof IptablesError) failures.inc();
        if (error instanceof IptablesError && !full) partialFailures.inc();
        throw error;
      }
    },
    checkPortSharing: () => checkMatches(iptables),
    setPortFree: ({ protocol, port, address }, isFree) =>
      writeFile(`/proc/net/xt_recent/${freePortList(protocol, port)}`, `${isFree ? '+' : '-'}${address}\n`),
  };
}

/**
 * Checks that the kernel supports the matches `socket` and `recent`. A rule with an unsupported match would make every
 * update of the rules fail.
 */
async function checkMatches(iptables: Pick<Iptables, 'restore'>): Promise<void> {
  const rules = [`-m socket --nowildcard -j RETURN`, `-m recent --rcheck --name ${canaryChain} --rdest -j RETURN`];
  const lines = [`:${canaryChain} - [0:0]`, ...rules.map((rule) => `-A ${canaryChain} ${rule}`)];
  await iptables.restore(`*nat\n${lines.join('\n')}\nCOMMIT\n`);
  // This fails if a full sync, which removes unknown chains of kube-proxy, has already removed the chain.
  await iptables.restore(`*nat\n-F ${canaryChain}\n-X ${canaryChain}\nCOMMIT\n`).catch(() => undefined);
}
