import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { flushFolder, shellWord } from '@wherry/basics';
import { typedCommandAsRoot } from '@wherry/bundle/typed-command';
import { CliError } from '@wherry/command-line';
import { NfsExport } from '@wherry/host/nfs-export';
import { multiHostConflict } from '../../checks/host-checks.ts';
import { findOtherServices } from '../../checks/network/other-kubernetes.ts';
import { daemonNames } from '../../config/extra-args.ts';
import { chooseServiceManager } from '../../daemons/managers/choose-manager.ts';
import { hasUpServices, upServiceFolder } from '../../daemons/service-files.ts';
import { findUpRuntime } from '../../host/choose-runtime.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { removeKubeletLink } from '../../host/files/kubelet-link.ts';
import { unmountVolumes } from '../../host/files/mounts.ts';
import { readJoinedHost, isUpHost, hostRecordPath } from '../../host/host.ts';
import { removeFromUserKubeconfig } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { type ClusterPaths, defaultDockerEndpoint, clusterPaths, commandFor } from '../../host/paths.ts';
import { stopRunningDaemons } from '../../host/processes/processes.ts';
import { Progress } from '../../host/progress.ts';
import { hasHadStore } from '../../host/store-folders.ts';
import { undoRegistries } from '../../runtimes/apply-registries.ts';
import { runtimeTitle, stopRuntime } from '../../runtimes/ensure-runtime.ts';
import { openHostRuntime } from '../../runtimes/open-runtime.ts';
import { restoreSysctls } from '../steps/sysctls.ts';
import { removeContainers, removeNetworkRules, removePodNetworkInterfaces, removePodCgroups } from './clean-host.ts';
import { downActions, formatDryRun } from './dry-run.ts';
import { findFiles, findRunFiles, type RemovalOptions, removeFiles, removeRunFiles } from './remove-files.ts';
import { cancellingSilentNfs, detachNfsVolumes } from './silent-nfs.ts';
import { type Leftovers, formatLeftovers } from './volume-data.ts';

const logindSetting = '/run/systemd/logind.conf.d/zz-wherry-kubelet.conf';

/** The effects of `stopDaemons` and `undoHostChanges`, for a dry run. */
export const tearDownActions: readonly string[] = [
  'stop the daemons, and remove all pods of this host with their emptyDir volumes',
  "remove Wherry's images, pod network, network rules and kernel settings",
];

/** Runs a step of `down` or `reset`, and reports its result. */
type Step = (title: string, work: () => Promise<string | void>) => Promise<void>;

/** Stops all daemons of this host in reverse start order, whichever command has started them. */
export function stopDaemons(step: Step, paths: ClusterPaths): Promise<void> {
  return step('daemons', async () => {
    const services = chooseServiceManager(paths);
    await services.endMaintenance();
    const names = (await services.list()).map(({ name }) => name).toReversed();
    const reported = hasUpServices(paths) ? await stopRunningDaemons(paths) : names;
    // A daemon whose service file is lost still has its unit.
    for (const name of new Set([...names, ...daemonNames])) await services.remove(name);
    rmSync(upServiceFolder(paths), { recursive: true, force: true });
    const unmanaged = await stopRunningDaemons(paths);
    const stopped = [...reported, ...unmanaged];
    // A kubelet that was killed leaves the setting with which it delays a shutdown.
    if (names.includes('kubelet') && services.kind === 'systemd') rmSync(logindSetting, { force: true });
    return stopped.length === 0 ? 'none running' : `stopped ${stopped.join(', ')}`;
  });
}

/**
 * Removes the containers, images, rules, links and mounts of a stopped cluster, and restores the kernel settings.
 * @returns false if containers may remain, because the runtime does not answer
 */
export async function undoHostChanges(step: Step, paths: ClusterPaths, runtimeEndpoint: string): Promise<boolean> {
  const runtime = await openHostRuntime(runtimeEndpoint);
  if (runtime !== undefined) {
    await step('containers', () => cancellingSilentNfs(paths, () => removeContainers(runtime, paths)));
    await step('images', () => runtime.removeImages());
  }
  await undoRegistries(step, paths, runtimeEndpoint);
  await step('cgroups', () => removePodCgroups(paths));
  const otherService = (await findOtherServices()).find(({ isActive }) => isActive)?.name;
  await step('network rules', () => removeNetworkRules(otherService));
  await step('pod network', removePodNetworkInterfaces);
  await step('mounts', async () => {
    removeKubeletLink(paths);
    await detachNfsVolumes(paths);
    return await unmountVolumes(paths);
  });
  const nfsExport = new NfsExport(paths.kubeletRoot);
  if (nfsExport.exists) await step('NFS export', () => nfsExport.remove());
  await step('kernel settings', async () =>
    otherService === undefined ? restoreSysctls(paths) : `kept for the service ${otherService}`,
  );
  return runtime !== undefined;
}

/** Removes the files of a stopped cluster, and lists those that are kept. */
export async function removeClusterFiles(step: Step, verb: 'down' | 'reset', options: RemovalOptions): Promise<void> {
  let left: Leftovers = { volumes: [], others: [] };
  await step('data, certificates and logs', async () => {
    left = removeFiles(options);
    // Otherwise a power cut would bring a part of the cluster back.
    const folders = [options.paths.config, options.paths.state].flatMap((folder) => [folder, dirname(folder)]);
    for (const folder of folders) if (existsSync(folder)) await flushFolder(folder);
  });
  const home = options.customHome ? ` --home=${shellWord(options.paths.home)}` : '';
  process.stdout.write(formatLeftovers(left, `${typedCommandAsRoot()} ${verb}${home}`));
}

export interface DownOptions {
  home: string | undefined;
  /** Whether to keep the certificates and all API objects for the next `up`. */
  keepData: boolean;
  deleteVolumes: boolean;
}

/** Stops the cluster of `wherry up`, and removes its files except the data of volumes. */
export async function down(options: DownOptions): Promise<void> {
  const paths = clusterPaths(options.home);
  requireHostOfUp(paths);
  using _lock = await lockHost(paths);
  const progress = new Progress();
  const step = progress.step.bind(progress);
  await stopDaemons(step, paths);
  const runtime = (await findUpRuntime(paths)) ?? defaultDockerEndpoint;
  await undoHostChanges(step, paths, runtime);
  await step(runtimeTitle(runtime), () => stopRuntime(paths, runtime));
  await step('kubeconfig', async () => removeFromUserKubeconfig(paths));
  if (options.keepData) return await step('logs and sockets (data kept)', async () => removeRunFiles(paths));
  await removeClusterFiles(step, 'down', { ...options, paths, customHome: options.home !== undefined });
}

/** Describes the effects of `down`, and changes nothing. */
export function previewDown({ home, keepData, deleteVolumes }: DownOptions): string {
  const paths = clusterPaths(home);
  requireHostOfUp(paths);
  const found = findFiles({ paths, customHome: home !== undefined, deleteVolumes });
  const own = keepData ? findRunFiles(paths) : found.own;
  return formatDryRun([...tearDownActions, ...downActions(keepData)], [{ ...found, own }], deleteVolumes);
}

/** @throws {CliError} on a host of `init` or `join`, whose keys `down` would delete without a copy */
export function requireHostOfUp(paths: ClusterPaths): void {
  const conflict = multiHostConflict(readJoinedHost(paths));
  if (conflict !== undefined) throw new CliError(conflict);
  if (hasHadStore(paths) && existsSync(join(paths.pki, 'ca.key')) && !isUpHost(paths))
    throw new CliError(
      `${hostRecordPath(paths)} is missing, and the keys are those of a host of "wherry init"; mount the disk of ${paths.state}, or run "${commandFor(paths, 'reset')}"`,
    );
}
