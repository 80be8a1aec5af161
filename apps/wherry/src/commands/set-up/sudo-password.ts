import { createInterface } from 'node:readline';
import { CliError, type Io, readInput } from '@wherry/command-line';
import { SudoPassword } from '../../life-cycle/remote-hosts/sudo.ts';

/** Returns the source of the password for sudo: standard input, or a question on the terminal. */
export async function sudoPasswordFrom(io: Io, isOnStdin: boolean): Promise<SudoPassword> {
  // A terminal would show the password if it were read like a file.
  if (!isOnStdin || io.stdin.isTTY === true) return new SudoPassword((ssh) => askForPassword(io, ssh));
  const password = (await readInput('-', io)).replace(/\r?\n$/, '');
  // sudo reads one line, and would leave the rest to the command.
  if (!/^[^\0\r\n]+$/.test(password)) throw new CliError('--sudo-password-stdin: the input must be exactly one line');
  return new SudoPassword(() => Promise.resolve(password));
}

async function askForPassword({ stdin, stderr, signal }: Io, ssh: string): Promise<string> {
  if (stdin.isTTY !== true || stdin.readableEnded)
    throw new CliError(`${ssh}: sudo needs a password; run the command in a terminal, or use --sudo-password-stdin`);
  // Without an output, readline edits the line and shows nothing. Ctrl+C and Ctrl+D close it.
  const lines = createInterface({ input: stdin, terminal: true, historySize: 0, signal });
  stderr.write('Password for sudo on the hosts: ');
  const password = await new Promise<string>((resolve) => {
    lines.once('line', resolve).once('close', () => resolve(''));
  });
  lines.close();
  stderr.write('\n');
  if (password === '') throw new CliError('no password was given');
  return password;
}
