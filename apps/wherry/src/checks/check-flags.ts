import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { ProgramError, runProgram } from '@wherry/basics';
import { daemonNames, type ExtraArg, type ExtraArgs, filesInFlags } from '../config/extra-args.ts';
import type { Host, Component } from '../config/host.ts';
import { extraArgsOf } from '../config/settings.ts';
import { hostDaemons } from '../daemons/host-daemons.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { daemonCommandLine, daemonEnvironment } from '../host/processes/processes.ts';
import { failOnProblems } from './host-checks.ts';
import { createStandInCredentials } from './stand-in-credentials.ts';

/** Time limit for a daemon to check its flags, which takes much less time even on a busy host. */
const timeoutMs = 180_000;
/** The working directory of daemons. */
const cwd = '/';
const pathFlag = /(file|config|-conf|-path|(?<!root)-dir|-key|-certificate|-authority)$/;

/**
 * Checks the daemons that have additional flags. The certificates and kubeconfigs of the host need not exist.
 * @throws {CliError} if a daemon would not start with these flags
 */
export async function checkHostFlags(paths: ClusterPaths, host: Host): Promise<void> {
  const extraArgs = extraArgsOf(host, paths);
  const all = hostDaemons(paths, host);
  const components = daemonNames
    .filter((daemon) => extraArgs[daemon]?.length)
    .flatMap((daemon) => all.find(({ app, name }) => (app ?? name) === daemon) ?? []);
  if (components.length === 0) return;
  failOnProblems(pathProblems(components, extraArgs));
  const extra = Object.values(extraArgs).flatMap((list) => list.map(({ name, value }) => `--${name}=${value}`));
  using standIns = await createStandInCredentials(
    all.flatMap(({ args }) => args).filter((arg) => !extra.includes(arg)),
  );
  const problems = components.map(async (component) => {
    const found = await findStartProblems({ ...component, args: component.args.map(standIns.replace) });
    // The owner's certificate may belong to a key of the host, and then does not match the stand-in.
    return found.length > 0 && (await findStartProblems(component)).length > 0 ? found : [];
  });
  failOnProblems((await Promise.all(problems)).flat());
}

/** Returns a message for each missing file and each relative path in the additional flags of the given daemons. */
export function pathProblems(components: readonly Component[], extraArgs: ExtraArgs): string[] {
  return daemonNames
    .filter((daemon) => components.some(({ app, name }) => (app ?? name) === daemon))
    .flatMap((daemon) =>
      (extraArgs[daemon] ?? []).flatMap((flag) => {
        const problem = pathProblem(flag);
        return problem === undefined ? [] : `${daemon}: --${flag.name}: ${flag.value} ${problem}`;
      }),
    );
}

function pathProblem(flag: ExtraArg): string | undefined {
  const { name, value } = flag;
  if (value === '-' || existsSync(resolve(cwd, value))) return undefined;
  if (filesInFlags([flag]).length > 0) return 'does not exist on this host';
  return pathFlag.test(name) && !isAbsolute(value) ? `must be an absolute path, such as ${resolve(value)}` : undefined;
}

/**
 * Runs a daemon with --check-flags, so that it starts nothing. Returns its error message if it would not start.
 * @param stored values that an apiserver must be able to decrypt
 */
export async function findStartProblems(component: Component, stored?: Record<string, string>): Promise<string[]> {
  const command = daemonCommandLine(component);
  const [program, ...args] = command as [string, ...string[]];
  const options = { timeoutMs, cwd, env: daemonEnvironment(command), input: stored ? JSON.stringify(stored) : '' };
  try {
    await runProgram(program, [...args, ...(stored ? ['--check-stored-values'] : []), '--check-flags'], options);
    return [];
  } catch (error) {
    const { reason, detail, errorOutput } = error as ProgramError;
    if (reason === 'failed') return [describeError(component.app ?? component.name, errorOutput)];
    throw new Error(`${component.name} did not check its flags: ${detail}`, { cause: error });
  }
}

function describeError(daemon: string, stderr: string): string {
  const message = /^error: (.*?):?$/m.exec(stderr)?.[1] ?? stderr.trim();
  const unknown = /^unknown option '(--?[^=']+)/.exec(message)?.[1];
  return unknown === undefined
    ? `${daemon}: ${message}`
    : `${daemon}: unknown flag ${unknown}; "wherry settings flags ${daemon}" lists all flags`;
}
