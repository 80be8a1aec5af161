import { CliError, throwCollected } from '@wherry/command-line';
import { buildAppImages } from '../../add-ons/images/app-images.ts';
import { buildDemoImage } from '../../add-ons/images/demo.ts';
import { demoImage } from '../../add-ons/images/image-record.ts';
import { chooseNodejsSource } from '../../add-ons/images/node-image.ts';
import { renewCertificate } from '../../certs/renew-certificates.ts';
import { checkRestart } from '../../checks/check-restart.ts';
import { repairFiles } from '../../checks/files/repair-files.ts';
import { findLostImages } from '../../checks/lost-images.ts';
import { hasLostSecondaryAddress, mustMove, hasLostKubeletLink } from '../../checks/lost-parts.ts';
import type { Host } from '../../config/host.ts';
import { restoreApiserverLists } from '../../daemons/apiserver-lists.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { waitUntilHealthy } from '../../daemons/managers/health.ts';
import { createKubeletLink, hasKubeletLink } from '../../host/files/kubelet-link.ts';
import { findCompleteHost } from '../../host/host.ts';
import { findApiProblem, withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { requireHostRuntime } from '../../runtimes/open-runtime.ts';
import { findDueBackup, isSlow } from '../../store/backups/schedule.ts';
import { runScheduledBackup } from '../backups/scheduled-backup.ts';
import { followAddress, isAddressGone, followSecondaryAddress } from './follow-address.ts';
import { certificatesToRenew, daemonsWithOldCertificates, runsProgram } from './pending-work.ts';

type Print = (text: string) => void;

/**
 * Renews the certificates that are due, restarts the daemons that use them, restores lost images, and follows a new
 * address. Daemons that the owner has stopped stay stopped. The caller must hold the lock of the host.
 * @param unlock releases that lock before a slow backup, so that other commands need not wait for it
 */
export async function maintainHost(paths: ClusterPaths, print: Print, now: Date, unlock?: () => void): Promise<void> {
  const host = findCompleteHost(paths);
  if (host === undefined) return;
  const damaged = await repairFiles(paths, host, print, now);
  const { programs, failures } = await renewDueCertificates(paths, host, print, now);
  failures.push(...damaged.map(({ message }) => new CliError(message)));
  const daemons = chooseDaemonManager(paths, host);
  const states = await daemons.list();
  const isRunning = states.every(({ state }) => state !== 'stopped');
  // A failed step has the result false, and does not stop the others.
  const collect = (error: unknown): false => {
    failures.push(new CliError((error as Error).message));
    return false;
  };
  await restoreLostParts(paths, host, print).catch(collect);
  if (isRunning && mustMove(host)) {
    const hasMoved = await followAddress(paths, host, print, { isStarting: false }).catch(collect);
    if (hasMoved) return throwCollected(failures);
  }
  if (isRunning && hasLostSecondaryAddress(host) && (await isAddressGone(host.secondaryNodeIp, print)))
    await followSecondaryAddress(paths, host).then(print, collect);
  const old = daemonsWithOldCertificates(paths, states, now);
  const stale = states.filter((one) => old.includes(one) || programs.some((program) => runsProgram(one, program)));
  let isApiDown: boolean | undefined;
  for (const daemon of stale.filter(({ state }) => state !== 'stopped')) {
    if ((await checkRestart(paths, daemons, [daemon]).catch(collect)) === false) continue;
    await daemons.restart(daemon.name);
    print(`${daemon.name} restarted\n`);
    // Without the API, only an apiserver can become healthy.
    if (!runsProgram(daemon, 'apiserver')) {
      isApiDown ??= (await withHostClient(paths, findApiProblem).catch(collect)) !== undefined;
      if (isApiDown) continue;
    }
    // The wait is short, because a daemon may need others that have not got their new certificates yet.
    await waitUntilHealthy(daemons, daemon, { idleTimeoutMs: 30_000, maxRestarts: Infinity }).catch(collect);
  }
  await backUpIfDue(paths, host, print, unlock).catch(collect);
  throwCollected(failures);
}

/** Does the work of `maintainHost` before all daemons are restarted anyway. A move restarts them itself. */
export async function prepareRestart(paths: ClusterPaths, print: Print): Promise<'restarted' | 'prepared'> {
  const host = findCompleteHost(paths);
  if (host === undefined) return 'prepared';
  const { failures } = await renewDueCertificates(paths, host, print, new Date());
  for (const failure of failures) process.stderr.write(`  warn ${(failure as Error).message}\n`);
  if (!mustMove(host)) return 'prepared';
  const hasMoved = await followAddress(paths, host, print, { isStarting: true });
  return hasMoved ? 'restarted' : 'prepared';
}

/** Returns the programs whose certificates are new. A failure does not prevent the renewal of the others. */
async function renewDueCertificates(
  paths: ClusterPaths,
  host: Host,
  print: Print,
  now: Date,
): Promise<{ programs: string[]; failures: unknown[] }> {
  const programs: string[] = [];
  const failures: unknown[] = [];
  for (const found of certificatesToRenew(paths, host, now)) {
    const { name, usedBy } = found.known;
    try {
      const { outcome } = await renewCertificate(paths, found, now);
      if (outcome !== 'renewed') continue;
      print(`certificate ${name} renewed\n`);
      if (usedBy !== undefined) programs.push(usedBy);
    } catch (error) {
      failures.push(new CliError(`certificate ${name} was not renewed: ${(error as Error).message}`));
    }
  }
  return { programs, failures };
}

/** Restores lost lists of apiservers, the link /var/lib/kubelet and the images of Wherry. It needs no apiserver. */
async function restoreLostParts(paths: ClusterPaths, host: Host, print: (text: string) => void): Promise<void> {
  for (const path of await restoreApiserverLists(paths, host)) print(`list of apiservers ${path} restored\n`);
  if (hasLostKubeletLink(paths)) {
    createKubeletLink(paths);
    if (hasKubeletLink(paths)) print(`link ${paths.kubeletLink} restored\n`);
  }
  const lost = (await findLostImages(paths, host)) ?? [];
  if (lost.length === 0) return;
  const runtime = await requireHostRuntime(host.runtimeEndpoint);
  // The kubelet can be older than this program.
  const [kubelet] = await chooseDaemonManager(paths, host).list(['kubelet']);
  await buildAppImages(runtime, lost, chooseNodejsSource(kubelet?.command ?? []));
  if (lost.includes(demoImage)) await buildDemoImage(runtime);
  for (const name of lost) print(`image ${name} restored\n`);
}

async function backUpIfDue(paths: ClusterPaths, host: Host, print: Print, unlock?: () => void): Promise<void> {
  const due = await findDueBackup(paths, host, new Date());
  if (due === undefined) return;
  if (isSlow(due.schedule)) unlock?.();
  print(`backup saved at ${await runScheduledBackup(paths, host, due.schedule, due.existing)}\n`);
}
