import {
  diff,
  type DesiredTable,
  type Difference,
  type Iptables,
  type Jump,
  type ObservedRules,
  type ObservedTable,
  ownsChain,
  type RuleSet,
} from '@wherry/node-iptables';
import type { ProxyModel } from '@wherry/service-rules';
import { chainOwnership, proxyRules, randomBalancer, type Balancer } from '@wherry/service-rules/iptables';

export interface SyncResult extends Difference {
  /** Number of kube-proxy's rules by table: `installed` counts all of them, `written` those that this sync wrote. */
  readonly rules: ReadonlyMap<string, { readonly installed: number; readonly written: number }>;
}

/**
 * Maximum number of new chains in one restore. With iptables-nft, ten thousand Services take two minutes in one
 * restore, and only seconds in several.
 */
const newChainsPerStep = 300;

/** Writes the iptables rules for a model. Calls of sync() must not overlap. */
export class Proxier {
  readonly #iptables: Pick<Iptables, 'save' | 'restore'>;
  readonly #balancer: Balancer;
  /** The rules after the last sync; undefined after a failed sync. */
  #installed: { readonly observed: ObservedRules; readonly desired: RuleSet } | undefined;

  constructor(iptables: Pick<Iptables, 'save' | 'restore'>, balancer = randomBalancer) {
    this.#iptables = iptables;
    this.#balancer = balancer;
  }

  /**
   * Writes the difference between the current and the desired rules. If `full` is true, it first reads the current
   * rules, and thus also corrects changes by other programs. Otherwise it uses the rules that the last sync wrote.
   */
  async sync(model: ProxyModel, full: boolean): Promise<SyncResult> {
    const last = full ? undefined : this.#installed;
    this.#installed = undefined;
    const observed = last?.observed ?? (await this.#iptables.save());
    const rules = proxyRules(model, this.#balancer);
    const mangle = rules.mangle ?? installedPolicyRules(observed.get('mangle'));
    const desired = this.#balancer.complete({ ...rules, mangle }, model);
    const difference = diff(desired, observed, chainOwnership, { newChainsPerStep, last: last?.desired });
    for (const input of [...difference.preparations, difference.input]) await this.#iptables.restore(input);
    this.#installed = { observed: difference.after, desired };
    return { ...difference, rules: countRules(desired, difference) };
  }
}

/**
 * Returns the existing policy rules, which stay until the policies are known. Otherwise, pods would be open to all
 * traffic after a restart of kube-proxy.
 */
function installedPolicyRules(observed: ObservedTable | undefined): DesiredTable {
  const chains = [...(observed?.values() ?? [])].filter((chain) => ownsChain(chainOwnership, chain.name));
  const jumps = (observed?.get('FORWARD')?.rules ?? [])
    .filter((rule) => ownsChain(chainOwnership, rule.target?.name ?? ''))
    .map((rule): Jump => ({ chain: 'FORWARD', rule, place: 'first' }));
  return { chains, jumps };
}

function countRules(desired: RuleSet, { preparations, input }: Difference): SyncResult['rules'] {
  const written = new Map<string, number>();
  let current = '';
  for (const line of [...preparations, input].join('').split('\n')) {
    if (line.startsWith('*')) current = line.slice(1);
    else if (line.startsWith('-A ') || line.startsWith('-I ')) written.set(current, (written.get(current) ?? 0) + 1);
  }
  return new Map(
    Object.entries(desired).map(([table, want]) => {
      const inChains = (want?.chains ?? []).reduce((sum, chain) => sum + chain.rules.length, 0);
      return [table, { installed: inChains + (want?.jumps.length ?? 0), written: written.get(table) ?? 0 }];
    }),
  );
}
