import { sharedExport } from '@wherry/api/shared-export';
import { familyOf } from '@wherry/basics';
import { Nftables } from '@wherry/nftables';
import {
  comment,
  conntrackState,
  destination,
  destinationPort,
  diff,
  drop,
  inInterface,
  Iptables,
  IptablesError,
  type Jump,
  jump,
  match,
  not,
  option,
  protocol,
  type Rule,
  type RulePart,
  type RuleSet,
  rule,
  source,
  sourceType,
} from '@wherry/node-iptables';
import type { NetworkSettings } from '../network/bridge/network-settings.ts';
import type { Guard, GuardRule } from './export-plan.ts';

/** `wherry reset` and `wherry down` remove these too. */
const chains = { leaving: 'WHERRY-NFS-OUT', arriving: 'WHERRY-NFS-IN' } as const;
const table = 'inet wherry-nfs';
const { port } = sharedExport;

/** Writes the rules of a Guard. They are separate from those of the pod network, which a CNI add-on replaces. */
export class GuardWriter {
  readonly #settings: Pick<NetworkSettings, 'rules' | 'clusterCidrs'>;
  readonly #programs = new Map<4 | 6, Iptables>();
  #isFirstWrite = true;

  constructor(settings: Pick<NetworkSettings, 'rules' | 'clusterCidrs'>) {
    this.#settings = settings;
  }

  async write(guard: Guard): Promise<void> {
    const usesNftables = this.#settings.rules === 'nftables';
    if (usesNftables) await (await Nftables.open()).apply(nftablesCommands(guard));
    else await this.#changeChains((family) => iptablesRules(guard, family));
    // The kubelet may have used the other kind of rules before its restart.
    if (this.#isFirstWrite) await (usesNftables ? this.#changeChains(() => ({})) : deleteTable());
    this.#isFirstWrite = false;
  }

  async remove(): Promise<void> {
    await this.#changeChains(() => ({}));
    await deleteTable();
  }

  /** Pods have link-local IPv6 addresses in any cluster, so both families get rules if the host supports them. */
  async #changeChains(rulesOf: (family: 4 | 6) => RuleSet): Promise<void> {
    const required = this.#settings.rules === 'iptables' ? this.#settings.clusterCidrs.map(familyOf) : [];
    const ownership = { names: Object.values(chains), prefixes: [] };
    for (const family of [4, 6] as const) {
      try {
        const iptables = this.#programs.get(family) ?? (await Iptables.open({ family }));
        this.#programs.set(family, iptables);
        await iptables.restore(diff(rulesOf(family), await iptables.save('mangle'), ownership).input);
      } catch (error) {
        const isUnsupported = error instanceof IptablesError && ['missing', 'refused'].includes(error.code);
        if (!isUnsupported || required.includes(family)) throw error;
      }
    }
  }
}

async function deleteTable(): Promise<void> {
  await (await Nftables.openIfAvailable())?.deleteTable(table);
}

/** The rules are in `mangle`, so that a firewall or an add-on that accepts packets in `filter` cannot skip them. */
function iptablesRules(guard: Guard, family: 4 | 6): RuleSet {
  const toNfs = (['tcp', 'udp'] as const).map((name) => [protocol(name), destinationPort(name, port)]);
  const fromLowPort = match('tcp', option('--sport', '0:1023'), option('--tcp-flags', 'SYN,ACK', 'SYN'));
  const first = (chain: Jump['chain'], ...parts: RulePart[]): Jump => ({
    chain,
    rule: rule(comment('wherry: no pods at the NFS server'), ...parts),
    place: 'first',
  });
  const jumps = {
    leaving: [...toNfs, [protocol('tcp'), fromLowPort]].map((parts) =>
      first('POSTROUTING', ...parts, not(sourceType('LOCAL')), jump(chains.leaving)),
    ),
    arriving: toNfs.map((parts) => first('INPUT', not(inInterface('lo')), ...parts, jump(chains.arriving))),
  };
  const inFamily = (one: GuardRule): boolean => (familyOfRule(one) ?? family) === family;
  const used = (['leaving', 'arriving'] as const).filter((way) => guard[way].some(inFamily));
  return {
    mangle: {
      chains: used.map((way) => ({ name: chains[way], rules: guard[way].filter(inFamily).map(iptablesRule) })),
      jumps: used.flatMap((way) => jumps[way]),
    },
  };
}

function iptablesRule({ input, from, to, notTo, isTranslated }: GuardRule): Rule {
  const conditions = [
    input && inInterface(input),
    from && source(from),
    to && destination(to),
    notTo && not(destination(notTo)),
    isTranslated && conntrackState('DNAT'),
  ];
  return rule(...conditions.flatMap((part) => part || []), drop());
}

function nftablesCommands({ leaving, arriving }: Guard): string[] {
  const toNfs = `meta l4proto { tcp, udp } th dport ${port}`;
  const chain = (name: string, lines: string[]): string => `chain ${name} {\n${lines.join('\n')}\n}`;
  return [
    `add table ${table}`,
    `delete table ${table}`,
    `table ${table} {`,
    chain('leaving', leaving.map(nftablesRule)),
    chain('arriving', arriving.map(nftablesRule)),
    chain('postrouting', [
      'type filter hook postrouting priority mangle;',
      `${toNfs} fib saddr type != local jump leaving`,
      'tcp sport < 1024 tcp flags & (syn | ack) == syn fib saddr type != local jump leaving',
    ]),
    chain('input', ['type filter hook input priority mangle;', `iifname != "lo" ${toNfs} jump arriving`]),
    '}',
  ];
}

function nftablesRule(one: GuardRule): string {
  const { input, from, to, notTo, isTranslated } = one;
  const ip = familyOfRule(one) === 6 ? 'ip6' : 'ip';
  const conditions = [
    input && `iifname "${input}"`,
    from && `${ip} saddr ${from}`,
    to && `${ip} daddr ${to}`,
    notTo && `${ip} daddr != ${notTo}`,
    isTranslated && 'ct status dnat',
  ];
  return [...conditions.filter(Boolean), 'drop'].join(' ');
}

function familyOfRule({ from, to }: GuardRule): 4 | 6 | undefined {
  const address = from ?? to;
  return address === undefined ? undefined : familyOf(address);
}
