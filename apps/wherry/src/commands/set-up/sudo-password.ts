import { CliError, type Io, readInput } from '@wherry/command-line';
import { SudoPassword } from '../../life-cycle/remote-hosts/sudo.ts';
import { askForSecret } from '../output.ts';

/** Returns the source of the password for sudo: standard input, or a question on the terminal. */
export async function sudoPasswordFrom(io: Io, isOnStdin: boolean): Promise<SudoPassword> {
  // A terminal would show the password if it were read like a file.
  if (!isOnStdin || io.stdin.isTTY === true) return new SudoPassword((ssh) => askForPassword(io, ssh));
  const password = (await readInput('-', io)).replace(/\r?\n$/, '');
  // sudo reads one line, and would leave the rest to the command.
  if (!/^[^\0\r\n]+$/.test(password)) throw new CliError('--sudo-password-stdin: the input must be exactly one line');
  return new SudoPassword(() => Promise.resolve(password));
}

async function askForPassword(io: Io, ssh: string): Promise<string> {
  if (io.stdin.isTTY !== true || io.stdin.readableEnded)
    throw new CliError(`${ssh}: sudo needs a password; run the command in a terminal, or use --sudo-password-stdin`);
  const password = await askForSecret(io, 'Password for sudo on the hosts: ');
  if (password === '') throw new CliError('no password was given');
  return password;
}
