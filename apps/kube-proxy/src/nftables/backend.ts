import type { Logger } from '@wherry/daemon';
import { Counter, type Registry } from '@wherry/daemon/metrics';
import { Nftables, NftablesError, type NftablesOptions, type Table } from '@wherry/nftables';
import { cacheByObject, familyName, type IpFamily, type SharedPort } from '@wherry/service-rules';
import type { ProxyBackend } from '../core/backend.ts';
import { baseItems, sets, usedByHost } from './base-items.ts';
import { chain, commandsFor, type Item } from './items.ts';
import { policyItems } from './policy-items.ts';
import { serviceItems } from './service-items.ts';
import { destinationKey, familySyntax, policyTable, serviceTable } from './syntax.ts';
import { TableWriter } from './table-writer.ts';

type Log = Pick<Logger, 'warn'>;

/** @throws {Error} with a remedy if the host lacks the program nft or a module of the kernel; nothing has changed then */
export async function openNftablesBackend(
  family: IpFamily,
  registry: Registry,
  log: Log,
  options: NftablesOptions = {},
): Promise<ProxyBackend> {
  const nft = await Nftables.open(options);
  const config = { family, nodeName: '', masqueradeAll: false, masqueradeMark: 1, localhostNodePorts: false };
  const needed = baseItems({ config, serviceCidrs: [], poolAddresses: [], sharedPorts: [] });
  try {
    await check(nft, family, [...needed, chain('random-choice', ['numgen random mod 2 0 return'])]);
  } catch (error) {
    if (!(error instanceof NftablesError) || error.code !== 'refused') throw error;
    const modules = `nft_chain_nat nft_nat nft_masq nft_ct nft_numgen nft_fib_ipv${family} nft_reject_ipv${family}`;
    throw new Error(
      `the kernel does not support the nftables mode for ${familyName(family)} (${error.message}): run "modprobe -a ${modules}", or use --proxy-mode=iptables`,
    );
  }
  return createNftablesBackend(family, nft, registry, log);
}

export function createNftablesBackend(
  family: IpFamily,
  nft: Pick<Nftables, 'apply' | 'check' | 'listTable'>,
  registry: Registry,
  log: Log,
): ProxyBackend {
  const { syncFailures, cleanupFailures } = sharedMetrics(registry);
  const labels = { ip_family: familyName(family) };
  for (const counter of [syncFailures, cleanupFailures]) counter.inc(labels, 0);
  const writerOf = (table: Table): TableWriter =>
    new TableWriter(nft, table, (reason) => {
      cleanupFailures.inc(labels);
      log.warn({ table, reason }, 'replaced a table that could not be corrected');
    });
  const services = writerOf(serviceTable(family));
  const policies = writerOf(policyTable(family));
  const writeFreePorts = freePortWriter(nft, family);
  let isSyncing = false;
  return {
    async sync(model, full) {
      const groups = [baseItems(model), ...model.services.map((one) => cachedServiceItems(one, model.config))];
      const policyGroups = model.policies && [cachedPolicyItems(model.policies)];
      // A failure in one table must not keep the other from being written.
      const errors: unknown[] = [];
      const noteError = (error: unknown): void => void errors.push(error);
      isSyncing = true;
      const policyChanges = policyGroups && (await policies.write(policyGroups, full).catch(noteError));
      const serviceChanges = await services.write(groups, full).catch(noteError);
      isSyncing = false;
      if (errors.length === 0) return { policyChanges, serviceChanges };
      syncFailures.inc(labels);
      throw errors[0];
    },
    checkPortSharing: () => check(nft, family, [chain('socket-match', [`${usedByHost} return`])]),
    // nft starts to read a table again whenever a transaction ends, so a sync of a large table might never finish.
    setFreePorts: (free) => (isSyncing ? Promise.resolve() : writeFreePorts(free)),
  };
}

/** Free ports expire after five seconds. Renewing them more often than this would only start more programs. */
const renewFreePortsMs = 1_500;

function freePortWriter(
  nft: Pick<Nftables, 'apply'>,
  family: IpFamily,
): (free: readonly SharedPort[]) => Promise<void> {
  const set = `${serviceTable(family)} ${sets.freePorts}`;
  let last: { readonly keys: string; readonly atMs: number } | undefined;
  return async (free) => {
    const keys = [...new Set(free.map((one) => destinationKey(one.address, one)))].join(', ');
    const atMs = performance.now();
    if (keys === last?.keys && atMs - last.atMs < renewFreePortsMs) return;
    // Adding an existing element would not renew its timeout.
    await nft.apply([`flush set ${set}`, ...(keys === '' ? [] : [`add element ${set} { ${keys} }`])]);
    last = { keys, atMs };
  };
}

const cachedServiceItems = cacheByObject(serviceItems);
const cachedPolicyItems = cacheByObject(policyItems);

/** The metrics have the same names as in upstream. The backends of both families share them. */
const sharedMetrics = cacheByObject((registry: Registry) => {
  const counter = (step: string): Counter =>
    new Counter({
      name: `kubeproxy_sync_proxy_rules_nftables_${step}_failures_total`,
      help: `Cumulative proxy nftables ${step} failures`,
      labelNames: ['ip_family'],
      registers: [registry],
    });
  return { syncFailures: counter('sync'), cleanupFailures: counter('cleanup') };
});

/** Lets the kernel try items in a table that it never creates. */
function check(nft: Pick<Nftables, 'check'>, family: IpFamily, items: readonly Item[]): Promise<void> {
  const table = `${familySyntax[family].ip} kube-proxy-check`;
  const changes = items.map((after) => ({ before: undefined, after }));
  return nft.check([`add table ${table}`, ...commandsFor(table, changes)]);
}
