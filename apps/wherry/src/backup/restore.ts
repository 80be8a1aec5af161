import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { restoreStore, snapshotStatus } from '@wherry/store/backup';
import { generateBootstrapToken } from '../bootstrap/token.ts';
import { apiserverDataFolder, type ControlPlane, controlPlaneAt } from '../daemons/control-plane.ts';
import { hostNetworks } from '../host/host-address.ts';
import { hostControlPlane, readHost, writeHost } from '../host/host.ts';
import { chooseAddresses, givenAddressProblems, splitAddresses, waitForAddresses } from '../host/node-addresses.ts';
import { familiesOf } from '../init/cluster-ranges.ts';
import { defaultRuntime, writeUpRuntime } from '../runtimes/choose-runtime.ts';
import { chooseUpRuntime } from '../runtimes/ensure-runtime.ts';
import { enableLiveRestore } from '../runtimes/live-restore.ts';
import { clusterPaths, type ClusterPaths } from '../host/paths.ts';
import { Progress } from '../host/progress.ts';
import { rangeConflicts } from '../init/cluster-configuration.ts';
import { failOnProblems, newAddressProblems } from '../init/host-checks.ts';
import { firstControlPlane, startFirstControlPlane } from '../init/init.ts';
import { checkClusterNetwork, checkHost } from '../life-cycle/check-host.ts';
import { hasStoreData } from '../life-cycle/start-control-plane.ts';
import { workerInstructions } from '../maintenance/move-host.ts';
import { checkUpHost, up } from '../up/up.ts';
import { type BackupManifest, isBackupFile, readBackupFiles, readStoreSnapshot, verifyBackup } from './archive.ts';
import { planRestore, type RestorePlan } from './restore-plan.ts';

/** More revisions than a cluster writes after a backup. */
const skippedRevisions = 1_000_000_000;
/** Further revisions for each second since the backup, which puts a second restore of a file ahead of the first. */
const skippedPerSecond = 100;
const tokenTtlMs = 3_600_000;

export interface RestoreOptions {
  file: string;
  home: string | undefined;
  /** The address of this host, or one of each IP family. The default is the address of the interface with the default route. */
  nodeIp: string | undefined;
  /** The socket of the container runtime. The default is Docker if Docker answers, otherwise containerd. */
  runtimeEndpoint: string | undefined;
  ignorePreflightErrors: readonly string[];
  liveRestore: boolean;
}

/**
 * Makes an empty host the only control plane of the cluster in a backup, under the name of the host that made the
 * backup. Nothing is changed until the file and the host are verified.
 * @returns a message for the user
 */
export async function restore(options: RestoreOptions): Promise<string> {
  const { file } = options;
  const paths = clusterPaths(options.home);
  const manifest = await verifyWholeBackup(file);
  const plan = planRestore(manifest, await readBackupFiles(file), paths);
  failOnProblems(occupiedHostProblems(paths, plan));
  const done = `\nThe cluster is restored as it was at ${manifest.createdAt}.\n`;
  const progress = new Progress();
  const ageSeconds = Math.max(0, Math.round((Date.now() - Date.parse(manifest.createdAt)) / 1000));
  const unpack = (plane: ControlPlane): Promise<void> =>
    progress.step('keys and store', async () => {
      writeFiles(plan);
      // The folder of the store is private, but the one around it is not.
      mkdirSync(paths.state, { recursive: true });
      await restoreStore(() => readStoreSnapshot(file), {
        path: apiserverDataFolder(paths, plane),
        initialCluster: { [plane.member]: [plane.peerUrl] },
        skipRevisions: skippedRevisions + ageSeconds * skippedPerSecond,
      });
    });
  if (manifest.setup === 'up') {
    await checkUpHost(plan.settings.cluster, true);
    writeUpRuntime(paths, options.runtimeEndpoint ?? (await chooseUpRuntime()));
    await unpack(controlPlaneAt(0, hostname().toLowerCase()));
    await up({ home: options.home, demo: false, controlPlanes: undefined });
    return done;
  }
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
  if (options.liveRestore) await progress.step('live-restore', () => enableLiveRestore(runtimeEndpoint));
  writeHost(paths, host);
  await unpack(hostControlPlane(host));
  const description = "The bootstrap token of the kubelet that 'wherry restore' started.";
  await startFirstControlPlane(paths, host, { token: generateBootstrapToken(), ttlMs: tokenTtlMs, description });
  const { controlPlaneEndpoint: endpoint } = host.cluster;
  const workers = endpoint === undefined ? workerInstructions(host) : `Make ${endpoint} lead to ${host.nodeIp}.\n`;
  return `${done}This host is its only control plane, ${host.nodeName}. Other control planes must be reset, and join again.\n${workers}`;
}

async function verifyWholeBackup(file: string): Promise<BackupManifest> {
  if (!existsSync(file)) throw new CliError(`there is no file ${file}`);
  if (!(await isBackupFile(file)))
    throw new CliError(
      `${file} is not a file of "wherry backup". Scheduled backups and snapshots have no keys; use "wherry etcd snapshot restore" for them`,
    );
  const manifest = await verifyBackup(file);
  await snapshotStatus(readStoreSnapshot(file));
  return manifest;
}

function occupiedHostProblems(paths: ClusterPaths, { files }: RestorePlan): string[] {
  if (readHost(paths) !== undefined || hasStoreData(paths) || existsSync(join(paths.pki, 'ca.crt')))
    return ['this host already has a cluster, or a part of one; if you no longer need it, run "wherry reset" first'];
  return [...files].flatMap(([path, content]) =>
    existsSync(path) && !readFileSync(path).equals(content)
      ? [`${path} differs from the file in the backup; move it away first`]
      : [],
  );
}

function writeFiles({ files }: RestorePlan): void {
  for (const [path, content] of files) {
    if (existsSync(path)) continue;
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    writeFileAtomicallySync(path, content, { mode: path.endsWith('.crt') ? 0o644 : 0o600 });
  }
}
