import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, resolve, extname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ProgramError, runProgram } from '@wherry/basics';
import { createCa } from '@wherry/pki';
import { daemonNames, evictionFlag, type ExtraArg, type ExtraArgs, filesInFlags } from '../config/extra-args.ts';
import type { Host, Component } from '../config/host.ts';
import { extraArgsOf } from '../config/settings.ts';
import { hostDaemons } from '../daemons/host-daemons.ts';
import { certificateUser, writeKubeconfig } from '../host/kubeconfigs/kubeconfigs.ts';
import { type ClusterPaths, clusterPaths } from '../host/paths.ts';
import { daemonCommandLine, daemonEnvironment } from '../host/processes/processes.ts';
import { failOnProblems } from './host-checks.ts';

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
  const extraArgs = extraArgsOf(host);
  const all = hostDaemons(paths, host);
  const components = daemonNames
    .filter((daemon) => extraArgs[daemon]?.length)
    // Each check starts a process, which Wherry's own flag does not need.
    .filter((daemon) => daemon !== 'kubelet' || !isDeepStrictEqual(extraArgs.kubelet, [evictionFlag]))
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

export interface StandInCredentials extends Disposable {
  /** Returns a flag with the stand-in for its file, or the same flag if it names no such file. */
  replace(flag: string): string;
}

/**
 * Creates a temporary certificate, key and kubeconfig that no cluster trusts. With them, daemons can check their other
 * flags before a command has created or repaired the files of the host.
 * @param ownFlags the flags that Wherry sets itself; only their files are replaced
 */
async function createStandInCredentials(ownFlags: readonly string[]): Promise<StandInCredentials> {
  const pair = await createCa('stand-in');
  const folder = mkdtempSync(join(tmpdir(), 'wherry-check-'));
  const texts = { crt: pair.cert, key: pair.key, pub: pair.key };
  for (const [ending, text] of Object.entries(texts)) writeFileSync(join(folder, `stand-in.${ending}`), text);
  writeKubeconfig(clusterPaths(folder), 'stand-in', pair.cert, ['https://localhost'], certificateUser(pair));
  const files = new Set(ownFlags.flatMap((flag) => /=(\/.*\.(?:crt|key|pub|kubeconfig))$/.exec(flag)?.[1] ?? []));
  return {
    replace: (flag) =>
      flag.replace(/(?<==).*/, (path) => (files.has(path) ? join(folder, `stand-in${extname(path)}`) : path)),
    [Symbol.dispose]: () => rmSync(folder, { recursive: true }),
  };
}
