import { statSync } from 'node:fs';
import {
  certificatePath,
  findCertificates,
  type FoundCertificate,
  dueCertificates,
} from '../../certs/find-certificates.ts';
import { needsRepair } from '../../checks/files/repair-files.ts';
import { hasLostParts, mustMove, hasLostSecondaryAddress } from '../../checks/lost-parts.ts';
import type { Host } from '../../config/host.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import type { DaemonState } from '../../daemons/managers/daemon-manager.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { findCompleteHost } from '../../host/single-host.ts';
import { isBackupDue } from '../../store/backups/schedule.ts';

/** Time that the owner has to restart a daemon after changing its certificate. */
const restartGraceMs = 86_400_000;

/** Whether `wherry maintain` has anything to do. */
export async function hasPendingWork(paths: ClusterPaths, now: Date): Promise<boolean> {
  const host = findCompleteHost(paths);
  if (host === undefined) return false;
  if (needsRepair(paths, host)) return true;
  if (mustMove(host) || hasLostSecondaryAddress(host) || certificatesToRenew(paths, host, now).length > 0) return true;
  const old = daemonsWithOldCertificates(paths, await chooseDaemonManager(paths, host).list(), now);
  return old.length > 0 || (await hasLostParts(paths, host)) || (await isBackupDue(paths, host, now));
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
