import { existsSync, createReadStream, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { decodeText } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { snapshotStatus, readOldestValue } from '@wherry/store/backup';
import { parse } from 'yaml';
import { checkHostFlags } from '../../checks/check-flags.ts';
import { lockAndRepair } from '../../checks/files/repair-files.ts';
import { type Host, hostControlPlane } from '../../config/host.ts';
import type { Settings } from '../../config/settings.ts';
import { setupOf } from '../../config/setup.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { requireHost } from '../../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { openSnapshot } from '../../store/backups/archive.ts';
import { isBackupFile } from '../../store/backups/backup-head.ts';
import { verifyRestorable } from '../../store/backups/restore-plan.ts';
import type { EtcdMember } from '../../store/etcd-client.ts';
import { readKnownMembers } from '../../store/read-store.ts';
import { saveClusterConfiguration } from '../settings/host-target.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';
import { findOtherControlPlanes, requireOthersStopped, warnOfPossibleSplit } from './living-cluster.ts';
import { lostNodesAdvice, replaceStore, restoreDemoImage, startReplacedStore } from './replace-store.ts';

/**
 * Replaces the store of this control plane by the one in a backup or snapshot. Keys and settings stay as they are.
 * Nothing is changed until the file is verified.
 * @returns a message for the user
 */
export async function restoreInPlace(file: string, home: string | undefined): Promise<string> {
  const paths = clusterPaths(home);
  const host = requireHost(paths);
  if (host.role === 'worker') throw new CliError('this host is a worker; run the command on a control plane');
  if (!existsSync(file)) throw new CliError(`there is no file ${file}`);
  const snapshot = await openSnapshot(file);
  const { revision, members } = await snapshotStatus(snapshot());
  await lockAndRepair(paths);
  await requireKeysOfBackup(paths, host, file);
  const { hasOtherHosts } = setupOf(host);
  const former = hasOtherHosts ? await findFormerMembers(paths, host, members) : [];
  const others = hasOtherHosts ? await findOtherControlPlanes(paths, host, former, file) : undefined;
  if (others !== undefined) {
    requireOthersStopped(paths, others.running);
    warnOfPossibleSplit(others);
  }
  await checkHostFlags(paths, host);
  {
    using _lock = await lockHost(paths);
    await replaceStore(paths, host, { command: 'restore', data: { revision, snapshot }, former });
  }
  await startReplacedStore(paths, host, { home, former, servers: others?.servers });
  await restoreDemoImage(paths, host);
  if (hasOtherHosts) await saveClusterConfiguration(paths, host.cluster);
  const done = `\nThe cluster is restored from ${file}.\n`;
  if (others === undefined) return done;
  if (others.silent.length === 0 && former.every(({ name }) => name === host.nodeName)) return done;
  return `${done}Run this command on the other control planes, one at a time:\n  wherry recover --from=${host.nodeIp}\n${await lostNodesAdvice(paths, host)}`;
}

/** Returns the members in the backup and in the current store. */
async function findFormerMembers(paths: ClusterPaths, host: Host, inBackup: EtcdMember[]): Promise<EtcdMember[]> {
  const plane = hostControlPlane(host);
  const current = await readKnownMembers(paths, plane).catch((error: unknown) => {
    new Progress().warn(`the members of the old store are unknown: ${(error as Error).message}`);
    return [];
  });
  return [...new Map([...inBackup, ...current].map((member) => [member.id, member])).values()];
}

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
      `${file} is a backup of another cluster: its authority is not ${caPath}. This also applies to backups from before "wherry certs rotate". Restore it on an empty host, without --in-place`,
    );
  const before = plan && encryptionFileOf(plan.settings);
  const now = encryptionFileOf(host);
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
