import { CliError } from '@wherry/command-line';
import { hasHadKeys } from '../../certs/lost-keys.ts';
import type { Host } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import type { Damage } from '../../host/files/record-file.ts';
import type { Finding } from '../../host/finding.ts';
import { findCompleteHost } from '../../host/host.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { findDamagedCredentials } from './damaged-credentials.ts';
import {
  copyRecord,
  findDamagedRecords,
  findLostServices,
  findLostSettingsFiles,
  findOutdatedCopies,
} from './damaged-records.ts';

export function needsRepair(paths: ClusterPaths, host: Host): boolean {
  return findDamage(paths, host).length > 0 || findOutdatedCopies(paths, host).length > 0;
}

/** Returns a finding for each damaged file, and changes nothing. */
export function checkFiles(paths: ClusterPaths, host: Host): Finding[] {
  const maintain = `run "${commandFor(paths, 'maintain')}"`;
  const failed = { check: 'files', ok: false, fatal: true };
  return findDamage(paths, host).map(({ problem, remedy = maintain }) => ({ ...failed, problem, remedy }));
}

/**
 * Rebuilds the damaged files of a host, each with a warning. Intact files stay as they are, and no daemon is stopped. The
 * caller must hold the lock of the host.
 * @returns the files that are still damaged, with a message that has the remedy
 */
export async function repairFiles(
  paths: ClusterPaths,
  host: Host,
  print: (text: string) => void = (text) => void process.stderr.write(text),
  now: Date = new Date(),
): Promise<{ files: readonly string[]; message: string }[]> {
  const left = [];
  for (const damage of findDamage(paths, host)) {
    const { files, problem } = damage;
    if (damage.remedy !== undefined) {
      left.push({ files, message: `${problem}; ${damage.remedy}` });
      continue;
    }
    try {
      await damage.rebuild(now);
      print(`  warn ${problem}; written again\n`);
    } catch (error) {
      left.push({ files, message: `${problem}, and was not written again: ${(error as Error).message}` });
    }
  }
  for (const { path, copyPath } of findOutdatedCopies(paths, host)) copyRecord(path, copyPath);
  return left;
}

/**
 * Repairs the files before the named daemons, or all, are started. The caller must hold the lock of the host.
 * @throws {CliError} if one of these daemons needs a file that is still damaged. A running daemon has it in memory.
 */
export async function repairBeforeStart(paths: ClusterPaths, names: readonly string[] = []): Promise<void> {
  const host = findCompleteHost(paths);
  if (host === undefined) return;
  const daemons = hostDaemons(paths, host).filter(({ name }) => names.length === 0 || names.includes(name));
  const left = await repairFiles(paths, host);
  if (daemons.some(({ args }) => readsAny(args, left)))
    throw new CliError(left.map(({ message }) => message).join('\n'));
  for (const { message } of left) process.stderr.write(`  warn ${message}\n`);
}

/** Like `repairBeforeStart`, for a command that takes the lock only later. */
export async function lockAndRepair(paths: ClusterPaths): Promise<void> {
  using _lock = await lockHost(paths);
  await repairBeforeStart(paths);
}

/** Whether the flags of a daemon name one of the damaged files. */
function readsAny(args: readonly string[], damaged: readonly Pick<Damage, 'files'>[]): boolean {
  return damaged.some(({ files }) => files.some((file) => args.some((arg) => arg.endsWith(`=${file}`))));
}

function findDamage(paths: ClusterPaths, host: Host): Damage[] {
  // The first `up` may have been interrupted.
  if (setupOf(host).command === 'up' && !hasHadKeys(paths)) return [];
  return [
    ...findDamagedRecords(paths, host),
    ...findDamagedCredentials(paths, host),
    ...findLostSettingsFiles(paths, host),
    ...findLostServices(paths, host),
    ...(chooseDaemonManager(paths, host).findDamagedUnits?.() ?? []),
  ];
}
