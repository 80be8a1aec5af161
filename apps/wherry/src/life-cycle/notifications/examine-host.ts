import { type Node, nodes } from '@wherry/api';
import { getCondition } from '@wherry/api/pod-logic';
import { parseCertificate } from '@wherry/api-commands/ingress-probes';
import { readerOf } from '@wherry/api-commands/open-reader';
import { ConcurrencyLimit } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import type { Io } from '@wherry/command-line';
import { type Get, summarizeCluster } from '@wherry/diagnosis';
import { type ClusterStatus, clusterStatus } from '../../checks/cluster/cluster-status.ts';
import { type NotificationSettings, timingOf } from '../../config/notification-settings.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { isHostLocked } from '../../host/files/host-lock.ts';
import { findCompleteHost } from '../../host/host.ts';
import { openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { isHeld } from '../remote-hosts/cluster-api.ts';
import { clusterProblems, hostProblems, type Sightings, statusRemedy } from './find-problems.ts';
import { type Observation, observe, type Problem } from './ledger.ts';
import { SharedLedger } from './shared-ledger.ts';

const requestTimeoutMs = 20_000;
/** Nobody waits for a check, and each further connection costs a TLS handshake on both sides. */
const parallelRequests = 2;

export interface CheckContext {
  readonly paths: ClusterPaths;
  readonly settings: NotificationSettings;
  readonly node: string;
  readonly io: Pick<Io, 'now' | 'signal'>;
  readonly nowMs: number;
}

export interface Examination {
  readonly own: Observation;
  /** Set if this host is the reporter. The ledger has the result of this check, and is stored. */
  readonly cluster?: { readonly shared: SharedLedger; readonly problems: readonly Problem[] } | undefined;
}

/**
 * Runs the checks of `wherry status`, and on the reporter also those of `wherry why`. It never rejects: a check that
 * cannot run is a problem of this host, because silence would mean that all is well.
 * @param parts gets the client, which the shared ledger needs later
 */
export async function examineHost(context: CheckContext, parts: AsyncDisposableStack): Promise<Examination> {
  const { paths, node } = context;
  let isPlanned = isHostLocked(paths);
  let own: Sightings = { problems: [], isHidden: () => true };
  try {
    const status = await clusterStatus(paths, chooseDaemonManager(paths), { withVersions: false });
    const isServed = status.nodes.items !== undefined && status.apiservers.items?.some(({ ready }) => ready);
    if (!isServed) return { own: { ...hostProblems(status, node, false), isPlanned } };
    const client = parts.use(openHostClient(paths));
    const { items } = await client.resource(nodes).list({ signal: AbortSignal.timeout(requestTimeoutMs) });
    isPlanned ||= items.some(isHeld);
    own = hostProblems(status, node, hasDiskPressure(items.find(({ metadata }) => metadata.name === node)));
    const isWorker = findCompleteHost(paths)?.role === 'worker';
    const cluster = isWorker ? undefined : await examineCluster(context, client, status, isPlanned);
    return { own: { ...own, isPlanned }, cluster };
  } catch (error) {
    const cause = `${node} cannot examine the cluster or store the result, so other problems may get no message: ${(error as Error).message}`;
    const problem = { subjects: [`the checks on ${node}`], cause, remedy: statusRemedy(node) };
    return { own: { problems: [...own.problems, problem], isHidden: own.isHidden, isPlanned } };
  }
}

async function examineCluster(
  { settings, node, io, nowMs }: CheckContext,
  client: RestClient,
  status: ClusterStatus,
  isPlanned: boolean,
): Promise<Examination['cluster']> {
  const shared = await SharedLedger.read(client);
  const timing = timingOf(settings);
  const readyNodes = (status.nodes.items ?? []).filter(({ ready }) => ready).map(({ name }) => name);
  if (!shared.isTurnOf(node, readyNodes, timing, nowMs)) return undefined;
  const reader = await readerOf(client, requestTimeoutMs, io);
  const { excludedNamespaces = [] } = settings;
  const limit = new ConcurrencyLimit(parallelRequests);
  const get: Get = (path, accept) => limit.run(() => reader.get(path, accept));
  const summaries = await summarizeCluster(get, { nowMs: reader.nowMs, parseCertificate, excludedNamespaces });
  const sightings = clusterProblems(status, summaries, node);
  shared.ledger = observe(shared.ledger, { ...sightings, isPlanned }, timing, nowMs);
  return (await shared.save(node)) ? { shared, problems: sightings.problems } : undefined;
}

function hasDiskPressure(node: Node | undefined): boolean {
  return getCondition(node?.status?.conditions, 'DiskPressure')?.status === 'True';
}
