import { shellWord } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { snapshotStatus } from '@wherry/store/backup';
import { parseEndpoint } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { knownApiservers } from '../../host/kubeconfigs/known-apiservers.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { readStoreSnapshot } from '../../store/backups/archive.ts';
import type { RestorePlan } from '../../store/backups/restore-plan.ts';
import type { EtcdMember } from '../../store/etcd-client.ts';
import {
  addressOf,
  serversInBackup,
  serversOfHost,
  serversOfMembers,
  serversOfNames,
} from '../../store/split/known-servers.ts';
import { addressesOf, stopControlPlane } from '../../store/split/split-problem.ts';
import { accessOfBackup, accessOfHost } from '../../store/split/survey-access.ts';
import { loopbackNames, type RunningPlane, type Survey, surveyStores } from '../../store/split/survey.ts';

/** A slow answer must not pass for a lost host. */
const timeoutMs = 10_000;

export interface OtherControlPlanes extends Survey {
  /** The addresses of known control planes that are lost, or only cut off from this host. */
  silent: string[];
}

/**
 * Looks for other control planes at every address that this host or the old data has, before a new store is created.
 * @param file the backup or snapshot to restore
 */
export async function findOtherControlPlanes(
  paths: ClusterPaths,
  host: Host,
  members: readonly EtcdMember[],
  file?: string,
): Promise<OtherControlPlanes> {
  const planes = [...serversOfMembers(members), ...knownApiservers(paths)];
  const inBackup = file === undefined ? [] : await serversInBackup(file);
  const known = [...planes, ...serversOfHost(paths, host), ...serversOfNames(host.cluster), ...inBackup];
  const survey = await surveyStores(accessOfHost(paths, host), known, timeoutMs);
  const own = [host.nodeIp, host.movedFrom, ...loopbackNames];
  const endpoint = parseEndpoint(host.cluster.controlPlaneEndpoint ?? '')?.host;
  return {
    ...survey,
    running: survey.running.filter(({ address }) => !own.includes(address)),
    silent: findSilent(planes, survey).filter((address) => !own.includes(address) && address !== endpoint),
  };
}

/**
 * Looks for the cluster of a backup from an empty host.
 * @param ownAddress the address of the apiserver that an interrupted restore may have started on this host
 * @throws {CliError} if it works
 */
export async function requireClusterDown(
  paths: ClusterPaths,
  file: string,
  plan: RestorePlan,
  ownAddress?: string,
): Promise<OtherControlPlanes> {
  const planes = serversOfMembers((await snapshotStatus(readStoreSnapshot(file))).members);
  const known = [...planes, ...serversOfNames(plan.settings.cluster), ...(await serversInBackup(file))];
  const survey = await surveyStores(await accessOfBackup(paths, plan.files), known, timeoutMs);
  const running = survey.running.filter(({ address }) => address !== ownAddress);
  if (running.some(({ hasLeader }) => hasLeader))
    throw new CliError(
      `${stillRunning(running)} To keep the running cluster, add this host to it with "wherry join" instead`,
    );
  return { ...survey, running, silent: findSilent(planes, survey) };
}

/** @throws {CliError} if a control plane runs, because there would be two clusters after a restore on this one */
export function requireOthersStopped(paths: ClusterPaths, running: readonly RunningPlane[]): void {
  if (running.length === 0) return;
  const working = running.find(({ hasLeader }) => hasLeader);
  const repair =
    working === undefined
      ? 'To keep their newer data, run "wherry status" there'
      : `To repair only this host, run "${commandFor(paths, `recover --from=${shellWord(working.address)}`)}"`;
  throw new CliError(`${stillRunning(running)} ${repair}`);
}

/** A restore cannot tell a lost host from a broken network. */
export function warnOfPossibleSplit({ silent, running }: OtherControlPlanes): void {
  const addresses = [...silent, ...running.map(({ address }) => address)];
  if (addresses.length === 0) return;
  new Progress().warn(
    `these control planes are not known to be stopped: ${addresses.join(', ')}. If they still work, the cluster will be split, and "wherry status" will show the ways out`,
  );
}

function stillRunning(running: readonly RunningPlane[]): string {
  return `other control planes still run: ${addressesOf(running)}. To take the whole cluster back to the backup, first run "${stopControlPlane}" on them.`;
}

function findSilent(servers: readonly string[], { running, stopped }: Survey): string[] {
  const answering = new Set([...stopped, ...running.map(({ address }) => address)]);
  return [...new Set(servers.filter((url) => URL.canParse(url)).map(addressOf)).difference(answering)];
}
