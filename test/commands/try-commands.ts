import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AccountName } from './accounts.ts';
import { busyPort, creating, destructive } from './exceptions.ts';
import { HintFollower } from './follow-hints.ts';
import { commands, plan } from './plan.ts';
import { describeFaults } from './report.ts';
import { parseCall } from './rules/command-line.ts';
import type { Outcome } from './rules/outcome.ts';
import { type Situation, Terminal } from './terminal.ts';

/** A line with which the user creates the cluster of a situation, and the one that removes it. */
interface Cluster {
  readonly create: string;
  readonly remove: string;
}

/** sudo finds neither Wherry nor its Node without the PATH of the user. */
const sudo = 'sudo env "PATH=$PATH"';

/** Runs all commands in a situation, and throws an error that lists all faults. */
export async function tryCommands(situation: Situation, cluster?: Cluster): Promise<void> {
  await using otherProgram = createServer().listen(busyPort, '127.0.0.1');
  await once(otherProgram, 'listening');
  const terminal = new Terminal(situation);
  const hints = new HintFollower(terminal);
  const type = async (account: AccountName, line: string): Promise<Outcome> => {
    const { outcome, findings } = await terminal.type(account, line);
    findings.push(...(await hints.judge(account, line, outcome)));
    return outcome;
  };
  const fail = (reason: string): never => {
    throw new Error(`${reason}\n\n${describeFaults(situation.name, terminal.runs)}`);
  };
  const mustSucceed = async (account: AccountName, line: string): Promise<void> => {
    const { code, output } = await type(account, line);
    if (code !== 0) fail(`"${line}" has failed:\n${output}`);
  };

  try {
    if (cluster) await mustSucceed('user', `${sudo} ${cluster.create}`);
    for (const { account, line } of plan(process.env['WHERRY_ONLY'])) {
      const { name } = parseCall(line, commands);
      // Without a cluster, the situation `up` begins with this very line.
      if (account === 'root' && name === 'up' && situation.kubeconfig === undefined) continue;
      const hadApi = terminal.hasApi;
      const { code } = await type(account, line);
      const undo = creating[name];
      if (undo !== undefined && code === 0 && undo !== cluster?.remove) await mustSucceed('root', undo);
      if (hadApi && !terminal.hasApi && !destructive.includes(name))
        fail(`The API does not answer after "${line}". If that is intended, list the command as destructive.`);
    }
  } finally {
    if (cluster) await terminal.typeUnjudged('root', cluster.remove);
  }
  const faults = describeFaults(situation.name, terminal.runs);
  if (faults !== '') throw new Error(faults);
  console.log(`${terminal.runs.length} runs have no faults`);
}
