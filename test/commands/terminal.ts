import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { checkoutRoot } from '../harness/programs.ts';
import { waitMs } from '../harness/wait.ts';
import { type AccountName, type Limits, startLine } from './accounts.ts';
import { creating, destructive, untilInterrupted } from './exceptions.ts';
import { commands } from './plan.ts';
import type { Run } from './report.ts';
import { innermostCall, parseCall } from './rules/command-line.ts';
import { judgeLeftovers, judgeOutcome, type Outcome } from './rules/outcome.ts';
import { addedTraces, readTraces, type Traces } from './traces.ts';

/** The state of the host in which all commands run. */
export interface Situation {
  readonly name: string;
  /** Whether daemons run on the host, which a destructive command would stop. */
  readonly hasRealCluster: boolean;
  /** The kubeconfig with which the suite lists objects. */
  readonly kubeconfig?: string;
  /** The name of a named cluster. */
  readonly clusterName?: string;
  /** Variables for both accounts. */
  readonly env?: NodeJS.ProcessEnv;
}

/** Types lines in one situation. It judges the output and the leftovers of each, and writes a transcript to .reports. */
export class Terminal {
  readonly situation: Situation;
  readonly runs: Run[] = [];
  readonly #transcript: string;
  #traces: Traces | undefined;

  constructor(situation: Situation) {
    this.situation = situation;
    this.#transcript = `${checkoutRoot}.reports/commands-${situation.name}.transcript.log`;
    mkdirSync(`${checkoutRoot}.reports`, { recursive: true });
    writeFileSync(this.#transcript, '');
  }

  /** Whether the API answered after the last line. */
  get hasApi(): boolean {
    return this.#traces?.objects !== undefined;
  }

  async type(account: AccountName, line: string): Promise<Run & { outcome: Outcome }> {
    const before = this.#traces ?? (await readTraces(this.situation.kubeconfig));
    const outcome = await this.typeUnjudged(account, line);
    this.#traces = await readTraces(this.situation.kubeconfig);
    const added = addedTraces(before, this.#traces);
    const leftovers = judgeLeftovers(outcome, added);
    if (leftovers.length > 0 && !this.situation.hasRealCluster) {
      // A folder that stayed would hide the same fault of the next command.
      for (const path of added) if (this.#traces.files.has(path) && !before.files.has(path)) remove(path);
      this.#traces = await readTraces(this.situation.kubeconfig);
    }
    const findings = [...judgeOutcome(outcome), ...leftovers];
    const run = { account, line, output: outcome.output, findings, outcome };
    this.runs.push(run);
    return run;
  }

  /** The line must change nothing, or the next refusal is blamed for it. */
  async typeUnjudged(account: AccountName, line: string): Promise<Outcome> {
    const startedMs = performance.now();
    const outcome = await startLine(account, line, this.situation.env).outcome(limitsOf(line));
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
    const ending = outcome.end === 'by itself' ? `exit code ${outcome.code}` : outcome.end;
    appendFileSync(this.#transcript, `${account}$ ${line}  # ${ending}, ${seconds} s\n${outcome.output}\n`);
    return outcome;
  }
}

function limitsOf(line: string): Limits {
  const { name, args } = innermostCall(parseCall(line, commands), commands);
  const watches = args.some((word) => ['-w', '--watch', '--follow'].includes(word));
  if (watches || untilInterrupted.includes(name)) return { totalMs: waitMs / 4, afterFirstOutputMs: 500 };
  // An interrupted change would spoil the situation for the commands after it.
  return { totalMs: destructive.includes(name) || name in creating ? waitMs * 3 : waitMs / 2 };
}

function remove(path: string): void {
  rmSync(path, { recursive: true, force: true });
}
