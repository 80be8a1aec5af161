import { existsSync } from 'node:fs';
import { imageRecordPath } from '../../add-ons/images/image-record.ts';
import { intactKubeconfigs } from '../../certs/host-kubeconfigs.ts';
import { hasHadKeys } from '../../certs/lost-keys.ts';
import { repairFiles } from '../../checks/files/repair-files.ts';
import { failOnProblems } from '../../checks/host-checks.ts';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { type Settings, settingsOf } from '../../config/settings.ts';
import { decodeUpSettings } from '../../config/stored-host.ts';
import { readServiceFile } from '../../daemons/service-files.ts';
import { findUpRuntime } from '../../host/choose-runtime.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { repairOldRuntime } from '../../host/files/old-up-records.ts';
import { readRecord, recordFile } from '../../host/files/record-file.ts';
import {
  hostRecordPath,
  writeHost,
  singleHost,
  hostRecords,
  updateHost,
  findCompleteHost,
  requireHost,
} from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { countControlPlanes } from '../../host/store-folders.ts';

interface GivenToUp {
  settings?: Settings | undefined;
  runtimeEndpoint?: string | undefined;
}

/**
 * Repairs the files of an existing cluster of `wherry up`. The flags replace records that are lost with their copies.
 * @throws {CliError} if a file cannot be rebuilt
 */
export async function repairBeforeUp(paths: ClusterPaths, given: GivenToUp): Promise<void> {
  if (given.runtimeEndpoint !== undefined) repairOldRuntime(paths, given.runtimeEndpoint);
  const [record] = hostRecords(paths);
  const { problem, isMissing } = readRecord(record);
  if (!hasHadKeys(paths) && isMissing !== false) return;
  using _lock = await lockHost(paths);
  if (problem !== undefined) {
    updateHost(paths, await replaceLostRecord(paths, given));
    const source = given.settings ? 'those of --config' : 'the defaults, as in the first version of Wherry';
    process.stderr.write(`  warn ${problem}; the settings are now ${source}\n`);
  }
  const recorded = findCompleteHost(paths);
  if (recorded === undefined) return;
  // New settings may no longer name a lost file. The ranges never change.
  const settings = settingsOf(given.settings ?? recorded);
  const host = { ...recorded, ...settings, cluster: { ...settings.cluster, networking: recorded.cluster.networking } };
  // A restore on an empty host has not started anything yet, and leaves the kubeconfigs to `up`.
  const isJustRestored = !existsSync(imageRecordPath(paths)) && intactKubeconfigs(paths, host).length === 0;
  if (!isJustRestored) failOnProblems((await repairFiles(paths, host)).map(({ message }) => message));
}

/** Gives a worker that has lost host.json and its copy the record of an interrupted `join`, which `join` then completes. */
export function recoverWorkerRecord(paths: ClusterPaths): void {
  if (readRecord(recordFile(paths, hostRecordPath(paths))).problem === undefined || hasHadKeys(paths)) return;
  const nodeName = kubeletFlag(paths, 'hostname-override');
  const nodeIp = kubeletFlag(paths, 'node-ip')?.split(',')[0];
  const runtimeEndpoint = kubeletFlag(paths, 'container-runtime-endpoint');
  if (nodeName === undefined || nodeIp === undefined || runtimeEndpoint === undefined) return;
  const cluster = defaultClusterConfiguration();
  writeHost(paths, { role: 'worker', nodeName, nodeIp, runtimeEndpoint, cluster, complete: false });
}

/** @throws {CliError} without --config, unless the cluster is so old that it never had a record */
async function replaceLostRecord(paths: ClusterPaths, { settings, runtimeEndpoint }: GivenToUp): Promise<Host> {
  if (settings === undefined) return requireHost(paths);
  const runtime = kubeletFlag(paths, 'container-runtime-endpoint') ?? runtimeEndpoint ?? (await findUpRuntime(paths));
  return singleHost(countControlPlanes(paths), decodeUpSettings(settings), '', runtime);
}

function kubeletFlag(paths: ClusterPaths, name: string): string | undefined {
  const prefix = `--${name}=`;
  const command = readServiceFile(paths, 'kubelet')?.command ?? [];
  return command.find((arg) => arg.startsWith(prefix))?.slice(prefix.length);
}
