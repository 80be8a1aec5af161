import { runInProcess, type CommandHost, type CommandResult } from '@wherry/harness/run-in-process';
import { apiCommands } from '../index.ts';

export type { CommandResult };

/** Runs a `wherry` command in this process. */
export function runCommand(argv: readonly string[], host: CommandHost): Promise<CommandResult> {
  return runInProcess(apiCommands, argv, host);
}
