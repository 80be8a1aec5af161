import { existsSync, createReadStream, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { hostOfUrl, decodeText } from '@wherry/basics';
import { loadKubeconfig } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { snapshotStatus, readOldestValue } from '@wherry/store/backup';
import { maintenanceService } from '@wherry/store/etcd-proto';
import { parse } from 'yaml';
import { checkHostFlags } from '../../checks/check-flags.ts';
import { lockAndRepair } from '../../checks/files/repair-files.ts';
import { type Host, hostControlPlane, isSingleHost, httpsUrl, storeClientPort } from '../../config/host.ts';
import type { Settings } from '../../config/settings.ts';
import { kubeconfigPath } from '../../daemons/components.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { type ClusterPaths, clusterPaths, commandFor } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { requireHost } from '../../host/single-host.ts';
import { openSnapshot } from '../../store/backups/archive.ts';
import { isBackupFile } from '../../store/backups/backup-head.ts';
import { verifyRestorable } from '../../store/backups/restore-plan.ts';
import { EtcdClient, type EtcdMember } from '../../store/etcd-client.ts';
import { readKnownMembers } from '../../store/read-store.ts';
import { saveClusterConfiguration } from '../settings/host-target.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';
import { replaceStore, startReplacedStore } from './replace-store.ts';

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
  const former = isSingleHost(host) ? [] : await requireOthersStopped(paths, host, members);
  await checkHostFlags(paths, host);
  {
    using _lock = await lockHost(paths);
    await replaceStore(paths, host, { command: 'restore', data: { revision, snapshot }, former });
  }
  await startReplacedStore(paths, host, { home, former });
  if (!isSingleHost(host)) await saveClusterConfiguration(paths, host.cluster);
  const done = `\nThe cluster is restored from ${file}.\n`;
  if (former.every(({ name }) => name === host.nodeName)) return done;
  return `${done}Run this command on the other control planes, one at a time:\n  wherry recover --from=${host.nodeIp}\n`;
}

/**
 * Returns the members in the backup and in the current store.
 * @throws {CliError} if one on another host answers, because there would be two clusters afterwards
 */
async function requireOthersStopped(paths: ClusterPaths, host: Host, inBackup: EtcdMember[]): Promise<EtcdMember[]> {
  const plane = hostControlPlane(host);
  const current = await readKnownMembers(paths, plane).catch((error: unknown) => {
    new Progress().warn(`the members of the old store are unknown: ${(error as Error).message}`);
    return [];
  });
  const members = [...new Map([...inBackup, ...current].map((member) => [member.id, member])).values()];
  // If the old store is lost, only the kubeconfig of a daemon knows the control planes that joined after the backup.
  const { servers } = loadKubeconfig({ path: kubeconfigPath(paths, 'scheduler') }).config;
  const urls = [...servers, ...members.flatMap(({ peerUrls }) => peerUrls)];
  const addresses = [...new Set(urls.map((url) => hostOfUrl(new URL(url))))].filter((one) => one !== host.nodeIp);
  const endpoints = addresses.map((address) => httpsUrl(address, storeClientPort));
  using etcd = new EtcdClient({ pki: paths.pki, endpoints });
  const results = await Promise.allSettled(endpoints.map((one) => etcd.call(maintenanceService.status, {}, one)));
  const ownId = current.find(({ peerUrls }) => peerUrls.includes(plane.peerUrl))?.id;
  // The name of a load balancer may lead to this host.
  const running = results.flatMap((result, index) =>
    result.status === 'fulfilled' && result.value.header?.memberId !== ownId ? [addresses[index]] : [],
  );
  if (running.length === 0) return members;
  throw new CliError(
    `other control planes still run: ${running.join(', ')}. To take the whole cluster back to the backup, first run "wherry stop apiserver controller-manager scheduler" on them. To repair only this host, run "${commandFor(paths, 'recover --from=ADDRESS')}"`,
  );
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
