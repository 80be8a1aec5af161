import { typedCommand } from '@wherry/bundle/typed-command';

/** Returns the advice for a host on which no real cluster can run. */
export function playHint(): string {
  return `For a cluster with simulated nodes, which needs only Node, run: ${typedCommand()} play`;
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
