import { pause } from '@wherry/basics';

/** A backup whose pre hooks have begun. */
export interface OpenBackup {
  readonly podUids: readonly (string | undefined)[];
  /** Gives up the volumes of these pods, and resolves after their post hooks. */
  interrupt(): Promise<unknown>;
}

export const openBackups: Set<OpenBackup> = new Set();

/** Runs the post hooks that a pod still owes. Call this before its containers stop, because no successor runs them. */
export async function interruptBackups(podUid: string, timeoutMs: number): Promise<void> {
  const backups = [...openBackups].filter(({ podUids }) => podUids.includes(podUid));
  if (backups.length === 0) return;
  const timer = new AbortController();
  // The backup reports a failure. It must not keep the container from stopping.
  const ended = Promise.allSettled(backups.map((backup) => backup.interrupt()));
  await Promise.race([ended, pause(timeoutMs, timer.signal)]);
  timer.abort();
}
