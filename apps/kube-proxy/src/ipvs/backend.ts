import type { Logger } from '@wherry/daemon';
import type { Registry } from '@wherry/daemon/metrics';
import type { IpFamily } from '@wherry/service-rules';
import type { ProxyBackend } from '../core/backend.ts';
import { openIptablesBackend } from '../iptables/backend.ts';
import * as kernel from './kernel.ts';
import { ipvsBalancer } from './rules.ts';
import { type ListedServers, type Scheduler, serverUpdates, unwantedServers } from './server-changes.ts';
import { type VirtualServer, virtualServersOf } from './virtual-servers.ts';

/** @throws {Error} with a remedy if the host lacks a program or a module; nothing has changed then */
export async function openIpvsBackend(
  family: IpFamily,
  registry: Registry,
  log: Logger,
  scheduler: Scheduler,
): Promise<ProxyBackend> {
  await kernel.checkIpvs(family, scheduler);
  const rules = await openIptablesBackend(family, registry, log, ipvsBalancer);
  /** The state of the kernel after the last sync; undefined if that sync has failed. */
  let last: { readonly addresses: Set<string>; readonly listed: ListedServers } | undefined;
  return {
    ...rules,
    // Servers exist before rules lead to them, and addresses as long as their servers, even if a step fails.
    async sync(model, full) {
      const known = full ? undefined : last;
      last = undefined;
      if (full) await kernel.setIpvsSysctls();
      const servers = model.services.flatMap(virtualServersOf);
      const addresses = new Set(servers.map(({ servicePort }) => servicePort.clusterIP));
      const old = known?.addresses ?? new Set(await kernel.listLocalAddresses([family]));
      await kernel.changeLocalAddresses('replace', [...addresses.difference(old)]);
      const listed = await updateServers(servers, scheduler, known?.listed);
      // Like the addresses of a pool, cluster IPs are local here, and must not lead to the ports of the host.
      const fields = await rules.sync({ ...model, poolAddresses: [...model.poolAddresses, ...addresses] }, full);
      const unwanted = unwantedServers(servers, listed, old.union(addresses));
      await kernel.removeServers(unwanted);
      for (const key of unwanted) listed.delete(key);
      await kernel.changeLocalAddresses('delete', [...old.difference(addresses)]);
      last = { addresses, listed };
      return { ...fields, virtualServers: servers.length };
    },
  };
}

/** Compares again after each change, which finds failed commands and removes endpoints that had no connections. */
async function updateServers(
  servers: readonly VirtualServer[],
  scheduler: Scheduler,
  known: ListedServers | undefined,
): Promise<ListedServers> {
  for (let round = 0; ; round++) {
    const listed = round === 0 && known ? known : await kernel.listServers();
    const commands = serverUpdates(servers, listed, scheduler);
    // At any time, the last connection of another endpoint can end. The next sync removes that one.
    const failed = commands.find((command) => !command.startsWith('-d '));
    if (commands.length === 0 || (round === 2 && failed === undefined)) return listed;
    if (round === 2) throw new Error(`the kernel did not apply the command "ipvsadm ${failed}"`);
    await kernel.changeServers(commands);
  }
}
