import { type AccountName, homeOf } from './accounts.ts';
import { creating, destructive } from './exceptions.ts';
import { commands, reachesOutside } from './plan.ts';
import { type Call, hasPlaceholder, innermostCall, parseCall } from './rules/command-line.ts';
import {
  asksForHelp,
  type Hint,
  hintsIn,
  judgeArguments,
  judgeCreationAdvice,
  judgeFollowed,
  judgeLauncher,
  judgeOfferedFlags,
  judgeRemedies,
} from './rules/hints.ts';
import { type Finding, type Outcome, refusalOf } from './rules/outcome.ts';
import type { Terminal } from './terminal.ts';

/** Commands with these words only show something, so they are no remedies. */
const inspecting = /\b(status|doctor|why|trace|list|flags|get|describe|logs|check-expiration)$|^settings$/;

/** Types the hints of commands as a person would, and judges where they lead. */
export class HintFollower {
  readonly #terminal: Terminal;
  /** Many commands print the same hint. It runs once for each account, unless it has changed something. */
  readonly #outcomes = new Map<string, Outcome>();

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  async judge(account: AccountName, line: string, outcome: Outcome): Promise<Finding[]> {
    // A hint repeats the arguments as the shell has expanded them.
    const original = parseCall(line.replaceAll(' ~/', ` ${homeOf(account)}/`), commands);
    const isRefused = refusalOf(outcome) !== undefined;
    const hints = hintsIn(outcome.output);
    const findings = [...judgeOfferedFlags(original, outcome), ...this.#judgeCreation(original, hints, outcome)];
    const remedies: Hint[] = [];
    for (const hint of hints) {
      const call = parseCall(hint.line, commands);
      const inner = innermostCall(call, commands);
      const repeating = call.name === original.name ? call : inner;
      if (isRefused) findings.push(...judgeArguments(original, repeating, hint, outcome.output));
      const unstarted = judgeLauncher(hint, await this.#helpOf(account, call.launcher));
      findings.push(...unstarted);
      if (unstarted.length > 0 || !this.#mayType(account, hint, call, isRefused)) continue;
      const key = `${account} ${hint.line}`;
      const followed = this.#outcomes.get(key) ?? (await this.#terminal.type(account, hint.line)).outcome;
      findings.push(...judgeFollowed(hint, outcome, followed));
      const hasChanged = followed.code === 0 && followed.end === 'by itself' && !inspecting.test(inner.name);
      if (!hasChanged) this.#outcomes.set(key, followed);
      else if (repeating.name !== original.name) remedies.push(hint);
    }
    if (!isRefused || remedies.length === 0) return findings;
    this.#outcomes.clear();
    const again = await this.#terminal.type(account, line);
    // The faults of the first run are reported already.
    again.findings.length = 0;
    return [...findings, ...judgeRemedies(remedies, outcome, again.outcome)];
  }

  #judgeCreation(original: Call, hints: readonly Hint[], outcome: Outcome): Finding[] {
    const { clusterName } = this.#terminal.situation;
    if (clusterName === undefined || original.name in creating) return [];
    const advisesCreation = hints.some(({ line }) => parseCall(line, commands).name in creating);
    return advisesCreation ? judgeCreationAdvice(clusterName, outcome) : [];
  }

  #mayType(account: AccountName, hint: Hint, call: Call, isRefused: boolean): boolean {
    if (hint.isForElsewhere || asksForHelp(call) || hasPlaceholder(call) || reachesOutside(hint.line)) return false;
    // Without root, a command cannot create or destroy a cluster.
    if (account === 'user' && !call.launcher.startsWith('sudo ')) return true;
    const { name } = innermostCall(call, commands);
    if (!isRefused || name in creating) return false;
    return !destructive.includes(name) || !this.#terminal.situation.hasRealCluster;
  }

  async #helpOf(account: AccountName, launcher: string): Promise<Outcome> {
    const key = `${account} ${launcher}`;
    const outcome = this.#outcomes.get(key) ?? (await this.#terminal.typeUnjudged(account, `${launcher} --help`));
    this.#outcomes.set(key, outcome);
    return outcome;
  }
}
