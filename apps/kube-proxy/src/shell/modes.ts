import type { Logger } from '@wherry/daemon';
import type { Registry } from '@wherry/daemon/metrics';
import type { IpFamily } from '@wherry/service-rules';
import type { CleanupOptions, ProxyBackend } from '../core/backend.ts';
import { ipvsSchedulerOf, type ProxyFlags } from '../flags.ts';

/** A value of --proxy-mode. The code of a mode is loaded when it is needed. */
export interface ProxyMode {
  readonly name: string;
  /** The name of another mode whose rules this mode takes over, and which must therefore not be removed. */
  readonly builtOn?: string;
  /** @throws {Error} with a remedy if the host lacks a program or support in the kernel; nothing has changed then */
  open(family: IpFamily, registry: Registry, log: Logger, flags: ProxyFlags): Promise<ProxyBackend>;
  /** Removes the rules of the mode. Returns the number of removed objects, or undefined if the host lacks the program. */
  cleanup(options: CleanupOptions): Promise<number | undefined>;
}

const nothing = async (): Promise<undefined> => undefined;

const modes: readonly ProxyMode[] = [
  {
    name: 'iptables',
    open: async (family, registry, log) =>
      (await import('../iptables/backend.ts')).openIptablesBackend(family, registry, log),
    cleanup: async (options) => (await import('../iptables/cleanup.ts')).removeProxyRules(options),
  },
  {
    name: 'nftables',
    open: async (family, registry, log) =>
      (await import('../nftables/backend.ts')).openNftablesBackend(family, registry, log),
    cleanup: async (options) => (await import('../nftables/cleanup.ts')).removeProxyTables(options),
  },
  {
    name: 'ipvs',
    builtOn: 'iptables',
    open: async (family, registry, log, flags) =>
      (await import('../ipvs/backend.ts')).openIpvsBackend(family, registry, log, ipvsSchedulerOf(flags)),
    cleanup: async (options) => (await import('../ipvs/cleanup.ts')).removeVirtualServers(options),
  },
  // For an add-on with its own proxy. The rules of the other modes are removed, and addresses of pools are announced.
  {
    name: 'none',
    open: async () => ({ sync: async () => ({}), checkPortSharing: nothing, setFreePorts: nothing }),
    cleanup: nothing,
  },
];

/** @throws {Error} if there is no such mode */
export function findMode(name: string): ProxyMode {
  const mode = modes.find((one) => one.name === name);
  if (mode !== undefined) return mode;
  const problem =
    name === 'userspace'
      ? 'the userspace mode was removed from Kubernetes in 1.26, and Wherry does not have it either'
      : `unknown mode ${JSON.stringify(name)}`;
  throw new Error(`--proxy-mode: ${problem}; use one of ${modes.map((one) => one.name).join(', ')}`);
}

/**
 * Removes the rules of all modes, for --cleanup. A failure in one mode does not keep the rules of the others.
 * @returns the number of removed objects for each mode whose program the host has
 */
export async function removeAllRules(all = modes): Promise<Record<string, number>> {
  const removed: Record<string, number> = {};
  const errors: unknown[] = [];
  for (const mode of all) {
    const count = await mode.cleanup({}).catch((error: unknown) => void errors.push(error));
    if (count !== undefined) removed[mode.name] = count;
  }
  if (errors.length > 0) throw errors[0];
  if (Object.keys(removed).length === 0) throw new Error('cannot remove the rules: neither iptables nor nft was found');
  return removed;
}

/**
 * Creates the function that removes what other modes have left in one family. It must be called after each successful
 * sync, so that the new rules are in place before the old ones go. The old NetworkPolicies stay until the new ones are
 * written. After a failure, the next full sync tries again.
 */
export function createLeftoverRemover(
  current: ProxyMode,
  family: IpFamily,
  log: Pick<Logger, 'info' | 'warn'>,
  all = modes,
): (sync: { readonly full: boolean; readonly hasWrittenPolicies: boolean }) => Promise<void> {
  const others = all.filter(({ name }) => name !== current.name && name !== current.builtOn);
  const states = new Map<ProxyMode, 'failed' | 'only-policies-left' | 'removed'>();
  return async ({ full, hasWrittenPolicies }) => {
    const wanted = hasWrittenPolicies ? 'removed' : 'only-policies-left';
    for (const mode of others) {
      const state = states.get(mode);
      if (state === 'removed' || state === wanted || (state === 'failed' && !full)) continue;
      try {
        const count = await mode.cleanup({ families: [family], keepPolicies: !hasWrittenPolicies });
        if (count) log.info({ mode: mode.name, count }, 'removed the rules of another mode');
        states.set(mode, wanted);
      } catch (error) {
        if (state !== 'failed') log.warn({ err: error, mode: mode.name }, 'could not remove the rules of another mode');
        states.set(mode, 'failed');
      }
    }
  };
}
