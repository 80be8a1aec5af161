import { homedir } from 'node:os';
import { join } from 'node:path';
import { readTextFile } from '@wherry/basics';
import type { Logger } from '../logger.ts';
import { findNodeCredentials, type RegistryCredentials } from './registry-credentials.ts';

/**
 * Reads the node's own logins for the registry of an image, from the first of upstream's files that can be read. They
 * are read for each pull, so that a new `docker login` needs no restart.
 */
export async function readNodeCredentials(
  image: string,
  rootDir: string,
  log: Pick<Logger, 'warn'>,
  home = homedir(),
): Promise<RegistryCredentials[]> {
  for (const folder of [rootDir, join(home, '.docker'), '/.docker']) {
    const path = join(folder, 'config.json');
    try {
      return findNodeCredentials(image, JSON.parse(await readTextFile(path)));
    } catch (error) {
      // The message of a syntax error quotes the file, which contains passwords.
      const reason = error instanceof SyntaxError ? 'invalid JSON' : (error as Error).message;
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') log.warn({ path, reason }, 'registry logins not read');
    }
  }
  return [];
}
