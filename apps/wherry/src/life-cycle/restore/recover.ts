import { shellWord, retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { readStoppedMember } from '@wherry/store/backup';
import { containsStore } from '@wherry/store/first-start';
import { checkHostFlags } from '../../checks/check-flags.ts';
import type { ControlPlane } from '../../config/control-plane.ts';
import { controlPlanesOf, type Host, isSingleHost } from '../../config/host.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { apiserverDataFolder } from '../../host/host.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { checkMembers, type MemberHealth } from '../../store/check-store.ts';
import type { EtcdMember } from '../../store/etcd-client.ts';
import { readKnownMembers } from '../../store/local-members.ts';
import { hasMajority, namesOf, recoveryRefusal } from '../../store/majority.ts';
import { missingStoreProblem } from '../../store/missing-store.ts';
import { joinEndpoint } from '../steps/start-control-plane.ts';
import { replaceStore, startReplacedStore, type StoreData } from './replace-store.ts';

/** A process that exits frees its memory before it releases its lock of the store. */
const untilUnlocked = {
  timeoutMs: 30_000,
  isTemporary: (error: unknown) => (error as { code?: string }).code === 'unavailable',
};

export interface RecoverOptions {
  home: string | undefined;
  /** Rejects unless the owner agrees. */
  confirm(question: string): Promise<void>;
}

/** Makes the survivor of a lost majority a cluster again, with its newest data. Returns a message for the user. */
export async function recover(paths: ClusterPaths, found: Host, options: RecoverOptions): Promise<string> {
  const survivors = controlPlanesOf(found).filter((plane) => containsStore(apiserverDataFolder(paths, plane)));
  if (survivors[0] === undefined) throw new CliError(missingStoreProblem(paths) ?? 'this host has no store');
  const former = await readKnownMembers(paths, survivors[0]);
  // The control planes of `up` are counted by their folders, and the last of these may be gone.
  const count = Math.max(controlPlanesOf(found).length, former.length);
  const host = isSingleHost(found) ? { ...found, localControlPlanes: count } : found;
  const lost = await findLostMembers(paths, host, survivors, former);
  await checkHostFlags(paths, host);
  await options.confirm(
    `This gives up the control planes ${namesOf(lost)}, and any changes that only they have. Are they gone for good?`,
  );
  {
    using _lock = await lockHost(paths);
    // The others may have returned while the question was open.
    await findLostMembers(paths, host, survivors, former);
    await replaceByNewestData(paths, host, survivors, former);
  }
  await startReplacedStore(paths, host, { home: options.home, former });
  if (isSingleHost(host)) return '\nThe cluster is recovered.\n';
  const names = lost.flatMap(({ name }) => (name === '' ? [] : [shellWord(name)]));
  return `
The cluster is recovered. This host is its only control plane, ${host.nodeName}.
  to replace the pods of the lost hosts:       kubectl delete node --ignore-not-found -- ${names.join(' ')}
  on a lost control plane that returns:        wherry recover --from=${host.nodeIp}
  on a worker that is not Ready in a minute:   wherry join ${shellWord(joinEndpoint(host.cluster, host.nodeIp))}
`;
}

/** @throws {CliError} if the cluster needs no recovery, or another host is the better survivor */
async function findLostMembers(
  paths: ClusterPaths,
  host: Host,
  survivors: readonly ControlPlane[],
  known: readonly EtcdMember[],
): Promise<MemberHealth[]> {
  const members = await checkMembers(paths.pki, known);
  const endpoints = survivors.map(({ clientUrl }) => clientUrl);
  const lost = members.filter(({ endpoint }) => !endpoints.includes(endpoint));
  const refusal = isSingleHost(host) ? upRefusal(paths, members, lost) : recoveryRefusal(paths, members, endpoints[0]!);
  if (refusal !== undefined) throw new CliError(refusal);
  return lost;
}

/** All members of `up` are on this host, so only one without data is lost. */
function upRefusal(paths: ClusterPaths, members: MemberHealth[], lost: MemberHealth[]): string | undefined {
  if (lost.length === 0)
    return `all members have their data, so the cluster needs no recovery. If it is stopped, start it:\n  ${commandFor(paths, 'up')}`;
  if (hasMajority(members))
    return `a majority answers. To give the data to ${namesOf(lost)}, stop the cluster first:\n  ${commandFor(paths, 'down --keep-data')}`;
  return undefined;
}

async function replaceByNewestData(
  paths: ClusterPaths,
  host: Host,
  survivors: readonly ControlPlane[],
  former: readonly EtcdMember[],
): Promise<void> {
  const daemons = chooseDaemonManager(paths, host);
  const stopped: string[] = [];
  try {
    let data: StoreData | undefined;
    for (const plane of survivors)
      await new Progress().step(`data of ${plane.member}`, async () => {
        if (await daemons.stop(plane.name)) stopped.push(plane.name);
        const found = await retry(() => readStoppedMember(apiserverDataFolder(paths, plane)), untilUnlocked);
        if (data === undefined || found.revision > data.revision) data = found;
        return `verified, revision ${found.revision}`;
      });
    await replaceStore(paths, host, { command: 'recover', data: data!, former });
  } catch (error) {
    for (const name of stopped) await daemons.ensure(hostDaemon(paths, host, name));
    throw error;
  }
}
