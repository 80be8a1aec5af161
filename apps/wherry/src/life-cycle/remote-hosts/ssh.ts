import { ConcurrencyLimit, ProgramError, type ProgramOptions, runProgram, shellWord } from '@wherry/basics';
import { failOnProblems } from '../../checks/host-checks.ts';
import { ConnectionLostError, HostError, type HostMessage, mergeMessages, UnreachableError } from './host-messages.ts';
import {
  answerSudo,
  asRoot,
  lacksPassword,
  rejectsPassword,
  type SudoPassword,
  withoutPrompts,
  WrongPasswordError,
} from './sudo.ts';

export interface SshAccess {
  sshConfig: string | undefined;
  sudoPassword: SudoPassword;
}

export interface SshTarget extends SshAccess {
  ssh: string;
}

interface RunOptions {
  args?: readonly string[];
  input?: string | Uint8Array;
  timeoutMs?: number;
  /** Whether an error keeps the lines before `error:`, which usually show only progress. */
  hasFullError?: boolean;
}

export const commandTimeoutMs = 30 * 60_000;
export const maxConnections = 8;
const options = ['BatchMode=yes', 'ConnectTimeout=20', 'ServerAliveInterval=15', 'RemoteCommand=none'];
/** The startup files of a login shell may print text before this line. */
const outputMark = 'wherry-output-begins';
/** The command of an interrupted run may still be at work. With --close, daemons do not inherit the lock. */
const inTurn = `echo ${outputMark}; exec flock --close /run/wherry-hosts.lock "$@"`;
const preamble = [
  'cd /',
  'umask 022',
  'unset KUBECONFIG',
  'export KUBERC=off',
  'prefix=/usr/local',
  // The Debian package installs with the prefix /usr.
  'test -d $prefix/lib/wherry || test ! -d /usr/lib/wherry || prefix=/usr',
  'lib=$prefix/lib/wherry',
  'PATH=$prefix/bin:$PATH:/usr/sbin:/sbin',
];

/**
 * Runs shell commands as root on a host until one fails, and returns their output.
 *
 * - The commands are constants. Variable text belongs in `args`, and secrets in `input`, because sudo logs arguments.
 * - `$prefix` is the prefix of the installation, and `$lib` the folder of its versions.
 * - An error contains only the error output, so secrets in the standard output stay private.
 */
export async function runOnHost(
  target: SshTarget,
  commands: readonly string[],
  { args = [], input = '', ...more }: RunOptions = {},
): Promise<string> {
  const { ssh, sudoPassword } = target;
  const words = ['sh', '-c', inTurn, 'sh', 'sh', '-ec', [...preamble, ...commands].join('; '), 'sh', ...args];
  if (!sudoPassword.neededBy.has(ssh)) {
    try {
      return await runSsh(target, ['sh', '-c', asRoot.withoutPassword, 'sh', ...words], input, more);
    } catch (error) {
      if (!(error instanceof PasswordNeededError)) throw error;
      sudoPassword.neededBy.add(ssh);
    }
  }
  return await sudoPassword.use(ssh, (password) => {
    const answers = { password, input, startMark: outputMark };
    return runSsh(
      target,
      ['sh', '-c', asRoot.withPassword, 'sh', ...words],
      (child) => answerSudo(child, answers),
      more,
    );
  });
}

/** Runs a `wherry` command that changes a host, and returns its warnings. Its output is dropped: `init` prints a token. */
export async function changeHost(
  target: SshTarget,
  args: readonly string[],
  more: Omit<RunOptions, 'args'> = {},
): Promise<HostMessage[]> {
  // The input of ssh can be a socket, which cannot be opened as /dev/stdin.
  const command = 'log=$(cat | wherry "$@" 2>&1 > /dev/null) || { printf "%s\\n" "$log" >&2; exit 1; }';
  const log = await runOnHost(target, [command, 'printf %s "$log"'], { args, ...more });
  return warningsIn(target, log);
}

export function warningsIn(target: SshTarget, log: string): HostMessage[] {
  return Array.from(printable(log).matchAll(/^ {2}warn (.*)/gm), ([, text = '']) => ({ ssh: target.ssh, text }));
}

/** Works on several hosts at once. When all have finished, it throws one error that has each failure once. */
export async function onEachHost<H, T>(hosts: readonly H[], work: (host: H) => Promise<T>): Promise<T[]> {
  const limit = new ConcurrencyLimit(maxConnections);
  const results = await Promise.allSettled(hosts.map((host) => limit.run(() => work(host))));
  const errors = results.flatMap((result) => (result.status === 'rejected' ? (result.reason as Error) : []));
  const others = errors.filter((error) => !(error instanceof HostError)).map(({ message }) => message);
  failOnProblems([...mergeMessages(errors.filter((error) => error instanceof HostError)), ...new Set(others)]);
  return results.map((result) => (result as PromiseFulfilledResult<T>).value);
}

/** A host must not control the user's terminal. */
export function printable(text: string): string {
  return text.replaceAll(/(?!\n)\p{C}/gu, '');
}

class PasswordNeededError extends HostError {}

async function runSsh(
  target: SshTarget,
  words: readonly string[],
  input: NonNullable<ProgramOptions['input']>,
  { timeoutMs = commandTimeoutMs, hasFullError = false }: RunOptions,
): Promise<string> {
  const remote = words.map(shellWord).join(' ');
  const flags = [...configFlags(target), '-T', ...options.map((option) => `-o${option}`)];
  try {
    const output = await runProgram('ssh', [...flags, '--', target.ssh, remote], { input, timeoutMs });
    const start = output.indexOf(`${outputMark}\n`);
    if (start < 0) throw new HostError(target, 'this login runs no commands; use another user');
    return output.slice(start + outputMark.length + 1);
  } catch (error) {
    throw error instanceof ProgramError ? explain(target, error, hasFullError) : error;
  }
}

function explain(
  target: SshTarget,
  { reason, exitCode, detail, output }: ProgramError,
  hasFullError: boolean,
): HostError {
  const text = withoutPrompts(printable(detail)) || `exit code ${exitCode}`;
  const lastLine = text.split('\n').at(-1)!;
  if (reason !== 'failed') return new HostError(target, `ssh: ${text}`);
  if (output.includes(outputMark)) {
    if (exitCode === 255) return new ConnectionLostError(target, `the connection was lost: ${lastLine}`);
    return new HostError(target, hasFullError ? text : text.replace(/^[^]*?^error: /m, ''));
  }
  if (rejectsPassword(detail)) return new WrongPasswordError(target, 'sudo has rejected the password');
  if (lacksPassword(text)) return new PasswordNeededError(target, lastLine);
  if (exitCode !== 255)
    return new HostError(
      target,
      `cannot run commands as root (${lastLine}); log in as root, or as a user who may use sudo`,
    );
  const login = ['ssh', ...configFlags(target), target.ssh].map(shellWord).join(' ');
  if (text.includes('HOST IDENTIFICATION HAS CHANGED'))
    return new UnreachableError(
      target,
      `its host key has changed, so it may be another machine. For the details, run: ${login}`,
    );
  return new UnreachableError(
    target,
    `cannot log in (${lastLine}). This command must work without a question: ${login}`,
  );
}

function configFlags({ sshConfig }: SshTarget): string[] {
  return sshConfig === undefined ? [] : ['-F', sshConfig];
}
