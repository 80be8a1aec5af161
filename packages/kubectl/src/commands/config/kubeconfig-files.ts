import { mkdir, rm, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { readTextFile, writeFileAtomically } from '@wherry/basics';
import type { KubeconfigFile } from '@wherry/client';
import { parse } from 'yaml';
import { CliError, type Invocation } from '@wherry/command-line';
import { toYaml } from '../../printing/yaml.ts';
import { orderKubeconfigFields } from './kubeconfig-fields.ts';

/** Returns the kubeconfig to change: the first one for which `has` returns true, otherwise the first that exists. */
export async function findKubeconfigToChange(
  paths: readonly string[],
  has: (file: KubeconfigFile) => boolean,
): Promise<string> {
  for (const path of paths) if (existsSync(path) && has(await readKubeconfigFile(path))) return path;
  return paths.find((path) => existsSync(path)) ?? paths.at(-1) ?? '';
}

/** Reads a kubeconfig without changing its relative paths. Returns an empty one if the file does not exist. */
export async function readKubeconfigFile(path: string): Promise<KubeconfigFile> {
  const text = await readTextFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return '';
    throw new CliError(`error loading config file ${JSON.stringify(path)}: ${error.message}`);
  });
  const empty = { apiVersion: 'v1', kind: 'Config', clusters: [], contexts: [], users: [], 'current-context': '' };
  try {
    return { ...empty, ...(parse(text, { maxAliasCount: 100 }) as KubeconfigFile | null) };
  } catch (error) {
    throw new CliError(`error loading config file ${JSON.stringify(path)}: ${(error as Error).message}`);
  }
}

/** Updates a kubeconfig atomically, while it holds kubectl's lock file. Only the owner can read the new file. */
export async function updateKubeconfigFile(
  path: string,
  edit: (file: KubeconfigFile) => KubeconfigFile,
): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const lock = `${path}.lock`;
  await writeFile(lock, '', { flag: 'wx', mode: 0o600 }).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'EEXIST') throw new CliError(`open ${lock}: file exists`);
    throw new CliError(error.message);
  });
  try {
    const file = edit(await readKubeconfigFile(path));
    await writeFileAtomically(path, toYaml(orderKubeconfigFields(file)));
  } finally {
    await rm(lock, { force: true });
  }
}

export type ConfigInvocation = Pick<Invocation, 'session' | 'io' | 'args' | 'path'>;

/** Returns the paths of the kubeconfig files, in the order in which kubectl reads them. */
export async function kubeconfigFilePaths({ session, io }: ConfigInvocation): Promise<string[]> {
  const { kubeconfigPaths } = await import('@wherry/client');
  return kubeconfigPaths({ path: session.flags.kubeconfig, env: { ...io.env } });
}

export async function readMergedKubeconfig({ session, io }: ConfigInvocation): Promise<KubeconfigFile> {
  const { mergeKubeconfigs, readKubeconfig } = await import('@wherry/client');
  const named = session.flags.kubeconfig;
  // The file of --kubeconfig may not exist yet.
  if (named && !existsSync(resolve(io.cwd, named))) return mergeKubeconfigs([]);
  try {
    return readKubeconfig({ path: session.flags.kubeconfig, env: { ...io.env } });
  } catch (error) {
    throw new CliError((error as Error).message);
  }
}

export function requireOneName({ args, path }: ConfigInvocation, argument = 'NAME'): string {
  const [name] = args;
  if (name === undefined || args.length !== 1)
    throw new CliError(
      `exactly one ${argument} is required, got ${args.length}\nSee '${path} -h' for help and examples`,
    );
  return name;
}
