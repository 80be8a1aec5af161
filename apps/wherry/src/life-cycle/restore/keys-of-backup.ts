import { createReadStream, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { decodeText } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { readOldestValue } from '@wherry/store/backup';
import { parse } from 'yaml';
import type { Settings } from '../../config/settings.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { isBackupFile } from '../../store/backups/backup-head.ts';
import { verifyRestorable } from '../../store/backups/restore-plan.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';

/**
 * Checks that a backup or snapshot can be used with the keys of this host.
 * @throws {CliError} if it has another authority, or a key of encryption that the host lacks
 */
export async function requireKeysOfBackup(paths: ClusterPaths, host: Settings, file: string): Promise<void> {
  const plan = (await isBackupFile(file)) ? (await verifyRestorable(file, paths)).plan : undefined;
  const caPath = join(paths.pki, 'ca.crt');
  const authority = plan === undefined ? await authorityInSnapshot(file) : plan.files.get(caPath)?.toString();
  if (authority?.includes(readCaCertificate(paths).trim()) === false)
    throw new CliError(
      `${file} is a backup of another cluster: its authority is not ${caPath}. Restore it on an empty host, without --in-place`,
    );
  const [before, now] = [plan && encryptionFileOf(plan.settings), encryptionFileOf(host)];
  if (plan === undefined || before === undefined) return;
  const present = secretsIn(now === undefined ? undefined : readFileSync(now));
  if (secretsIn(plan.files.get(before)).some((secret) => !present.includes(secret)))
    throw new CliError(
      `the backup has keys of encryption that this host lacks. It is a tar archive with a copy of ${before}; add those keys to the file of the setting apiserver.encryption-provider-config first`,
    );
}

/** Returns undefined if the ConfigMaps are encrypted. */
async function authorityInSnapshot(file: string): Promise<string | undefined> {
  const key = '/registry/configmaps/kube-system/kube-root-ca.crt';
  const text = (await readOldestValue(createReadStream(file), key))?.toString();
  if (text?.startsWith('{') !== true) return undefined;
  return (JSON.parse(text) as { data?: Record<string, string> }).data?.['ca.crt'];
}

function encryptionFileOf({ cluster }: Settings): string | undefined {
  const path = cluster.apiServer?.extraArgs?.findLast(({ name }) => name === 'encryption-provider-config')?.value;
  return path ? resolve('/', path) : undefined;
}

function secretsIn(configuration: Buffer | undefined): unknown[] {
  const secrets: unknown[] = [];
  parse(configuration === undefined ? '' : decodeText(configuration), (key, value) => {
    if (key === 'secret') secrets.push(value);
    return value;
  });
  return secrets;
}
