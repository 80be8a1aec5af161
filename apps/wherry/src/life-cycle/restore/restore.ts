import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { failOnProblems, newAddressProblems } from '../../checks/host-checks.ts';
import { balancerEndpoint, rangeConflicts } from '../../config/cluster-configuration.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import type { Host } from '../../config/host.ts';
import { defaultRuntime } from '../../host/choose-runtime.ts';
import { writeHost, singleHost, readJoinedHost } from '../../host/host.ts';
import { hostNetworks } from '../../host/network/host-address.ts';
import {
  chooseAddresses,
  givenAddressProblems,
  splitAddresses,
  waitForAddresses,
} from '../../host/network/node-addresses.ts';
import { clusterPaths, type ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { hasHadStore } from '../../host/store-folders.ts';
import { enableLiveRestore } from '../../runtimes/docker-configuration.ts';
import { chooseUpRuntime } from '../../runtimes/ensure-runtime.ts';
import { type BackupManifest, readStoreSnapshot } from '../../store/backups/archive.ts';
import { isBackupFile } from '../../store/backups/backup-head.ts';
import { type RestorePlan, verifyRestorable } from '../../store/backups/restore-plan.ts';
import { inheritBackupDirectory } from '../backups/backup-directory.ts';
import { restoreMissingVolumes, warnOfOmitted } from '../backups/restore-volumes.ts';
import { firstControlPlane } from '../create/init.ts';
import { checkUpHost } from '../create/up.ts';
import { workerInstructions } from '../maintenance/move-host.ts';
import { requireFreeApiAddress, checkClusterNetwork, checkHost } from '../steps/check-host.ts';
import { hasStoreData } from '../steps/start-control-plane.ts';
import { requireClusterDown, warnOfPossibleSplit } from './living-cluster.ts';
import { lostNodesAdvice, replaceStore, restoreDemoImage, startReplacedStore } from './replace-store.ts';

export interface RestoreOptions {
  file: string;
  home: string | undefined;
  /** The address of this host, or one of each IP family. The default is the address of the interface with the default route. */
  nodeIp: string | undefined;
  /** The socket of the container runtime. The default is the first runtime that answers. */
  runtimeEndpoint: string | undefined;
  ignorePreflightErrors: readonly string[];
  liveRestore: boolean;
  /** Whether to restore the volumes in the file too. */
  volumes: boolean;
  /** Receives a message for each volume that has failed. The cluster is restored without these. */
  onFailedVolumes(problems: string[]): void;
}

/**
 * Makes an empty host the only control plane of the cluster in a backup, under the name of the host that made the
 * backup. Nothing is changed until the file and the host are verified.
 * @returns a message for the user
 */
export async function restore(options: RestoreOptions): Promise<string> {
  const { file } = options;
  const paths = clusterPaths(options.home);
  if (!existsSync(file)) throw new CliError(`there is no file ${file}`);
  if (!(await isBackupFile(file)))
    throw new CliError(
      `${file} is not a file of "wherry backup". A snapshot has no keys, so it needs --in-place on a control plane of its cluster`,
    );
  const { manifest, revision, plan } = await verifyRestorable(file, paths);
  if (!hasUnfinishedRestore(paths, manifest, plan)) failOnProblems(occupiedHostProblems(paths, plan));
  const done = `\nThe cluster is restored as it was at ${manifest.createdAt}.\n`;
  warnOfOmitted(manifest);
  const volumes = options.volumes ? (manifest.volumes ?? []) : [];
  const progress = new Progress();
  const unpackAndStart = async (host: Host, servers?: readonly string[]): Promise<void> => {
    writeHost(paths, host);
    await progress.step('keys', async () => writeFiles(plan));
    const data = { revision, snapshot: () => readStoreSnapshot(file) };
    await replaceStore(paths, host, { command: 'restore', data });
    inheritBackupDirectory(paths, host);
    await startReplacedStore(paths, host, { home: options.home, servers });
    await restoreDemoImage(paths, host);
  };
  if (manifest.setup === 'up') {
    await checkUpHost(plan.settings.cluster, true);
    options.onFailedVolumes(await restoreMissingVolumes(paths, file, volumes));
    const runtime = options.runtimeEndpoint ?? (await chooseUpRuntime());
    await unpackAndStart(singleHost(1, plan.settings, undefined, runtime));
    return done;
  }
  const others = await requireClusterDown(paths, file, plan, readJoinedHost(paths)?.nodeIp);
  const runtimeEndpoint = options.runtimeEndpoint ?? (await defaultRuntime(paths));
  const given = splitAddresses(options.nodeIp);
  failOnProblems(givenAddressProblems(given));
  await waitForAddresses(familiesOf(plan.settings.cluster.networking), given);
  const address = { ...chooseAddresses(plan.settings.cluster.networking, given), followsAddress: given.length === 0 };
  const host = firstControlPlane({ ...plan.settings, ...address, nodeName: manifest.nodeName, runtimeEndpoint });
  failOnProblems(newAddressProblems(host));
  failOnProblems(rangeConflicts(host.cluster, hostNetworks(), 'use another network on this host'));
  for (const warning of await checkHost('init', { ...options, ...host, paths })) progress.warn(warning);
  await checkClusterNetwork(host, options.ignorePreflightErrors, progress);
  await requireFreeApiAddress(paths, host, options.ignorePreflightErrors);
  warnOfPossibleSplit(others);
  if (options.liveRestore) await progress.step('live-restore', () => enableLiveRestore(runtimeEndpoint));
  options.onFailedVolumes(await restoreMissingVolumes(paths, file, volumes));
  await unpackAndStart(host, others.servers);
  const endpoint = balancerEndpoint(host.cluster);
  const workers = endpoint === undefined ? workerInstructions(host) : `Make ${endpoint} lead to ${host.nodeIp}.\n`;
  return `${done}This host is its only control plane, ${host.nodeName}. On other control planes, run "wherry recover --from=${host.nodeIp}".\n${await lostNodesAdvice(paths, host)}${workers}`;
}

/** Whether this host has only the beginning of the cluster in a backup, as an interrupted restore leaves it. */
function hasUnfinishedRestore(
  paths: ClusterPaths,
  { setup, nodeName }: BackupManifest,
  { files }: RestorePlan,
): boolean {
  const host = readJoinedHost(paths);
  const keys = ['ca.crt', 'ca.key'].map((name) => join(paths.pki, name)).filter((path) => existsSync(path));
  if (keys.some((path) => !files.get(path)?.equals(readFileSync(path)))) return false;
  if (setup === 'up') return host === undefined && keys.length > 0 && !hasHadStore(paths);
  return host?.complete === false && host.nodeName === nodeName && host.store?.state === 'new';
}

function occupiedHostProblems(paths: ClusterPaths, { files }: RestorePlan): string[] {
  if (readJoinedHost(paths) !== undefined || hasStoreData(paths) || existsSync(join(paths.pki, 'ca.crt')))
    return [
      'this host already has a cluster, or a part of one; use --in-place to replace its store, or run "wherry reset" first if you no longer need it',
    ];
  return [...files].flatMap(([path, content]) =>
    existsSync(path) && !readFileSync(path).equals(content)
      ? [`${path} differs from the file in the backup; move it away first`]
      : [],
  );
}

function writeFiles({ files, settings }: RestorePlan): void {
  for (const [path, content] of files) {
    if (existsSync(path)) continue;
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    const privateMode = path === settings.hostBackup?.command ? 0o700 : 0o600;
    writeFileAtomicallySync(path, content, { mode: path.endsWith('.crt') ? 0o644 : privateMode });
  }
}
