import { ProgramError, runProgram } from '@wherry/basics';
import { explainNetlinkError } from '@wherry/host';
import { IptablesError, type IptablesErrorCode } from './errors.ts';

export interface ProgramOptions {
  readonly prefix: readonly string[];
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

const maxOutputBytes = 256 * 1024 * 1024;

/**
 * Runs a program with `input` as its standard input.
 * @returns its standard output
 * @throws {IptablesError} if the program fails, is missing or exceeds the time limit
 */
export async function runCommand(command: readonly string[], input: string, options: ProgramOptions): Promise<string> {
  const { prefix, timeoutMs, signal } = options;
  const [program = '', ...args] = [...prefix, ...command];
  try {
    return await runProgram(program, args, { input, timeoutMs, signal, maxOutputBytes, env: { LC_ALL: 'C' } });
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    const { reason, detail, exitCode, errorOutput } = error;
    if (reason === 'killed') throw new IptablesError('timeout', `${command[0]} ${detail}`);
    if (reason !== 'failed')
      throw new IptablesError(reason === 'missing' ? 'missing' : 'denied', `${program}: ${detail}`, { cause: error });
    const message = `${command[0]} exited with ${exitCode}: ${oneLine(errorOutput)}`;
    throw new IptablesError(errorCodeOf(exitCode, errorOutput), explainNetlinkError(message));
  }
}

/**
 * Returns the error code for a failed program. iptables exits with 4 if a resource is unavailable, such as the xtables
 * lock.
 */
function errorCodeOf(status: number | null, errorOutput: string): IptablesErrorCode {
  if (/you must be root|permission denied/i.test(errorOutput)) return 'denied';
  if (status === 4 && /xtables lock/i.test(errorOutput)) return 'busy';
  return 'refused';
}

function oneLine(text: string): string {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('Try `'))
    .join('; ');
}
