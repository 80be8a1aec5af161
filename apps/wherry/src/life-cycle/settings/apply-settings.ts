import { access, constants, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { CliError } from '@wherry/command-line';
import { backupRecordName, checkOnlyRootCanWrite } from '@wherry/host';
import { directoryRecordName } from '@wherry/store/backup-directory';
import { addedNameProblems, needsOtherNames, requireOwnApiCertificate } from '../../certs/api-names.ts';
import { issuePair } from '../../certs/issue-again.ts';
import { pathProblems } from '../../checks/check-flags.ts';
import { checkReplacements } from '../../checks/check-restart.ts';
import { failOnProblems } from '../../checks/host-checks.ts';
import { hostBackupProblems, makesArchives } from '../../config/backup-settings.ts';
import { changedFixedFields, isSameSettings } from '../../config/change-settings.ts';
import { extraArgsOf, type Settings, settingsProblems } from '../../config/settings.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { Progress } from '../../host/progress.ts';
import { scheduleOf, unusedDirectoryWarning } from '../../store/backups/schedule.ts';
import { requireStore } from '../../store/missing-store.ts';
import { openBackupDirectory } from '../backups/backup-directory.ts';
import { checkProxyChange } from '../steps/check-host.ts';
import type { SettingsTarget } from './host-target.ts';
import { changedDaemons, replaceDaemons } from './replace-daemons.ts';

/** Returns whether daemons or backups of this host run with other settings than those of the cluster. */
export function hasOutdatedSettings(target: SettingsTarget, settings: Settings): boolean {
  const { host } = target;
  if (!isSameSettings(scheduleOf(target.paths, host), scheduleOf(target.paths, { ...host, ...settings }))) return true;
  return (
    changedDaemons(target.daemons(host), target.daemons(settings)).length > 0 || needsOtherNames(host, settings.cluster)
  );
}

/**
 * Applies settings to this host and stores them in the cluster. Invalid settings are rejected before anything changes.
 * @param current settings of the cluster
 * @returns a message for the user
 */
export async function applySettings(target: SettingsTarget, current: Settings, wanted: Settings): Promise<string> {
  const isClusterChange = !isSameSettings(current.cluster, wanted.cluster);
  if ((isClusterChange || wanted.hostBackup?.keys) && target.host.role === 'worker')
    throw new CliError(
      'this host is a worker, so only settings of its kubelet and the backups of its volumes can be changed here; use a control plane',
    );
  failOnProblems([
    ...changedFixedFields(current.cluster, wanted.cluster).map(
      (field) => `${field} cannot be changed after the cluster was created`,
    ),
    ...settingsProblems(wanted),
    ...addedNameProblems(current.cluster, wanted.cluster),
  ]);
  if (!isSameSettings(current.hostBackup, wanted.hostBackup)) await checkHostBackup(target, wanted);
  await checkProxyChange(target.host.cluster, wanted.cluster);
  const before = target.daemons(target.host);
  const after = target.daemons(wanted);
  const changed = changedDaemons(before, after);
  if (changed.some(({ app }) => app === 'apiserver')) requireStore(target.paths);
  failOnProblems(pathProblems(changed, extraArgsOf(wanted)));
  const hasOtherNames = needsOtherNames(target.host, wanted.cluster);
  if (hasOtherNames) requireOwnApiCertificate(target.paths);
  const apiservers = hasOtherNames ? after.filter(({ app }) => app === 'apiserver') : [];
  const daemons = chooseDaemonManager(target.paths, target.host);
  await checkReplacements(target.paths, daemons, [...new Set([...changed, ...apiservers])]);
  const progress = new Progress();
  const restarted = await replaceDaemons(before, after, (component) =>
    progress.step(component.name, () => target.run(component)),
  );
  if (hasOtherNames)
    await issuePair(target.paths, { ...target.host, ...wanted }, { name: 'apiserver', signer: 'ca' }, new Date());
  for (const apiserver of apiservers) {
    await daemons.restart(apiserver.name);
    await progress.step(`${apiserver.name} with a new certificate`, () => target.run(apiserver));
    if (!restarted.includes(apiserver.name)) restarted.push(apiserver.name);
  }
  await target.save(wanted);
  await followBackupSettings(target, wanted);
  const done = restarted.length === 0 ? 'No daemon had to be restarted.\n' : `Restarted ${restarted.join(', ')}.\n`;
  if (!isClusterChange) return done;
  const affected = changedDaemons(target.daemons(current), after).map(({ name }) => name);
  const others = await target.otherHosts(affected);
  if (others.length === 0) return done;
  return `${done}Run "wherry settings apply" on the other hosts, one at a time: ${others.join(', ')}\n`;
}

/** Brings the records of scheduled backups in line with the saved settings. */
async function followBackupSettings({ paths, host: before }: SettingsTarget, wanted: Settings): Promise<void> {
  const progress = new Progress();
  const host = { ...before, ...wanted };
  const hasNewDirectory = before.hostBackup?.directory !== host.hostBackup?.directory;
  const hasEnded = scheduleOf(paths, host) === undefined;
  const hasNewKind = makesArchives(before.hostBackup) !== makesArchives(host.hostBackup);
  const forget = (name: string) => rm(join(paths.kubeletRoot, name), { force: true });
  // The metrics must not report the failure of a schedule that has ended, and a new directory has had no backups.
  if (hasNewDirectory || hasEnded || hasNewKind) await forget(backupRecordName);
  if (hasNewDirectory || hasEnded) await forget(directoryRecordName);
  if (hasNewDirectory && host.hostBackup?.directory !== undefined)
    await openBackupDirectory(paths, host).catch(({ message }: Error) =>
      progress.warn(`backup.directory cannot be used: ${message}`),
    );
  const warning = unusedDirectoryWarning(paths, host);
  if (warning !== undefined) progress.warn(warning);
}

async function checkHostBackup({ host }: SettingsTarget, wanted: Settings): Promise<void> {
  const { hostBackup = {} } = wanted;
  failOnProblems(hostBackupProblems(host, wanted));
  if (hostBackup.command === undefined) return;
  await access(hostBackup.command, constants.X_OK).catch(({ message }: Error) => {
    throw new CliError(`backup.command must be the path of a program, without arguments: ${message}`);
  });
  await checkOnlyRootCanWrite(hostBackup.command);
}
