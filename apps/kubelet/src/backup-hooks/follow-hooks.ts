import { existsSync, mkdirSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { backupHooks, claimKeysOfPod, hasBackupHooks, type HookedVolumes, type Node, type Pod } from '@wherry/api';
import { writeFileAtomicallySync } from '@wherry/basics';
import type { Informer } from '@wherry/client';
import { listenOnKubeletSocket } from '../plugins/devices/kubelet-socket.ts';
import type { HookParts } from './run-hook.ts';

const retryMs = 10_000;

/** Starts the post hooks of backups that the end of the last kubelet has interrupted. */
export async function resumeBackupHooks(parts: HookParts): Promise<void> {
  if (!existsSync(join(parts.rootDir, backupHooks.folder))) return;
  const { resumePending } = await import('./pending-hooks.ts');
  await resumePending(parts).catch((err: unknown) => parts.log.warn({ err }, 'backup hooks not resumed'));
}

/** Records which volumes have hooks, and serves `wherry backup` once there are some. All pods must have been listed. */
export function followBackupHooks(
  parts: HookParts,
  pods: Informer<Pod>,
  ownNode: Informer<Node>,
  signal: AbortSignal,
): void {
  const folder = join(parts.rootDir, backupHooks.folder);
  const hookedPods = () => pods.store.list().filter(hasBackupHooks);
  let written = existsSync(folder) ? undefined : formatRecord([], undefined);
  let listening: Promise<void> | undefined;
  let retry: NodeJS.Timeout | undefined;
  const update = (): void => {
    const text = formatRecord(hookedPods(), ownNode.store.list()[0]);
    if (text === written) return;
    clearTimeout(retry);
    try {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      listening ??= listenOnKubeletSocket(
        join(folder, 'kubelet.sock'),
        () => loadServer(parts, hookedPods),
        parts.log,
        signal,
      );
      writeFileAtomicallySync(join(folder, backupHooks.recordName), text);
      written = text;
    } catch (error) {
      parts.log.warn({ err: error }, 'volumes with backup hooks not recorded');
      retry = setTimeout(update, retryMs).unref();
    }
  };
  const updateFor = (...versions: Pod[]): void => {
    if (versions.some(hasBackupHooks)) update();
  };
  pods.addHandler({ onAdd: updateFor, onUpdate: updateFor, onDelete: update });
  ownNode.addHandler({ onAdd: update, onUpdate: update });
}

function formatRecord(pods: readonly Pod[], node: Node | undefined): string {
  const remoteVolumes = node?.metadata.annotations?.[backupHooks.remoteAnnotation]?.split(',') ?? [];
  const record: HookedVolumes = { version: 1, claims: pods.map(claimKeysOfPod), remoteVolumes };
  return JSON.stringify(record);
}

async function loadServer(parts: HookParts, hookedPods: () => Pod[]): Promise<(socket: Socket) => void> {
  const { serveBackup } = await import('./serve-backup.ts');
  return (socket) => {
    serveBackup(parts, hookedPods, socket)
      .catch((err: unknown) => parts.log.warn({ err }, 'connection of a backup failed'))
      .finally(() => socket.end());
  };
}
