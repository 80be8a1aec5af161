import { basename, delimiter, extname, isAbsolute, join, resolve } from 'node:path';
import { UnprefixedError } from '../errors.ts';
import type { Io } from '../io.ts';
import { isExecutable, programExtension } from '../plugins.ts';

/** The credential plugins that a kubeconfig may run. */
export interface PluginPolicy {
  /** AllowAll, DenyAll or Allowlist. The empty string means AllowAll. */
  readonly type: string;
  /** Paths of programs, or their names on PATH. */
  readonly allowlist?: readonly string[] | undefined;
}

const quote = JSON.stringify;
const misconfigured = 'misconfigured credential plugin allowlist';

/** Returns kubectl's message for the first mistake in a policy. */
export function pluginPolicyProblem({ type, allowlist }: PluginPolicy): string | undefined {
  if (['', 'AllowAll', 'DenyAll'].includes(type))
    return allowlist && `${misconfigured}: plugin policy is ${quote(type)} but allowlist is non-nil`;
  if (type !== 'Allowlist') return `unknown plugin policy: ${quote(type)}`;
  if (allowlist === undefined) return 'credential plugin policy set to "Allowlist", but allowlist is unspecified';
  if (allowlist.length === 0)
    return 'credential plugin policy set to "Allowlist", but allowlist is empty; use "DenyAll" policy instead';
  for (const [index, path] of allowlist.entries()) {
    if (path === '') return `${misconfigured}: empty allowlist entry #${index + 1}`;
    const normalized = join(path, '.');
    if (path !== normalized) return `non-normalized file path: ${quote(path)} vs ${quote(normalized)}`;
  }
  return undefined;
}

/**
 * Returns the program to run for a credential plugin. With an allowlist it is an absolute path, because a kubeconfig
 * can set the plugin's PATH, and so give an allowed name to another program.
 *
 * @throws {UnprefixedError} if the policy forbids the plugin
 */
export async function allowedPlugin(command: string, { type, allowlist = [] }: PluginPolicy, io: Io): Promise<string> {
  if (type === 'DenyAll') throw refusal(`plugin ${quote(command)} not allowed: policy set to "DenyAll"`);
  if (type !== 'Allowlist') return command;
  const path = await findProgram(command, io);
  if (path === undefined)
    throw refusal(
      `plugin path ${quote(command)} cannot be resolved for credential plugin allowlist check: executable file not found`,
    );
  for (const entry of allowlist) if ((await findProgram(entry, io)) === path) return path;
  throw refusal(`plugin path ${quote(path)} is not permitted by the credential plugin allowlist`);
}

/** As in kubectl, links are not followed, and relative folders of PATH do not count. */
async function findProgram(command: string, { env, cwd }: Io): Promise<string | undefined> {
  const name = extname(command) === '' ? command + programExtension : command;
  const searchPath = (env['PATH'] ?? '').split(delimiter).filter((folder) => isAbsolute(folder));
  for (const folder of basename(name) === name ? searchPath : [cwd]) {
    const path = resolve(folder, name);
    if (await isExecutable(path)) return path;
  }
  return undefined;
}

function refusal(reason: string): Error {
  return new UnprefixedError(`Unable to connect to the server: getting credentials: ${reason}`);
}
