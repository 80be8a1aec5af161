import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import process from 'node:process';
import { configMaps } from '@wherry/api';
import { loadHostKubeconfig } from '@wherry/client/host-kubeconfig';
import { CliError, type Invocation, isStatusReason, Session } from '@wherry/command-line';
import { clusterInfoName, clusterInfoNamespace } from '../../certs/bootstrap/cluster-info.ts';
import { unlessFailing } from '../../host/expected-errors.ts';
import { findNamedClusters, hasCluster, isWorker, mayRead, mayReadHostFiles } from '../../host/find-clusters.ts';
import { isUpHost } from '../../host/host.ts';
import { mastersKubeconfig } from '../../host/kubeconfigs/admin-files.ts';
import { findApiProblem } from '../../host/kubeconfigs/api-problem.ts';
import { NoKubeconfigError } from '../../host/kubeconfigs/default-kubeconfig.ts';
import { findContextOfHost } from '../../host/kubeconfigs/host-context.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import type { Need, NeedsDeclaration } from './needs.ts';
import * as refusals from './refusals.ts';

/**
 * Checks the needs of a command, and changes nothing. A missing cluster is reported before missing permissions, because
 * sudo would not help then.
 * @returns a session that replaces that of the invocation, which the caller must dispose
 * @throws {CliError} that says what was found instead, and what to type
 */
export async function checkNeeds(
  invocation: Invocation,
  needs: readonly Need[],
  onNamedCluster: NeedsDeclaration['onNamedCluster'],
): Promise<Session | undefined> {
  const has = (...some: Need[]): boolean => some.some((need) => needs.includes(need));
  const paths = hostPaths(invocation);
  const usesHostApi = has('admin-api', 'joinable-api') && isAboutThisHost(invocation);
  if (has('root') && process.platform !== 'linux') throw refusals.notLinux(invocation, process.platform);
  if ((usesHostApi || has('host', 'control-plane', 'host-of-init')) && !hasCluster(paths))
    throw refusals.noHostCluster(invocation, paths, onNamedCluster);
  if ((usesHostApi || has('control-plane')) && isWorker(paths)) throw refusals.onlyWorker();
  if (has('host-of-init') && isUpHost(paths)) throw refusals.hostOfUp(paths);
  if (has('named-cluster') && findNamedClusters()?.length === 0) throw refusals.noNamedCluster(paths);
  if (has('root') && process.getuid?.() !== 0) throw refusals.notRoot(invocation);
  if (has('host-files') && !mayReadHostFiles(paths)) throw refusals.unreadableHostFiles(invocation, paths);
  if (has('host-files-or-context') && !mayReadHostFiles(paths)) return userSession(invocation, paths);
  if (!has('api', 'admin-api', 'joinable-api')) return undefined;

  const replacement = usesHostApi ? adminSession(invocation, paths) : undefined;
  await using onFailure = new AsyncDisposableStack();
  onFailure.use(replacement);
  await checkApi(invocation, paths, replacement ?? invocation.session);
  if (has('joinable-api')) await checkJoinable(replacement ?? invocation.session);
  onFailure.move();
  return replacement;
}

/** Whether a command with `admin-api` works on the cluster of this host, and not on the one of a kubeconfig. */
export function isAboutThisHost(invocation: Invocation): boolean {
  if (invocation.flags['home']) return true;
  const { kubeconfig, context, cluster, user, server } = invocation.session.flags;
  if ([kubeconfig, context, cluster, user, server, invocation.io.env['KUBECONFIG']].some(Boolean)) return false;
  const paths = clusterPaths();
  return existsSync(paths.adminKubeconfig) || (existsSync(paths.config) && !mayRead(paths.config));
}

function hostPaths({ flags: { home }, io }: Invocation): ClusterPaths {
  return clusterPaths(typeof home === 'string' && home !== '' ? resolve(io.cwd, home) : undefined);
}

function adminSession(invocation: Invocation, paths: ClusterPaths): Session {
  const kubeconfig = unlessFailing(['EACCES'], () => mastersKubeconfig(paths));
  if (kubeconfig === undefined || !mayRead(kubeconfig)) return userSession(invocation, paths);
  // For a damaged file, this error has the remedy.
  loadHostKubeconfig({ path: kubeconfig });
  const { namespace = '', v = 0 } = invocation.session.flags;
  return new Session({ kubeconfig, namespace, v }, invocation.io);
}

function userSession(invocation: Invocation, paths: ClusterPaths): Session {
  const { session, io } = invocation;
  const context = findContextOfHost(paths, { path: session.flags.kubeconfig, env: { ...io.env } });
  if (context === undefined) throw refusals.noContextOfHost(invocation);
  // Flags such as --server must not lead to another cluster.
  const { kubeconfig = '', namespace = '', v = 0 } = session.flags;
  return new Session({ kubeconfig, context, namespace, v }, io);
}

async function checkApi(invocation: Invocation, paths: ClusterPaths, session: Session): Promise<void> {
  const client = await session.client().catch((error: unknown) => {
    throw error instanceof NoKubeconfigError ? refusals.noKubeconfig(invocation, paths) : error;
  });
  const problem = await findApiProblem(client, session.timeoutMs);
  if (problem !== undefined) throw refusals.brokenApi(problem, paths, await session.settings());
}

async function checkJoinable(session: Session): Promise<void> {
  const client = await session.client();
  try {
    await client.resource(configMaps).get(clusterInfoName, { namespace: clusterInfoNamespace });
  } catch (error) {
    if (!isStatusReason(error, 'NotFound')) throw error;
    throw new CliError(
      'hosts can join only a cluster of "wherry init", and this one has no ConfigMap cluster-info. A cluster of "up" or "play" stays on one machine',
    );
  }
}
