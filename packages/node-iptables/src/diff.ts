import { ruleKey } from './canonical.ts';
import type {
  Chain,
  DesiredTable,
  Jump,
  ObservedRules,
  ObservedTable,
  Ownership,
  Rule,
  RuleSet,
  TableName,
} from './model.ts';
import { builtinChains, isBuiltinChain, ownsChain, tableNames } from './model.ts';
import { renderRule } from './render.ts';

/** Changes that turn the current rules into the desired ones. `input` is empty if there are none. */
export interface Difference {
  /**
   * Inputs for `iptables-restore` that create new chains. They must be restored in this order before `input`, which
   * adds the jumps to these chains. Empty unless `newChainsPerStep` is set.
   */
  readonly preparations: readonly string[];
  /** Input for `iptables-restore --noflush`, which changes each table atomically. */
  readonly input: string;
  readonly tables: readonly TableName[];
  readonly chainsWritten: number;
  readonly chainsDeleted: number;
  readonly jumpsAdded: number;
  readonly jumpsDeleted: number;
  /**
   * The rules after the restore. The caller can pass them to the next call as `observed` instead of running
   * iptables-save again.
   */
  readonly after: ObservedRules;
}

export interface DiffOptions {
  /**
   * Maximum number of new chains in one input. Further new chains are moved to `preparations`, because the run time of
   * iptables-nft-restore grows with the square of their number.
   */
  readonly newChainsPerStep?: number | undefined;
  /**
   * The argument `desired` of the previous call, if `observed` is the result `after` of that call. Chains that are the
   * same objects in `last` and `desired` are skipped, so that a small change among tens of thousands of chains is
   * cheap.
   */
  readonly last?: RuleSet | undefined;
}

/**
 * Computes the smallest change from `observed` to `desired`:
 *
 * - owned chains that differ are rewritten completely;
 * - owned chains that are not desired are deleted, or only emptied while a rule of another program jumps to them;
 * - in built-in chains, single rules that jump to owned chains are added or deleted.
 *
 * All other rules stay unchanged.
 */
export function diff(
  desired: RuleSet,
  observed: ObservedRules,
  ownership: Ownership,
  options: DiffOptions = {},
): Difference {
  const total = { chainsWritten: 0, chainsDeleted: 0, jumpsAdded: 0, jumpsDeleted: 0 };
  const tables: TableName[] = [];
  let input = '';
  const after = new Map(observed);
  const preparations: string[] = [];
  const maxNewChains = options.newChainsPerStep ?? Number.POSITIVE_INFINITY;
  for (const name of tableNames) {
    const tableChange = diffTable(
      desired[name] ?? emptyTable,
      observed.get(name) ?? new Map(),
      ownership,
      maxNewChains,
      options.last && (options.last[name] ?? emptyTable),
    );
    if (tableChange.after.size > 0) after.set(name, tableChange.after);
    else after.delete(name);
    if (tableChange.lines.length === 0 && tableChange.newChainSteps.length === 0) continue;
    tables.push(name);
    const text = (lines: readonly string[]): string => `*${name}\n${lines.join('\n')}\nCOMMIT\n`;
    preparations.push(...tableChange.newChainSteps.map(text));
    if (tableChange.lines.length > 0) input += text(tableChange.lines);
    total.chainsWritten += tableChange.chainsWritten;
    total.chainsDeleted += tableChange.chainsDeleted;
    total.jumpsAdded += tableChange.jumpsAdded;
    total.jumpsDeleted += tableChange.jumpsDeleted;
  }
  return { preparations, input, tables, after, ...total };
}

const emptyTable: DesiredTable = { chains: [], jumps: [] };

interface TableChange extends Omit<Difference, 'preparations' | 'input' | 'tables' | 'after'> {
  readonly newChainSteps: readonly (readonly string[])[];
  readonly lines: readonly string[];
  readonly after: ObservedTable;
}

function diffTable(
  desired: DesiredTable,
  observed: ObservedTable,
  ownership: Ownership,
  newChainsPerStep: number,
  last: DesiredTable | undefined,
): TableChange {
  const [chains, before] = last === undefined ? [desired.chains] : withoutCommonChains(desired.chains, last.chains);
  const changed: Chain[] = [];
  const after = new Map(observed);
  const names = new Set<string>();
  for (const chain of chains) {
    if (names.has(chain.name)) throw new Error(`chain ${chain.name} is listed twice in the desired rules`);
    names.add(chain.name);
    const current = observed.get(chain.name);
    // Most chains are the same objects as in the previous call, so this check saves most comparisons.
    if (current === chain) continue;
    if (!ownsChain(ownership, chain.name) || isBuiltinChain(chain.name))
      throw new Error(`chain ${chain.name} is not owned`);
    if (!sameChain(chain, current)) changed.push(chain);
    after.set(chain.name, chain);
  }
  const undesired: string[] = [];
  for (const name of before?.map((chain) => chain.name) ?? observed.keys())
    if (!names.has(name) && ownsChain(ownership, name) && observed.has(name)) undesired.push(name);
  const referenced = referencedByOthers(undesired, observed, ownership);
  const chainsToEmpty = undesired.filter(
    (name) => !referenced.has(name) || (observed.get(name)?.rules.length ?? 0) > 0,
  );
  const chainsToDelete = undesired.filter((name) => !referenced.has(name));
  const undesiredNames = new Set(undesired);
  const remains = (name: string): boolean =>
    names.has(name) || (before !== undefined && observed.has(name) && !undesiredNames.has(name));
  const jumps = diffJumps(desired, remains, observed, ownership);
  for (const name of chainsToEmpty) after.set(name, { name, rules: [] });
  for (const name of chainsToDelete) after.delete(name);
  const placed = placeJumps(jumps, observed);
  for (const [name, rules] of placed.after) after.set(name, { name, rules });
  const newChains = changed.filter((chain) => !observed.has(chain.name));
  const isSplit = newChains.length > newChainsPerStep;
  const rewritten = isSplit ? changed.filter((chain) => observed.has(chain.name)) : changed;
  return {
    newChainSteps: isSplit ? splitNewChains(newChains, newChainsPerStep) : [],
    lines: [
      // With --noflush this line creates a missing chain and empties an existing one.
      ...[...rewritten.map((chain) => chain.name), ...chainsToEmpty].map((name) => `:${name} - [0:0]`),
      ...rewritten.flatMap((chain) => chain.rules.map((rule) => `-A ${chain.name} ${renderRule(rule)}`)),
      ...placed.lines,
      ...chainsToDelete.map((name) => `-X ${name}`),
    ],
    chainsWritten: changed.length,
    chainsDeleted: chainsToDelete.length,
    jumpsAdded: jumps.added.length,
    jumpsDeleted: jumps.deleted.length,
    after,
  };
}

/** Maximum depth of jumps from chain to chain that refusesAll() follows. */
const maxDepth = 10;

/** Number of chains to compare when searching for the next chain that both lists contain. */
const maxLookAhead = 100;

/** Removes the chains that both lists contain as the same objects in the same order. */
function withoutCommonChains(a: readonly Chain[], b: readonly Chain[]): [a: readonly Chain[], b: readonly Chain[]] {
  const remaining: [Chain[], Chain[]] = [[], []];
  let i = 0;
  let j = 0;
  while (i < a.length && j < b.length) {
    if (a[i] === b[j]) {
      i++;
      j++;
      continue;
    }
    const [skipA, skipB] = distanceToCommonChain(a, i, b, j) ?? [a.length - i, b.length - j];
    remaining[0].push(...a.slice(i, (i += skipA)));
    remaining[1].push(...b.slice(j, (j += skipB)));
  }
  return [
    [...remaining[0], ...a.slice(i)],
    [...remaining[1], ...b.slice(j)],
  ];
}

/** Returns how many chains to skip in each list to reach the next chain that both contain. */
function distanceToCommonChain(
  a: readonly Chain[],
  i: number,
  b: readonly Chain[],
  j: number,
): [number, number] | undefined {
  for (let steps = 1; steps <= maxLookAhead; steps++) {
    for (let inA = 0; inA <= steps; inA++) {
      const chain = a[i + inA];
      if (chain !== undefined && chain === b[j + steps - inA]) return [inA, steps - inA];
    }
  }
  return undefined;
}

/**
 * Splits new chains into several inputs. A jump needs an existing target. So if a chain is the target of a jump in an
 * earlier input, that input creates it without rules.
 */
function splitNewChains(newChains: readonly Chain[], perStep: number): string[][] {
  const missing = new Set(newChains.map((chain) => chain.name));
  const steps: string[][] = [];
  for (let at = 0; at < newChains.length; at += perStep) {
    const chains = newChains.slice(at, at + perStep);
    const chainNames = new Set(chains.map((chain) => chain.name));
    for (const { rules } of chains)
      for (const { target } of rules) if (target !== undefined && missing.has(target.name)) chainNames.add(target.name);
    for (const name of chainNames) missing.delete(name);
    steps.push([
      ...[...chainNames].map((name) => `:${name} - [0:0]`),
      ...chains.flatMap((chain) => chain.rules.map((rule) => `-A ${chain.name} ${renderRule(rule)}`)),
    ]);
  }
  return steps;
}

function sameChain(desired: Chain, observed: Chain | undefined): boolean {
  if (observed === undefined || desired.rules.length !== observed.rules.length) return false;
  if (desired.rules === observed.rules) return true;
  return desired.rules.every((rule, index) => {
    const other = observed.rules[index];
    return other !== undefined && (other === rule || ruleKey(other) === ruleKey(rule));
  });
}

/**
 * Returns the undesired chains to which rules of other programs still jump. Deleting one would make the whole restore
 * fail.
 */
function referencedByOthers(
  undesired: readonly string[],
  observed: ObservedTable,
  ownership: Ownership,
): ReadonlySet<string> {
  const referenced = new Set<string>();
  if (undesired.length === 0) return referenced;
  const undesiredNames = new Set(undesired);
  for (const chain of observed.values()) {
    if (ownsChain(ownership, chain.name) || isBuiltinChain(chain.name)) continue;
    for (const { target } of chain.rules)
      if (target !== undefined && undesiredNames.has(target.name)) referenced.add(target.name);
  }
  return referenced;
}

interface JumpChange {
  readonly added: readonly Jump[];
  readonly deleted: readonly { readonly chain: string; readonly rule: Rule }[];
}

/**
 * Compares the jumps from built-in chains to owned chains. A jump belongs to the caller if its target is an entry chain
 * (the target of a desired jump) or is being deleted. Jumps to other owned chains, such as KUBE-MARK-MASQ, were added
 * by other programs and stay.
 */
function diffJumps(
  desired: DesiredTable,
  remains: (chain: string) => boolean,
  observed: ObservedTable,
  ownership: Ownership,
): JumpChange {
  const missing = new Map(desired.jumps.map((jump) => [jumpKey(jump.chain, jump.rule), jump]));
  const entries = new Set(desired.jumps.map((jump) => entryChain(jump, ownership)));
  const isOurs = (rule: Rule): boolean => {
    const target = rule.target?.name;
    return target !== undefined && ownsChain(ownership, target) && (entries.has(target) || !remains(target));
  };
  const wanted = new Set(missing.keys());
  const lasts = new Set([...missing].filter(([, { place }]) => place === 'last').map(([key]) => key));
  const deleted: { chain: string; rule: Rule }[] = [];
  for (const name of builtinChains) {
    const chain = observed.get(name);
    if (chain === undefined) continue;
    let isRefused = false;
    for (const rule of chain.rules) {
      const key = wanted.size > 0 || isOurs(rule) ? jumpKey(chain.name, rule) : '';
      isRefused ||= lasts.size > 0 && refusesAll(rule, observed);
      // Only the first of several equal rules is kept, unless it has no effect.
      if (wanted.has(key) && !(isRefused && lasts.has(key)) && missing.delete(key)) continue;
      if (wanted.has(key) || isOurs(rule)) deleted.push({ chain: chain.name, rule });
    }
  }
  return { added: [...missing.values()], deleted };
}

/** Returns the lines that change the built-in chains, and the rules of these chains afterwards. */
function placeJumps(jumpChange: JumpChange, observed: ObservedTable): { lines: string[]; after: Map<string, Rule[]> } {
  const deletedRules = new Set(jumpChange.deleted.map((entry) => entry.rule));
  const after = new Map<string, Rule[]>();
  const rulesOf = (chain: string): Rule[] => {
    const rules = after.get(chain) ?? (observed.get(chain)?.rules ?? []).filter((rule) => !deletedRules.has(rule));
    after.set(chain, rules);
    return rules;
  };
  const lines: string[] = [];
  const insert = ({ chain, rule }: Jump, index: number): void => {
    const rules = rulesOf(chain);
    lines.push(`${index === rules.length ? `-A ${chain}` : `-I ${chain} ${index + 1}`} ${renderRule(rule)}`);
    rules.splice(index, 0, rule);
  };
  for (const { chain, rule } of jumpChange.deleted) {
    rulesOf(chain);
    lines.push(`-D ${chain} ${renderRule(rule)}`);
  }
  // Each new rule is inserted at the top, so the last one is written first.
  for (const jump of jumpChange.added.filter(({ place }) => place === 'first').toReversed()) {
    lines.push(`-I ${jump.chain} 1 ${renderRule(jump.rule)}`);
    rulesOf(jump.chain).unshift(jump.rule);
  }
  for (const jump of jumpChange.added.filter(({ place }) => place === 'last')) {
    const rules = rulesOf(jump.chain);
    const refusal = rules.findIndex((rule) => refusesAll(rule, observed));
    insert(jump, refusal < 0 ? rules.length : refusal);
  }
  return { lines, after };
}

/**
 * Reports whether the rule rejects or drops every packet, directly or in a chain that it jumps to. Rules after it have
 * no effect.
 */
function refusesAll({ header, matches, target }: Rule, observed: ObservedTable, depth = 0): boolean {
  if (header.length > 0 || matches.some(({ name }) => name !== 'comment') || target === undefined) return false;
  if (target.name === 'REJECT' || target.name === 'DROP') return true;
  if (depth === maxDepth) return false;
  return observed.get(target.name)?.rules.some((rule) => refusesAll(rule, observed, depth + 1)) === true;
}

function entryChain(jump: Jump, ownership: Ownership): string {
  const name = jump.rule.target?.name;
  if (name === undefined || !ownsChain(ownership, name))
    throw new Error(`a desired jump from ${jump.chain} has no owned chain as its target`);
  return name;
}

function jumpKey(chain: string, rule: Rule): string {
  return `${chain} ${ruleKey(rule)}`;
}
