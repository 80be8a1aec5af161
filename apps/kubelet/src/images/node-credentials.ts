import { homedir } from 'node:os';
import { join } from 'node:path';
import { readTextFile } from '@wherry/basics';
import { type RegistryLoginsFile, registryLoginsName } from '@wherry/host/registry-logins';
import type { Logger } from '../logger.ts';
import { parseImageAddress } from './registry-address.ts';
import { findNodeCredentials, type RegistryCredentials } from './registry-credentials.ts';

/**
 * Reads the node's own logins for an image: those of `wherry registries`, and then those in the first of upstream's
 * files that can be read. They are read for each pull, so that a change needs no restart.
 */
export async function readNodeCredentials(
  image: string,
  rootDir: string,
  log: Pick<Logger, 'warn'>,
  home = homedir(),
): Promise<RegistryCredentials[]> {
  const configured =
    (await readLogins(join(rootDir, registryLoginsName), (file) => findConfigured(image, file), log)) ?? [];
  for (const folder of [rootDir, join(home, '.docker'), '/.docker']) {
    const found = await readLogins(join(folder, 'config.json'), (file) => findNodeCredentials(image, file), log);
    if (found !== undefined) return [...configured, ...found];
  }
  return configured;
}

function findConfigured(image: string, file: unknown): RegistryCredentials[] {
  const { version, registries } = file as RegistryLoginsFile;
  if (version !== 1) throw new Error('unknown version');
  const host = parseImageAddress(image).host.toLowerCase();
  const entry =
    registries.find(({ registry }) => registry === host) ?? registries.find(({ registry }) => registry === '*');
  return (entry?.logins ?? []).map((login) => ({ ...login, secret: undefined }));
}

async function readLogins(
  path: string,
  find: (file: unknown) => RegistryCredentials[],
  log: Pick<Logger, 'warn'>,
): Promise<RegistryCredentials[] | undefined> {
  try {
    return find(JSON.parse(await readTextFile(path)));
  } catch (error) {
    // The message of a syntax error quotes the file, which contains passwords.
    const reason = error instanceof SyntaxError ? 'invalid JSON' : (error as Error).message;
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') log.warn({ path, reason }, 'registry logins not read');
    return undefined;
  }
}
