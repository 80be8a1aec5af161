import { ProgramError, retry, runProgram } from '@wherry/basics';
import { installArguments, lockWaitSeconds, type PackageManager } from './packages.ts';
import type { Progress } from './progress.ts';
import { installError } from './requirements.ts';

const options = {
  // The locale keeps the messages in English, so that a held lock is recognized. Ubuntu's needrestart would restart
  // other services.
  env: { DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C', NEEDRESTART_SUSPEND: '1' },
  // Docker takes many minutes with a slow line and an SD card, and a killed dpkg needs a repair.
  timeoutMs: 1_800_000,
};
/** The messages of apt, dpkg and pacman. dnf waits by itself. */
const heldLock = /Could not get lock .*|dpkg .* locked by another process.*|could not lock database: File exists/;

/**
 * Installs packages, and repeats a call while another program holds a lock. apt's own option for waiting does not apply
 * to the locks of its lists and downloads.
 */
export async function installPackages(
  manager: PackageManager,
  packages: readonly string[],
  progress: Pick<Progress, 'warn'>,
): Promise<void> {
  const given = process.env['WHERRY_LOCK_WAIT_SECONDS'] || String(lockWaitSeconds);
  if (!/^\d+$/.test(given)) throw new Error('WHERRY_LOCK_WAIT_SECONDS must be a whole number');
  let hasWarned = false;
  const isTemporary = (error: unknown): boolean => {
    const lock = heldLockIn(error);
    if (lock === undefined) return false;
    if (!hasWarned) progress.warn(`waiting up to ${given} s for ${manager}: ${lock}`);
    hasWarned = true;
    return true;
  };
  const retryLimits = { timeoutMs: Number(given) * 1_000, intervalMs: 2_000, isTemporary };
  const call = (args: string[]) => retry(() => runProgram(manager, args, options), retryLimits);
  // One broken source, such as Proxmox's for subscribers, does not stop the others from working.
  const warnAboutSource = (error: unknown): void => {
    if (!(error instanceof ProgramError) || heldLockIn(error) !== undefined) throw error;
    progress.warn(`apt-get update has failed: ${/^E: .*/m.exec(error.errorOutput)?.[0] ?? error.message}`);
  };
  try {
    if (manager === 'apt-get') await call(['-qq', 'update']).catch(warnAboutSource);
    await call(installArguments(manager, packages));
  } catch (error) {
    const lock = heldLockIn(error);
    if (lock === undefined) throw installError(manager, packages, error);
    throw new Error(
      `${manager} is still busy after ${given} s: ${lock}. Run the command again when that program has ended`,
    );
  }
}

function heldLockIn(error: unknown): string | undefined {
  return error instanceof ProgramError ? heldLock.exec(error.errorOutput)?.[0] : undefined;
}
