import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type ClientConfig, RestClient } from '@wherry/client';
import { etcdClientUrls } from '../../config/control-plane.ts';
import { knownStoreEndpoints } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import type { DaemonManager } from '../../daemons/managers/daemon-manager.ts';
import { aboutCluster, type Finding, onlyRootMessage } from '../../host/finding.ts';
import { findCompleteHost, readJoinedHost } from '../../host/host.ts';
import { clusterClientConfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import { hasAddress } from '../../host/network/host-address.ts';
import { listAddresses } from '../../host/network/node-addresses.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { checkStore, type MemberHealth } from '../../store/check-store.ts';
import { surveyAndNotify } from '../../store/split/split-notice.ts';
import type { Survey } from '../../store/split/survey.ts';
import { checkFirewall } from '../host/check-firewall.ts';
import { checkLateLink } from '../host/network-support.ts';
import { type ApiserverHealth, checkApiservers } from './check-apiservers.ts';
import { type BackupHealth, checkBackups } from './check-backups.ts';
import { checkDaemons, type DaemonHealth } from './check-daemons.ts';
import { checkLeaders, checkNodes, type LeaderHealth, type NodeHealth } from './check-leaders-and-nodes.ts';
import { checkMembership, orUnchecked } from './check-membership.ts';
import { checkNotifications } from './check-notifications.ts';
import { checkVolumeBackups } from './check-volume-backups.ts';
import { explainOutage } from './explain-outage.ts';

/** Results for one part of the cluster, or the reason why there are none. */
export type StatusSection<T> = { items: T[]; problem?: undefined } | { items: undefined; problem: string };

export interface ClusterStatus {
  at: Date;
  services: StatusSection<DaemonHealth>;
  apiservers: StatusSection<ApiserverHealth>;
  store: StatusSection<MemberHealth>;
  leaders: StatusSection<LeaderHealth>;
  nodes: StatusSection<NodeHealth>;
  /** Scheduled backups of this host. */
  backups: StatusSection<BackupHealth>;
  /** Certificates, address and network of this host. */
  checks: StatusSection<Finding>;
  /** Why the cluster or the store of this host does not work, and the ways out. */
  outage?: string | undefined;
}

/** Checks all parts of the cluster in parallel. Time limits ensure that a failed part does not hide the others. */
export async function clusterStatus(
  paths: ClusterPaths,
  services: Pick<DaemonManager, 'list' | 'findUnit'>,
  { withVersions = true } = {},
): Promise<ClusterStatus> {
  const at = new Date();
  const access = clusterClientConfig(paths);
  if (access === undefined) {
    const noCluster: StatusSection<never> = { items: undefined, problem: 'this host does not belong to a cluster' };
    return {
      at,
      services: await toSection(checkDaemons(paths, services)),
      apiservers: noCluster,
      store: noCluster,
      leaders: noCluster,
      nodes: noCluster,
      backups: { items: [] },
      checks: { items: [] },
    };
  }
  await using client = new RestClient(access);
  const [local, apiservers, firstTry, leaders, nodes, backups, checks, { survey, failure }] = await Promise.all([
    toSection(checkDaemons(paths, services, withVersions)),
    toSection(checkApiservers(access)),
    toSection(checkHostStore(paths)),
    toSection(checkLeaders(client, at)),
    toSection(checkNodes(client, at)),
    toSection(checkBackups(paths, services, at)),
    toSection(checkThisHost(paths, at)),
    surveyCluster(paths),
  ]);
  // On a busy host, the other checks can delay the connection to a member that runs.
  const hasMember = local.items?.some(({ name, state }) => name === 'apiserver' && state === 'running') === true;
  const store = firstTry.items === undefined && hasMember ? await toSection(checkHostStore(paths)) : firstTry;
  const isServed = apiservers.items?.some(({ ready }) => ready) === true;
  const outage = explainOutage(paths, { isServed, members: store.items, nodes: nodes.items ?? [], survey });
  if (failure !== undefined) checks.items?.push(failure);
  if (nodes.items !== undefined) checks.items?.push(...(await checkVolumeBackups(client, at)).map(aboutCluster));
  return { at, services: local, apiservers, store, leaders, nodes, backups, checks, outage };
}

/** Checks the parts that the API knows, for a user who cannot read the files of this host. */
export async function statusFromApi(access: ClientConfig): Promise<ClusterStatus> {
  const at = new Date();
  await using client = new RestClient(access);
  const [apiservers, leaders, nodes] = await Promise.all([
    toSection(checkApiservers(access)),
    toSection(checkLeaders(client, at)),
    toSection(checkNodes(client, at)),
  ]);
  const unchecked: StatusSection<never> = { items: undefined, problem: onlyRootMessage };
  const volumes = nodes.items === undefined ? [] : await checkVolumeBackups(client, at);
  const checks = volumes.length === 0 ? unchecked : { items: volumes.map(aboutCluster) };
  return { at, services: unchecked, apiservers, store: unchecked, leaders, nodes, backups: unchecked, checks };
}

async function surveyCluster(paths: ClusterPaths): Promise<{ survey?: Survey; failure?: Finding }> {
  try {
    const host = readJoinedHost(paths);
    return host === undefined ? {} : { survey: await surveyAndNotify(paths, host) };
  } catch (error) {
    const problem = `not checked: ${(error as Error).message}`;
    return { failure: { check: 'split', ok: false, fatal: false, problem, remedy: 'repair the cause' } };
  }
}

async function checkThisHost(paths: ClusterPaths, now: Date): Promise<Finding[]> {
  const host = findCompleteHost(paths);
  if (host === undefined) return [];
  const findings = [
    ...(await checkMembership(paths, host, now)),
    ...(await orUnchecked('notifications', async () => checkNotifications(paths, now))),
  ];
  if (!setupOf(host).hasOtherHosts) return findings;
  const gone = listAddresses(host)
    .filter((address) => !hasAddress(address))
    .map(async (address) => {
      const problem = `${address} is no longer an address of this host`;
      return (
        (await checkLateLink(address)) ?? {
          check: 'address',
          ok: false,
          fatal: true,
          problem,
          remedy: 'run "wherry move"',
        }
      );
    });
  return [...(await Promise.all(gone)), ...findings, ...(await checkFirewall(host))];
}

async function checkHostStore(paths: ClusterPaths): Promise<MemberHealth[]> {
  if (!existsSync(join(paths.pki, 'etcd/healthcheck-client.key')))
    throw new Error('the store can only be queried on a control plane, which has the certificates for it');
  const host = readJoinedHost(paths);
  return await checkStore(paths.pki, host === undefined ? etcdClientUrls : knownStoreEndpoints(host));
}

async function toSection<T>(items: Promise<T[]>): Promise<StatusSection<T>> {
  try {
    return { items: await items };
  } catch (error) {
    return { items: undefined, problem: (error as Error).message };
  }
}

/** Returns one line for each problem in the status. */
export function statusProblems(status: ClusterStatus): string[] {
  const { services, apiservers, store, leaders, nodes, backups, checks, outage } = status;
  return [
    ...(services.items ?? []).flatMap(({ name, healthy, problem }) =>
      healthy ? [] : [`${name} on this host: ${problem}`],
    ),
    ...(apiservers.items ?? []).flatMap(({ server, ready, problem }) => (ready ? [] : [`${server}: ${problem}`])),
    ...(store.items ?? []).flatMap(({ name, id, problem }) =>
      problem === undefined ? [] : [`member ${name || id}: ${problem}`],
    ),
    ...(store.items !== undefined && store.items.every(({ leader }) => leader !== true)
      ? ['the store has no leader']
      : []),
    ...(leaders.items ?? []).flatMap(({ name, expired }) => (expired ? [`no ${name} is the leader`] : [])),
    ...(nodes.items ?? []).flatMap(({ name, ready, problem }) => (ready ? [] : [`node ${name}: ${problem}`])),
    ...(backups.items ?? []).flatMap(({ problem }) => (problem === undefined ? [] : [`backups: ${problem}`])),
    ...(checks.items ?? []).flatMap(({ check, ok, fatal, problem }) => (ok || !fatal ? [] : [`${check}: ${problem}`])),
    ...(outage === undefined ? [] : [outage]),
  ];
}
