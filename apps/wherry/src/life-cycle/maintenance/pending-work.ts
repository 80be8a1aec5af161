import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isTemporaryFailure } from '@wherry/client';
import { statusOf } from '@wherry/command-line';
import {
  certificatePath,
  findCertificates,
  type FoundCertificate,
  dueCertificates,
} from '../../certs/find-certificates.ts';
import { readProgress } from '../../certs/rotation/host-progress.ts';
import { readPlan } from '../../certs/rotation/plan.ts';
import { findNewAdminGroup } from '../../certs/users/admin-user.ts';
import { findDamagedCredentials } from '../../checks/files/damaged-credentials.ts';
import { needsRepair } from '../../checks/files/repair-files.ts';
import { findLostImages } from '../../checks/lost-images.ts';
import { hasLostKubeletLink, mustMove, hasLostSecondaryAddress } from '../../checks/lost-parts.ts';
import type { Host } from '../../config/host.ts';
import { findLostApiserverLists } from '../../daemons/apiserver-lists.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import type { DaemonState } from '../../daemons/managers/daemon-manager.ts';
import { findCompleteHost } from '../../host/host.ts';
import { openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { isBackupDue } from '../../store/backups/schedule.ts';

/** Time that the owner has to restart a daemon after changing its certificate. */
const restartGraceMs = 86_400_000;
const apiTimeoutMs = 5_000;

/** Whether `wherry maintain` has anything to do. `recordIdleHost` must list all inputs of these checks. */
export async function hasPendingWork(paths: ClusterPaths, now: Date): Promise<boolean> {
  const host = findCompleteHost(paths);
  if (host === undefined) return false;
  if (needsRepair(paths, host) || findLostApiserverLists(paths, host).length > 0) return true;
  if (mustMove(host) || hasLostSecondaryAddress(host) || certificatesToRenew(paths, host, now).length > 0) return true;
  const old = daemonsWithOldCertificates(paths, await chooseDaemonManager(paths, host).list(), now);
  if (old.length > 0 || hasLostKubeletLink(paths)) return true;
  const lostImages = (await findLostImages(paths, host)) ?? [];
  return lostImages.length > 0 || (await isBackupDue(paths, host, now));
}

export type ClusterWork = 'keys' | 'admin' | 'none' | 'unknown';

/** Asks the API whether this host must follow a rotation of keys, or replace its admin.kubeconfig. */
export async function findClusterWork(paths: ClusterPaths): Promise<ClusterWork> {
  const host = findCompleteHost(paths);
  if (host === undefined || findDamagedCredentials(paths, host).length > 0) return 'unknown';
  const signal = AbortSignal.timeout(apiTimeoutMs);
  await using client = openHostClient(paths);
  try {
    const plan = await readPlan(client, readFileSync(join(paths.pki, 'ca.crt'), 'utf8'), signal);
    if (plan && (plan.state === 'running' || readProgress(paths, plan).stage < plan.stage)) return 'keys';
    return (await findNewAdminGroup(paths, client, signal)) === undefined ? 'none' : 'admin';
  } catch (error) {
    // `wherry status` reports an API that does not answer, or refuses this host.
    if (signal.aborted || isTemporaryFailure(error) || statusOf(error) !== undefined) return 'unknown';
    throw error;
  }
}

export function certificatesToRenew(paths: ClusterPaths, host: Host, now: Date): FoundCertificate[] {
  return dueCertificates(findCertificates(paths), host.nodeName, now);
}

/** Whether a daemon is an instance of a program, as `apiserver-2` is of `apiserver`. */
export function runsProgram({ name }: Pick<DaemonState, 'name'>, program: string | undefined): boolean {
  return name.replace(/-\d+$/, '') === program;
}

/** Returns the running daemons that still use a certificate that was replaced a day ago, and would expire with it. */
export function daemonsWithOldCertificates(
  paths: ClusterPaths,
  daemons: readonly DaemonState[],
  now: Date,
): DaemonState[] {
  const replaced = findCertificates(paths).certificates.flatMap(({ known, cert }) => {
    // The kubelet uses the certificates that it renews without a restart.
    if (cert === undefined || known.storage.as === 'kubelet') return [];
    const atMs = statSync(certificatePath(paths, known)).mtimeMs;
    return now.getTime() - atMs > restartGraceMs ? [{ program: known.usedBy, atMs }] : [];
  });
  // The kernel reports the start of a process up to a second too early.
  return daemons.filter((daemon) =>
    replaced.some(
      ({ program, atMs }) => runsProgram(daemon, program) && (daemon.startedAt?.getTime() ?? Infinity) + 2_000 < atMs,
    ),
  );
}
