import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { type ProgramError, runProgram } from '@wherry/basics';
import type { Logger } from '../../logger.ts';

const labelTimeoutMs = 600_000;

/** Reports whether SELinux is on. A permissive host needs labels too, because it can become enforcing at any time. */
export function hasSeLinux(): boolean {
  return existsSync('/sys/fs/selinux/enforce');
}

/**
 * Labels the directories of pods and of their logs. New files inherit the types. Debian's policy confines the runtime
 * itself, which can neither relabel nor write files of other types.
 */
export async function labelPodDirectories(podsDir: string, logsDir: string, log: Logger): Promise<void> {
  if (!hasSeLinux()) return;
  await mkdir(logsDir, { recursive: true, mode: 0o755 });
  await label(podsDir, 'container_file_t', [], log);
  await label(logsDir, 'container_log_t', [], log);
}

/**
 * Lets every pod that mounts a volume use its files. The runtime would give them the categories of one pod, and so lock
 * out other pods that still run. Call this before each start of a container: restored files can have any label, and
 * with Debian's policy a new file gets the categories of its writer.
 */
export async function labelSharedVolume(path: string, log: Logger | undefined): Promise<void> {
  // The volume itself may be a link of the host's owner. Links in it belong to pods, and must not be followed.
  if (hasSeLinux()) await label(`${path}/`, 'container_file_t', ['--recursive', '--no-dereference'], log);
}

/** A failure is only logged, because pods can work without labels, for example on NFS, which has none. */
async function label(path: string, type: string, flags: readonly string[], log: Logger | undefined): Promise<void> {
  const args = [...flags, '--', `system_u:object_r:${type}:s0`, path];
  await runProgram('chcon', args, { timeoutMs: labelTimeoutMs }).catch(({ detail }: ProgramError) => {
    // The message has a line for each file.
    log?.warn({ path, reason: detail.split('\n', 1)[0] }, 'selinux label not set');
  });
}
