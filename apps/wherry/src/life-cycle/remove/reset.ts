import { existsSync } from 'node:fs';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { apiPort } from '../../config/cluster-configuration.ts';
import { hostControlPlane, type Host, knownStoreEndpoints } from '../../config/host.ts';
import { answeringRuntime, findUpRuntime } from '../../host/choose-runtime.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { hasHadStore, readHost, hostRecordPath } from '../../host/host.ts';
import { type ClusterPaths, defaultDockerEndpoint } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { upSettingsPath } from '../../host/single-host.ts';
import { leaveStore, leavingMember, removeApiserverRecord } from '../../store/leave-store.ts';
import { hasStoreData } from '../steps/start-control-plane.ts';
import { updateClusterInfo } from '../steps/update-cluster-info.ts';
import { keepLastCopy } from './keep-last-copy.ts';
import type { RemovalOptions } from './remove-files.ts';
import { removeClusterFiles, stopDaemons, undoHostChanges } from './tear-down.ts';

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
  // Without a record, the host may be one of `up`, which has no other hosts to ask.
  const isMember = host?.complete ?? (existsSync(hostRecordPath(paths)) || !existsSync(upSettingsPath(paths)));
  let mayHaveLastCopy = isMember && (hasHadStore(paths) || hasStoreData(paths));
  if (host?.role === 'control-plane' && host.store !== undefined) {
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

function printWarning(text: string): void {
  process.stderr.write(`  warn ${text}\n`);
}

/** Reads the record of this host. If it is damaged, the reset continues without it. */
function readHostRecord(paths: ClusterPaths): Host | undefined {
  try {
    return readHost(paths);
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
  const { config } = loadKubeconfig({ path: paths.adminKubeconfig });
  await using admin = new RestClient({ ...config, servers });
  return (await updateClusterInfo(admin, paths, host, { without: host.nodeIp })).join(', ');
}
