import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { shellWord, writeFileAtomically } from '@wherry/basics';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { apiPort } from '../../config/cluster-configuration.ts';
import { hostControlPlane, type Host, knownStoreEndpoints } from '../../config/host.ts';
import { chooseServiceManager } from '../../daemons/managers/choose-manager.ts';
import { answeringRuntime, findUpRuntime } from '../../host/choose-runtime.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { isUpHost, readJoinedHost } from '../../host/host.ts';
import { mastersKubeconfig } from '../../host/kubeconfigs/admin-files.ts';
import { type ClusterPaths, defaultDockerEndpoint, commandFor } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { hasHadStore } from '../../host/store-folders.ts';
import { makeBackup } from '../../store/backups/make-backup.ts';
import { verifyRestorable } from '../../store/backups/restore-plan.ts';
import { leaveStore, leavingMember, removeApiserverRecord } from '../../store/leave-store.ts';
import { copyFolder, keptPath, setStoreAside } from '../../store/move-store.ts';
import { readStoppedStore } from '../../store/read-store.ts';
import { hasStoreData, updateClusterInfo } from '../steps/start-control-plane.ts';
import { formatDryRun } from './dry-run.ts';
import { findFiles, type RemovalOptions } from './remove-files.ts';
import { removeClusterFiles, stopDaemons, tearDownActions, undoHostChanges } from './tear-down.ts';

const storeTimeoutMs = 10_000;

export interface ResetOptions extends RemovalOptions {
  /** URL of the socket of the container runtime, used if the host's record does not contain it. */
  runtimeEndpoint: string | undefined;
}

/**
 * Removes this host from its cluster, and undoes the changes of `init` and `join`. Volumes are kept by default. A
 * failed step does not stop the others, so that it also works without a connection to the cluster.
 */
export async function reset(options: ResetOptions): Promise<void> {
  const { paths } = options;
  using _lock = await lockHost(paths);
  const host = readHostRecord(paths);
  const failures: string[] = [];
  const progress = new Progress();
  const step = async (title: string, work: () => Promise<string | void>, remedy?: string): Promise<void> => {
    try {
      await progress.step(title, work);
    } catch (error) {
      if (remedy === undefined) failures.push(`${title}: ${(error as Error).message}`);
      else printWarning(`${title}: ${(error as Error).message}; ${remedy}`);
    }
  };
  let others: string[] = [];
  let mayHaveLastCopy = isStoreMember(paths, host);
  if (host !== undefined && canLeaveStore(host)) {
    // kube-proxy needs this host's apiserver for the hand-over, and the apiserver ends with its member of the store.
    if (host.cluster.announceEndpoint === true)
      await step('address of the API', async () => {
        await chooseServiceManager(paths).stop('kube-proxy');
      });
    const leaving = async (): Promise<string> => {
      const access = { pki: paths.pki, endpoints: knownStoreEndpoints(host), 'command-timeout': storeTimeoutMs };
      const left = await leaveStore(access, leavingMember(host));
      others = left.others;
      mayHaveLastCopy = false;
      return left.done;
    };
    const remedy = `if the cluster has other control planes, run "wherry etcd member remove" on one of them for the member at ${hostControlPlane(host).peerUrl}`;
    await step('store', leaving, remedy);
  }
  await stopDaemons(step, paths);
  if (host !== undefined && others.length > 0)
    await step(
      'cluster-info',
      () => removeFromClusterInfo(paths, host, others),
      'the ConfigMap cluster-info lists this host until another control plane joins or leaves',
    );
  const runtimeEndpoint =
    host?.runtimeEndpoint ??
    options.runtimeEndpoint ??
    (await findUpRuntime(paths)) ??
    (await answeringRuntime()) ??
    defaultDockerEndpoint;
  if (!(await undoHostChanges(step, paths, runtimeEndpoint)) && host !== undefined)
    failures.push(
      `containers: no container runtime answers on ${runtimeEndpoint}; start it and run "wherry reset" again`,
    );
  let kept = '';
  if (failures.length === 0 && mayHaveLastCopy)
    await step('copy of the store and the keys', async () => {
      kept = `\n${await keepLastCopy(paths, printWarning)}`;
    });
  if (failures.length === 0) await removeClusterFiles(step, 'reset', options);
  process.stdout.write(kept);
  if (failures.length > 0)
    throw new CliError(
      `the reset is incomplete; fix these problems and run "wherry reset" again\n${failures.join('\n')}`,
    );
  if (host !== undefined && (host.role === 'worker' || others.length > 0))
    process.stderr.write(
      `\nThe Node object is still in the cluster. To delete it, run: kubectl delete node ${host.nodeName}\n`,
    );
}

/** Describes the effects of `reset`. It changes nothing, and needs no connection to the cluster. */
export function previewReset(options: RemovalOptions): string {
  const actions = [...tearDownActions, ...describeStoreRemoval(options.paths)];
  return formatDryRun(actions, [findFiles(options)], options.deleteVolumes);
}

function describeStoreRemoval(paths: ClusterPaths): string[] {
  const host = readHostRecord(paths);
  const keeping = isStoreMember(paths, host) ? ['keep a copy of the store and the keys'] : [];
  if (host !== undefined && canLeaveStore(host))
    return [
      'remove this host from the store; if it is the last member, all API objects and keys are lost',
      ...keeping.map((action) => `${action}, but only if no majority of the store answers`),
    ];
  return hasStoreData(paths) ? ['delete the store with all API objects', ...keeping] : keeping;
}

/** A host that has lost its record may have been a member. One of `up` has no other hosts to ask. */
function isStoreMember(paths: ClusterPaths, host: Host | undefined): boolean {
  const hasJoined = host?.complete ?? !isUpHost(paths);
  return hasJoined && (hasHadStore(paths) || hasStoreData(paths));
}

function canLeaveStore({ role, store }: Host): boolean {
  return role === 'control-plane' && store !== undefined;
}

function printWarning(text: string): void {
  process.stderr.write(`  warn ${text}\n`);
}

/** Reads the record of this host. If it is damaged, the reset continues without it. */
function readHostRecord(paths: ClusterPaths): Host | undefined {
  try {
    return readJoinedHost(paths);
  } catch (error) {
    printWarning((error as Error).message);
    return undefined;
  }
}

/** Removes this host's apiserver from cluster-info, through the remaining control planes. */
export async function removeFromClusterInfo(
  paths: ClusterPaths,
  host: Host,
  clientUrls: readonly string[],
): Promise<string> {
  await removeApiserverRecord({ pki: paths.pki, endpoints: clientUrls }, leavingMember(host));
  const servers = clientUrls.map((url) => `https://${new URL(url).hostname}:${apiPort}`);
  const { config } = loadKubeconfig({ path: mastersKubeconfig(paths) });
  await using admin = new RestClient({ ...config, servers });
  return (await updateClusterInfo(admin, paths, host, { without: host.nodeIp })).join(', ');
}

/**
 * Saves the store and the keys of a stopped control plane, which may have their last copy. If no backup can be made,
 * for example because the store is damaged, it keeps the files themselves.
 * @returns a message for the user
 */
export async function keepLastCopy(paths: ClusterPaths, warn: (message: string) => void): Promise<string> {
  const folder = keptPath(paths, 'reset');
  const file = `${folder}.backup`;
  const reason = 'No majority of the store has answered, so this host may have had the last copy of the cluster.';
  mkdirSync(dirname(folder), { recursive: true, mode: 0o700 });
  try {
    const source = { store: readStoppedStore(paths), near: file, now: new Date(), warn };
    await writeFileAtomically(file, makeBackup(paths, source));
    await verifyRestorable(file, paths);
    return `${reason}\nA backup is kept at ${file}. To bring the cluster back, run:\n  ${commandFor(paths, `restore ${shellWord(file)}`)}\n`;
  } catch (error) {
    rmSync(file, { force: true });
    warn(`no backup was made: ${(error as Error).message.replace(/ Choose one:[^]*/, '')}`);
  }
  // With --home, these folders are inside the configuration folder.
  if (existsSync(paths.config)) copyFolder(paths.config, join(folder, 'config'), [paths.state, paths.run, paths.log]);
  const store = setStoreAside(paths, { name: 'apiserver' }, folder);
  return `${reason}\nIts ${store === undefined ? 'keys' : 'store and keys'} are kept in ${folder}\n`;
}
