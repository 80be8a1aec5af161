import { existsSync } from 'node:fs';
import { ProgramError, runProgram } from '@wherry/basics';
import type { Host } from '../host/host.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { failOnProblems } from '../init/host-checks.ts';
import { daemonNames, type ExtraArgs, filesInFlags } from '../settings/extra-args.ts';
import { extraArgsOf } from '../settings/settings.ts';
import type { Component } from './components.ts';
import { hostDaemons } from './host-daemons.ts';
import { daemonCommandLine, daemonEnvironment } from './processes.ts';

/** Time limit for a daemon to check its flags, which takes much less time even on a busy host. */
const timeoutMs = 180_000;

/** @throws {CliError} if a daemon of the host would not start with its additional flags */
export async function checkHostFlags(paths: ClusterPaths, host: Host): Promise<void> {
  failOnProblems(await findFlagProblems(hostDaemons(paths, host), extraArgsOf(host, paths)));
}

/**
 * Checks the additional flags of daemons. Returns a message for each daemon that rejects its flags, and for each file
 * in them that does not exist. The daemons run with --check-flags, so they start nothing.
 */
export async function findFlagProblems(components: readonly Component[], extraArgs: ExtraArgs = {}): Promise<string[]> {
  const problems = await Promise.all(
    daemonNames.map(async (daemon) => {
      const extra = extraArgs[daemon] ?? [];
      const component = components.find(({ app, name }) => (app ?? name) === daemon);
      if (component === undefined || extra.length === 0) return [];
      const missing = filesInFlags(extra).filter(({ path }) => !existsSync(path));
      if (missing.length > 0)
        return missing.map(({ name, path }) => `${daemon}: --${name}: ${path} does not exist on this host`);
      const problem = await checkFlags(component);
      return problem === undefined ? [] : [`${daemon}: ${problem}`];
    }),
  );
  return problems.flat();
}

/** Runs a daemon that only checks its flags. Returns its error message if it rejects them. */
async function checkFlags(component: Component): Promise<string | undefined> {
  const command = daemonCommandLine(component);
  const [program, ...args] = command as [string, ...string[]];
  try {
    await runProgram(program, [...args, '--check-flags'], { timeoutMs, env: daemonEnvironment(command) });
    return undefined;
  } catch (error) {
    const { reason, detail, errorOutput } = error as ProgramError;
    if (reason === 'failed') return describeError(component, errorOutput);
    throw new Error(`${component.name} did not check its flags: ${detail}`, { cause: error });
  }
}

function describeError({ app, name }: Component, stderr: string): string {
  const message = /^error: (.*)$/m.exec(stderr)?.[1] ?? stderr.trim();
  const unknown = /^unknown option '(--?[^=']+)/.exec(message)?.[1];
  return unknown === undefined
    ? message
    : `unknown flag ${unknown}; "wherry settings flags ${app ?? name}" lists all flags`;
}
