import { ConcurrencyLimit, ProgramError, runProgram, shellWord } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';

export interface SshTarget {
  ssh: string;
  sshConfig: string | undefined;
}

const timeoutMs = 30 * 60_000;
const maxConnections = 8;
const options = ['BatchMode=yes', 'ConnectTimeout=20', 'ServerAliveInterval=15', 'RemoteCommand=none'];
/** The startup files of a login shell may print text before this line. */
const outputMark = 'wherry-output-begins';
const asRoot = 'if [ "$(id -u)" = 0 ]; then exec "$@"; else exec sudo -n -H -- "$@"; fi';
/** The command of an interrupted run may still be at work. With --close, daemons do not inherit the lock. */
const inTurn = ['flock', '--close', '/run/wherry-hosts.lock'];
const preamble = [
  `echo ${outputMark}`,
  'cd /',
  'umask 022',
  'unset KUBECONFIG',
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
  { args = [], input = '' }: { args?: readonly string[]; input?: string | Uint8Array } = {},
): Promise<string> {
  const script = [...preamble, ...commands].join('; ');
  const remote = ['sh', '-c', asRoot, 'sh', ...inTurn, 'sh', '-ec', script, 'sh', ...args].map(shellWord).join(' ');
  const flags = [...configFlags(target), '-T', ...options.map((option) => `-o${option}`)];
  try {
    const output = await runProgram('ssh', [...flags, '--', target.ssh, remote], { input, timeoutMs });
    const start = output.indexOf(`${outputMark}\n`);
    if (start < 0) throw new CliError(`${target.ssh}: this login runs no commands; use another user`);
    return output.slice(start + outputMark.length + 1);
  } catch (error) {
    throw error instanceof ProgramError ? new CliError(`${target.ssh}: ${explain(target, error)}`) : error;
  }
}

/** Runs a `wherry` command that changes a host, and returns its warnings. Its output is dropped: `init` prints a token. */
export async function changeHost(target: SshTarget, args: readonly string[], input = ''): Promise<string[]> {
  // The input of ssh can be a socket, which cannot be opened as /dev/stdin.
  const command = 'log=$(cat | wherry "$@" 2>&1 > /dev/null) || { printf "%s\\n" "$log" >&2; exit 1; }';
  const log = await runOnHost(target, [command, 'printf %s "$log"'], { args, input });
  return Array.from(printable(log).matchAll(/^ {2}warn (.*)/gm), ([, warning]) => `${target.ssh}: ${warning}`);
}

/** Works on several hosts at once. When all have finished, it throws one error with all failures. */
export async function onEachHost<H, T>(hosts: readonly H[], work: (host: H) => Promise<T>): Promise<T[]> {
  const limit = new ConcurrencyLimit(maxConnections);
  const results = await Promise.allSettled(hosts.map((host) => limit.run(() => work(host))));
  failOnProblems(results.flatMap((result) => (result.status === 'rejected' ? (result.reason as Error).message : [])));
  return results.map((result) => (result as PromiseFulfilledResult<T>).value);
}

function explain(target: SshTarget, { reason, exitCode, detail, output }: ProgramError): string {
  const text = printable(detail);
  const lastLine = text.split('\n').at(-1);
  if (reason !== 'failed') return `ssh: ${text}`;
  if (output.includes(outputMark))
    return exitCode === 255 ? `the connection was lost: ${lastLine}` : text.replace(/^[^]*?^error: /m, '');
  if (exitCode !== 255)
    return `cannot run commands as root (${lastLine}); log in as root, or allow sudo without a password`;
  const login = ['ssh', ...configFlags(target), target.ssh].map(shellWord).join(' ');
  if (text.includes('HOST IDENTIFICATION HAS CHANGED'))
    return `its host key has changed, so it may be another machine. For the details, run: ${login}`;
  return `cannot log in (${lastLine}). This command must work without a question: ${login}`;
}

function configFlags({ sshConfig }: SshTarget): string[] {
  return sshConfig === undefined ? [] : ['-F', sshConfig];
}

/** A host must not control the user's terminal. */
function printable(text: string): string {
  return text.replaceAll(/(?!\n)\p{C}/gu, '');
}
