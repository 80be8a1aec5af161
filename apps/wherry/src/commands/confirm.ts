import { createInterface } from 'node:readline/promises';
import { CliError, type Io } from '@wherry/command-line';

/**
 * @param remedy how to confirm without a terminal
 * @throws {CliError} unless the user answers the question with yes
 */
export async function confirm(io: Io, command: string, question: string, remedy: string): Promise<void> {
  if (io.stdin.isTTY !== true)
    throw new CliError(`cannot prompt for confirmation, because standard input is not a terminal; ${remedy}`);
  const lines = createInterface({ input: io.stdin, output: io.stderr });
  try {
    const answer = await lines.question(`${question} [y/N]: `);
    if (!/^y(es)?$/i.test(answer.trim())) throw new CliError(`${command} canceled; nothing was changed`);
  } finally {
    lines.close();
  }
}
