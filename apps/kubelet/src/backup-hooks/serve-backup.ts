import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { type BackupHookReply, claimKeysOfPod, type Pod } from '@wherry/api';
import { runningContainers } from '../pod/state/pod-properties.ts';
import { openBackups } from '../worker/open-backups.ts';
import { PodHooks } from './pod-hooks.ts';
import type { HookParts } from './run-hook.ts';

/** After this time, the post hooks run although the backup still has its connection. */
const maxSaveMs = 6 * 3_600_000;

/** Serves one connection of `wherry backup`. The comment of `backupHooks` describes the messages. */
export async function serveBackup(parts: HookParts, hookedPods: () => Pod[], socket: Socket): Promise<void> {
  const reader = createInterface(socket);
  const lines = reader[Symbol.asyncIterator]();
  const send = (reply: BackupHookReply) => socket.writable && socket.write(`${JSON.stringify(reply)}\n`);
  socket.setTimeout(maxSaveMs, () => socket.destroy());
  socket.once('close', () => reader.close());
  send({});
  const request = await lines.next();
  if (request.done) return;

  const claims = new Set(JSON.parse(request.value) as string[]);
  const users = () => hookedPods().filter((pod) => claimKeysOfPod(pod).some((claim) => claims.has(claim)));
  const containers = containerIdsOf(parts, users());
  const hooks = users().map((pod) => new PodHooks(parts, pod));
  const prepared = Promise.all(hooks.map((one) => one.runPre()));
  let ended: Promise<(string | undefined)[]> | undefined;
  const runPostOnce = () => {
    ended ??= prepared.then(() => Promise.all(hooks.map((one) => one.runPost())));
    return ended;
  };
  const backup = { podUids: users().map(({ metadata }) => metadata.uid), interrupt: runPostOnce };
  openBackups.add(backup);
  try {
    send({ unprepared: (await prepared).find(Boolean) });
    await lines.next();
  } finally {
    const wasInterrupted = ended !== undefined;
    const hasChanged = wasInterrupted || containerIdsOf(parts, users()) !== containers;
    const unprepared = hasChanged ? 'a container of its pod started or ended during the backup' : undefined;
    const failures = await runPostOnce().finally(() => openBackups.delete(backup));
    send({ unprepared, postFailure: failures.find(Boolean) });
  }
}

function containerIdsOf({ containerCache }: HookParts, pods: readonly Pod[]): string {
  const running = pods.flatMap(({ metadata }) => runningContainers(containerCache.pod(metadata.uid ?? '')));
  const ids = running.map(({ id }) => id);
  return ids.toSorted().join();
}
