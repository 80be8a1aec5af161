import { existsSync } from 'node:fs';
import { intactKubeconfigs } from '../../certs/host-kubeconfigs.ts';
import { hasHadKeys } from '../../certs/lost-keys.ts';
import { repairFiles } from '../../checks/files/repair-files.ts';
import { failOnProblems } from '../../checks/host-checks.ts';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Settings } from '../../config/settings.ts';
import { readServiceFile } from '../../daemons/service-files.ts';
import { upRuntimePath, writeUpRuntime } from '../../host/choose-runtime.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { readRecord, recordFile } from '../../host/files/record-file.ts';
import { hostRecordPath, writeHost, countControlPlanes } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { readUpSettings, singleHost, upSettingsPath, writeUpSettings } from '../../host/single-host.ts';

/**
 * Repairs the files of an existing cluster of `wherry up`. The flags replace records that are lost with their copies.
 * @throws {CliError} if a file cannot be rebuilt
 */
export async function repairBeforeUp(
  paths: ClusterPaths,
  given: { settings?: Settings | undefined; runtimeEndpoint?: string | undefined },
): Promise<void> {
  if (given.runtimeEndpoint !== undefined && readRecord(recordFile(paths, upRuntimePath(paths))).isMissing === false)
    writeUpRuntime(paths, given.runtimeEndpoint);
  if (!hasHadKeys(paths)) return;
  using _lock = await lockHost(paths);
  const record = recordFile(paths, upSettingsPath(paths));
  const { problem } = readRecord(record);
  const settings = given.settings ?? readUpSettings(paths);
  if (problem !== undefined) {
    const source = given.settings ? 'those of --config' : 'the defaults, as in the first version of Wherry';
    process.stderr.write(`  warn ${problem}; the settings are now ${source}\n`);
    writeUpSettings(paths, settings);
  }
  // New settings may no longer name a lost file. The ranges never change.
  const cluster = { ...settings.cluster, networking: readUpSettings(paths).cluster.networking };
  const host = singleHost(countControlPlanes(paths), { ...settings, cluster }, '');
  const isJustRestored = !existsSync(record.copyPath) && intactKubeconfigs(paths, host).length === 0;
  if (!isJustRestored) failOnProblems((await repairFiles(paths, host)).map(({ message }) => message));
}

/** Gives a worker that has lost host.json and its copy the record of an interrupted `join`, which `join` then completes. */
export function recoverWorkerRecord(paths: ClusterPaths): void {
  if (readRecord(recordFile(paths, hostRecordPath(paths))).problem === undefined || hasHadKeys(paths)) return;
  const command = readServiceFile(paths, 'kubelet')?.command ?? [];
  const [nodeName, addresses, runtimeEndpoint] = ['hostname-override', 'node-ip', 'container-runtime-endpoint'].map(
    (name) => command.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3),
  );
  const nodeIp = addresses?.split(',')[0];
  if (nodeName === undefined || nodeIp === undefined || runtimeEndpoint === undefined) return;
  const cluster = defaultClusterConfiguration();
  writeHost(paths, { role: 'worker', nodeName, nodeIp, runtimeEndpoint, cluster, complete: false });
}
