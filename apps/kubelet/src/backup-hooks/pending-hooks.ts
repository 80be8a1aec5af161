import { existsSync, rmSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { backupHooks } from '@wherry/api';
import { retry, writeFileAtomicallySync } from '@wherry/basics';
import { readRecord } from '../files.ts';
import { isConnectionError } from '../runtime/runtime-error.ts';
import type { BackupHook } from './parse-hooks.ts';
import { type HookParts, NotRunningError, runHook } from './run-hook.ts';

/**
 * The file of a pod whose hooks have begun. It is written before the pre hook and removed after the post hook, so a
 * restarted kubelet can run the post hook. It also keeps two backups from running the hooks of a pod at once.
 */
interface PendingHook {
  readonly version: 1;
  readonly post: BackupHook | undefined;
  /** The time until which the pre hook may run. A command outlives the kubelet that has started it. */
  readonly notBeforeMs: number;
}

const suffix = '.pending.json';
/** Time for which a post hook waits for its container and the runtime, for example after a reboot. */
const patienceMs = 3_600_000;

export function isPending(parts: HookParts, podUid: string): boolean {
  return existsSync(pathOf(parts, podUid));
}

export function writePending(parts: HookParts, podUid: string, pending: Omit<PendingHook, 'version'>): void {
  writeFileAtomicallySync(pathOf(parts, podUid), JSON.stringify({ version: 1, ...pending }));
}

export function removePending(parts: HookParts, podUid: string): void {
  rmSync(pathOf(parts, podUid), { force: true });
}

/** Whether the error means that a hook could not reach its container. */
export function isTemporary(error: unknown): boolean {
  return error instanceof NotRunningError || isConnectionError(error);
}

/** Starts the post hooks that an earlier kubelet has left. It needs no apiserver. */
export async function resumePending(parts: HookParts): Promise<void> {
  for (const name of await readdir(join(parts.rootDir, backupHooks.folder)))
    if (name.endsWith(suffix)) finishInBackground(parts, basename(name, suffix));
}

/** Runs a pending post hook as soon as its container runs. */
export function finishInBackground(parts: HookParts, podUid: string): void {
  runPending(parts, podUid)
    .finally(() => removePending(parts, podUid))
    .catch((err: unknown) => parts.log.warn({ podUid, hook: 'post', err }, 'backup hook failed'));
}

async function runPending(parts: HookParts, podUid: string): Promise<void> {
  const pending = await readRecord<PendingHook>(pathOf(parts, podUid), ({ version }) => version === 1, parts.log);
  if (pending?.post === undefined) return;
  const { post, notBeforeMs } = pending;
  const delayMs = Math.min(notBeforeMs - parts.now(), backupHooks.maxTimeoutMs);
  if (delayMs > 0) await sleep(delayMs, undefined, { ref: false });
  await retry(() => runHook(parts, podUid, post), { timeoutMs: patienceMs, intervalMs: 1_000, isTemporary });
}

function pathOf({ rootDir }: HookParts, podUid: string): string {
  return join(rootDir, backupHooks.folder, podUid + suffix);
}
