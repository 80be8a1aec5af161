import { globSync } from 'node:fs';
import { join } from 'node:path';
import { programPath } from '@wherry/bundle/program-path';
import { userPrefix } from '@wherry/pki/user-binding';
import { imageRecordPath, wantedImages } from '../../add-ons/images/image-record.ts';
import { certificatePath } from '../../certs/find-certificates.ts';
import { kubeletClientCertificate } from '../../certs/known-certificates.ts';
import { settingsFiles } from '../../checks/files/damaged-records.ts';
import { clusterConfigurationMapName } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { daemonsWithApiserverList } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import type { DaemonManager } from '../../daemons/managers/daemon-manager.ts';
import { hostSystemd } from '../../daemons/managers/systemd-manager.ts';
import { serviceFolder } from '../../daemons/service-files.ts';
import { unlessFailing } from '../../host/expected-errors.ts';
import { copiesFolder, writeRecordText } from '../../host/files/record-file.ts';
import { findCompleteHost, hostRecords } from '../../host/host.ts';
import { adminName, hasSuperAdmin } from '../../host/kubeconfigs/admin-files.ts';
import { clusterClientConfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import { apiserverListPath, type ClusterPaths } from '../../host/paths.ts';
import {
  backupInputs,
  hasUnreportedBackups,
  nextBackupMs,
  unreportedBackupsPath,
} from '../../store/backups/schedule.ts';
import { type ApiInputs, type IdleRecord, idleRecordPath, readApiState, readHostState } from './idle-record.ts';
import { mayBeSplit } from './look-for-split.ts';
import { findClusterWork, hasPendingWork } from './pending-work.ts';

/** A failing disk can damage a file without a change of its times, so the command still runs this often. */
const maxIdleMs = 3_600_000;

/** Writes an `IdleRecord` if the host runs, and has nothing to do for an hour or until its next backup. */
export async function recordIdleHost(
  paths: ClusterPaths,
  now: Date,
  manager?: Pick<DaemonManager, 'list'>,
): Promise<void> {
  const host = findCompleteHost(paths);
  if (host === undefined || mayBeSplit(host, now)) return;
  const daemons = await (manager ?? chooseDaemonManager(paths, host)).list();
  const inputs = {
    files: inputFiles(paths, host),
    addresses: [host.nodeIp, host.secondaryNodeIp].filter((address) => address !== undefined),
    pids: daemons.flatMap(({ pid }) => pid ?? []),
  };
  if (inputs.pids.length === 0) return;
  // The states are read before the checks, so that a change during the checks voids the record.
  const hostState = readHostState(paths, inputs);
  if (JSON.stringify(findCompleteHost(paths)) !== JSON.stringify(host) || hasUnreportedBackups(paths)) return;
  const fromMs = now.getTime();
  const untilMs = Math.min(fromMs + maxIdleMs, await nextBackupMs(paths, host, now)) - 1;
  if (untilMs < fromMs || (await hasPendingWork(paths, new Date(untilMs)))) return;
  const answers = apiInputs(paths, host).map(async (api) => ({ api, apiState: await readApiState(api) }));
  // `wherry status` reports an API that does not answer, or refuses this host.
  const answer = await Promise.any(answers).catch(() => undefined);
  if (answer === undefined || (await findClusterWork(paths)) !== 'none') return;
  const images = { endpoint: host.runtimeEndpoint, names: wantedImages(paths) };
  const record: IdleRecord = { version: 1, fromMs, untilMs, inputs, hostState, ...answer, images };
  unlessFailing(['ENOSPC', 'EDQUOT', 'EROFS'], () =>
    writeRecordText(idleRecordPath(paths), JSON.stringify(record), 0o600),
  );
}

/** Returns the files that the checks read, and the folders in which a new file matters. */
function inputFiles(paths: ClusterPaths, host: Host): string[] {
  const find = (cwd: string, pattern: string): string[] => globSync(pattern, { cwd }).map((name) => join(cwd, name));
  const trees = [paths.pki, join(paths.kubeletRoot, 'pki'), serviceFolder(paths), copiesFolder(paths)];
  return [
    programPath('wherry'),
    paths.config,
    ...hostRecords(paths).map(({ path }) => path),
    ...trees.flatMap((folder) => find(folder, '**')),
    ...find(paths.config, '*.kubeconfig'),
    ...find(hostSystemd.unitFolder, 'wherry-*'),
    ...settingsFiles(paths, host).map(({ path }) => path),
    ...daemonsWithApiserverList(host).map((daemon) => apiserverListPath(paths, daemon)),
    ...backupInputs(paths, host),
    unreportedBackupsPath(paths),
    imageRecordPath(paths),
  ];
}

/** Returns the objects that `findClusterWork` reads, once for each apiserver. */
function apiInputs(paths: ClusterPaths, host: Host): ApiInputs[] {
  const plan = `/api/v1/namespaces/kube-system/configmaps/${clusterConfigurationMapName}`;
  const binding = `/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/${userPrefix}${adminName}`;
  const objects = hasSuperAdmin(paths) ? [plan, binding] : [plan];
  const admin = join(paths.pki, hasSuperAdmin(paths) ? 'super-admin-client' : 'admin-client');
  const node = certificatePath(paths, kubeletClientCertificate);
  return (clusterClientConfig(paths)?.servers ?? []).map((server) => ({
    objectUrls: objects.map((path) => server + path),
    caFile: join(paths.pki, 'ca.crt'),
    certFile: host.role === 'worker' ? node : `${admin}.crt`,
    keyFile: host.role === 'worker' ? node : `${admin}.key`,
  }));
}
