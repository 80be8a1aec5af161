import { existsSync } from 'node:fs';
import { mkdir, realpath, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';
import { CliError, fileErrorReason, type Invocation, type Io } from '@wherry/command-line';
import { type FlagDefault, type Preference, preferenceVersion, readKuberc } from '@wherry/command-line/kuberc';
import { toYaml } from '../../printing/yaml.ts';

/** Reads a kuberc, if it exists. Unknown fields are an error, because showing or saving the file would drop them. */
export async function readPreference(path: string, { cwd }: Io): Promise<Preference | undefined> {
  if (!existsSync(resolve(cwd, path))) return undefined;
  const { preference, strictError } = await readKuberc(path, cwd).catch((error: Error) => {
    throw new CliError(`error reading kuberc file: ${error.message}`);
  });
  if (strictError) throw new CliError(`error reading kuberc file: ${strictError}`);
  return preference;
}

export async function savePreference(
  path: string,
  preference: Preference,
  { io, out }: Pick<Invocation, 'io' | 'out'>,
): Promise<void> {
  await writeText(resolve(io.cwd, path), toYaml(toDocument(preference))).catch((error: unknown) => {
    throw new CliError(`failed to write kuberc file: ${path}: ${fileErrorReason(error)}`);
  });
  out(`Updated ${path}\n`);
}

/** Returns the preferences as an object of v1beta1, with kubectl's order of fields. */
export function toDocument({ defaults, aliases, pluginPolicy: { type, allowlist = [] } }: Preference): object {
  const ordered = (options: readonly FlagDefault[]) =>
    options.map(({ name, default: value }) => ({ name, default: value }));
  return {
    kind: 'Preference',
    apiVersion: preferenceVersion,
    defaults: defaults.map(({ command, options = [] }) => ({
      command,
      options: options.length > 0 ? ordered(options) : null,
    })),
    aliases: aliases.map(({ name, command, prependArgs = [], appendArgs = [], options = [] }) => ({
      name,
      command,
      ...(prependArgs.length > 0 && { prependArgs }),
      ...(appendArgs.length > 0 && { appendArgs }),
      ...(options.length > 0 && { options: ordered(options) }),
    })),
    ...(type !== '' && { credentialPluginPolicy: type }),
    ...(allowlist.length > 0 && { credentialPluginAllowlist: allowlist.map((command) => ({ command })) }),
  };
}

/** A kuberc is often a link into a repository of dotfiles. The link and the permissions stay. */
async function writeText(path: string, text: string): Promise<void> {
  if (!existsSync(path)) {
    await mkdir(dirname(path), { recursive: true });
    return await writeFileAtomically(path, text);
  }
  const old = await stat(path);
  // With KUBERC=/dev/null, root would replace the device.
  if (!old.isFile()) throw new Error('not a regular file');
  await writeFileAtomically(await realpath(path), text, { mode: old.mode & 0o777 });
}
