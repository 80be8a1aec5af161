import process from 'node:process';
import { isBundle, userFacingCommand } from '@wherry/bundle/program-path';
import { CliError } from '@wherry/command-line';

interface Caller {
  readonly platform: string;
  readonly uid: number | undefined;
  /** Command with which users start this installation; undefined in the source tree. */
  readonly installed: string | undefined;
}

/** Throws an error with the correct command if this user or host cannot run `wherry up` or `wherry down`. */
export function requireRootOnLinux(
  command: 'up' | 'down',
  caller: Caller = {
    platform: process.platform,
    uid: process.getuid?.(),
    installed: isBundle ? userFacingCommand() : undefined,
  },
): void {
  const { platform, uid, installed } = caller;
  const play = command === 'up' ? `\n${playHint(installed)}` : '';
  if (platform !== 'linux')
    throw new Error(`wherry ${command} needs Linux, and this is ${platform}. Run it in a Linux virtual machine${play}`);
  if (uid === 0) return;
  const typed = installed === undefined ? `scripts/${command}` : `${installed} ${command}`;
  // Root's own PATH may have no Node, or an older one.
  const path = installed?.startsWith('npx') === true ? 'env "PATH=$PATH" ' : '';
  throw new Error(`wherry ${command} needs root. Try: sudo ${path}${typed}${play}`);
}

/** Returns the advice for a host on which no real cluster can run. */
export function playHint(command: string = userFacingCommand()): string {
  return `For a cluster with simulated nodes, which needs only Node, run: ${command} play`;
}

/** Returns the error for a failed installation of packages, with a suggested fix. */
export function installError(manager: string, packages: readonly string[], error: unknown): Error {
  const { errorOutput = '', message } = error as Error & { errorOutput?: string };
  const reason = errorOutput.split('\n').findLast((line) => /^(E|[Ee]rror): /.test(line)) ?? message.split('\n')[0];
  return new Error(
    `${manager} did not install ${packages.join(', ')}: ${reason}. ${installRemedy(manager, reason)}, and run the command again`,
    { cause: error },
  );
}

function installRemedy(manager: string, reason = ''): string {
  if (manager === 'dnf' && /Unable to find a match.*(moby-engine|containerd)/.test(reason))
    return "This distribution has no runtime. Install Docker from Docker's own package source";
  return manager === 'pacman' ? 'Install them with "pacman -Syu"' : 'Install them';
}

export function requireRoot(command: string): void {
  if (process.getuid?.() !== 0)
    throw new CliError(`${command} needs root: it starts containers and changes the network; try sudo`);
}
