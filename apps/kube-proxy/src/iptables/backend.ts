import { writeFile } from 'node:fs/promises';
import type { Logger } from '@wherry/daemon';
import { Counter, Gauge, type Registry } from '@wherry/daemon/metrics';
import { Iptables, IptablesError } from '@wherry/node-iptables';
import { cacheByObject, familyName, type IpFamily, type SharedPort } from '@wherry/service-rules';
import { canaryChain, freePortList, type Balancer } from '@wherry/service-rules/iptables';
import type { ProxyBackend } from '../core/backend.ts';
import { Proxier } from './proxier.ts';

/** @throws {IptablesError} if the host has no usable iptables */
export async function openIptablesBackend(
  family: IpFamily,
  registry: Registry,
  log: Logger,
  balancer?: Balancer,
): Promise<ProxyBackend> {
  const iptables = await Iptables.open({ family });
  log.info(
    { ipFamily: familyName(family), backend: iptables.backend.kind, version: iptables.backend.version },
    'using iptables',
  );
  return createIptablesBackend(family, iptables, registry, balancer);
}

export function createIptablesBackend(
  family: IpFamily,
  iptables: Pick<Iptables, 'save' | 'restore'>,
  registry: Registry,
  balancer?: Balancer,
): ProxyBackend {
  const { failures, partialFailures, installedRules, writtenRules } = sharedMetrics(registry);
  const labels = { ip_family: familyName(family) };
  for (const counter of [failures, partialFailures]) counter.inc(labels, 0);
  const proxier = new Proxier(iptables, balancer);
  return {
    async sync(model, full) {
      try {
        const { rules, tables, chainsWritten, chainsDeleted, jumpsAdded, jumpsDeleted } = await proxier.sync(
          model,
          full,
        );
        for (const [table, { installed, written }] of rules) {
          installedRules.set({ ...labels, table }, installed);
          writtenRules.set({ ...labels, table }, written);
        }
        return { tables, chainsWritten, chainsDeleted, jumpsAdded, jumpsDeleted };
      } catch (error) {
        if (error instanceof IptablesError) failures.inc(labels);
        if (error instanceof IptablesError && !full) partialFailures.inc(labels);
        throw error;
      }
    },
    checkPortSharing: () => checkMatches(iptables),
    async setFreePorts(free, used) {
      const write = (sign: '+' | '-', { protocol, port, address }: SharedPort): Promise<void> =>
        writeFile(`/proc/net/xt_recent/${freePortList(family, protocol, port)}`, `${sign}${address}\n`);
      for (const port of used) await write('-', port);
      for (const port of free) await write('+', port);
    },
  };
}

/** The metrics have the same names as in upstream. The backends of both families share them. */
const sharedMetrics = cacheByObject((registry: Registry) => {
  const metric = (name: string, help: string, ...labels: string[]) => ({
    name: `kubeproxy_sync_proxy_rules_iptables_${name}`,
    help,
    labelNames: ['ip_family', ...labels],
    registers: [registry],
  });
  return {
    failures: new Counter(metric('restore_failures_total', 'Cumulative proxy iptables restore failures')),
    partialFailures: new Counter(
      metric('partial_restore_failures_total', 'Cumulative proxy iptables partial restore failures'),
    ),
    installedRules: new Gauge(metric('total', 'Total number of iptables rules owned by kube-proxy', 'table')),
    writtenRules: new Gauge(metric('last', 'Number of iptables rules written by kube-proxy in last sync', 'table')),
  };
});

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
