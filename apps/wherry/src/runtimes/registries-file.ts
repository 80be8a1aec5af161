import { chmodSync, chownSync, existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readTextFileSync } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { parseYamlDocuments } from '../config/yaml-documents.ts';
import type { ClusterPaths } from '../host/paths.ts';
import type { Progress } from '../host/progress.ts';
import { certificateCopies } from './registries/certificates.ts';
import { decodeRegistries } from './registries/decode.ts';
import type { Registries } from './registries/registries.ts';

export function registriesPath(paths: ClusterPaths): string {
  return join(paths.config, 'registries.yaml');
}

/**
 * Reads the file of this host, or returns undefined if it has none.
 * @throws {CliError} if it is not valid, or names a certificate that cannot be read
 */
export function readRegistriesFile(paths: ClusterPaths): Registries | undefined {
  const path = registriesPath(paths);
  if (!existsSync(path)) return undefined;
  try {
    const registries = parseRegistries(readTextFileSync(path));
    for (const [host, { tls }] of registries.configs) certificateCopies(host, tls, '');
    return registries;
  } catch (error) {
    throw new CliError(`${path}: ${(error as Error).message}`);
  }
}

/** Parses a file in the format of k3s's registries.yaml. */
export function parseRegistries(text: string): Registries {
  // This schema has no numbers, so a password such as 0123 stays as it is written, as in k3s.
  const documents = parseYamlDocuments(text, { schema: 'failsafe', customTags: ['null'], merge: true });
  if (documents.length > 1) throw new Error('the file has several documents; remove the line --- between them');
  return decodeRegistries(documents[0]);
}

/** Makes the file private to root if it may contain a login. That includes an invalid file, and a login in a comment. */
export function protectRegistriesFile(paths: ClusterPaths, progress: Pick<Progress, 'note' | 'warn'>): void {
  const path = registriesPath(paths);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile() || (stats.uid === 0 && (stats.mode & 0o077) === 0)) return;
  // Without its zero bytes, the ASCII in a file of UTF-16 can be searched too.
  const text = readFileSync(path, 'latin1').replaceAll('\0', '');
  if (!/(auth|password|token)["']? *:|@/i.test(text)) return;
  try {
    chmodSync(path, 0o600);
    chownSync(path, 0, stats.gid);
    progress.note(`${path} may contain logins, so now only root can read it`);
  } catch (error) {
    progress.warn(`${path} may contain logins, and other users than root can read it: ${(error as Error).message}`);
  }
}
