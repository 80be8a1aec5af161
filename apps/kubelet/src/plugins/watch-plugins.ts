import { watch } from 'node:fs';
import { lstat, mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing, pause } from '@wherry/basics';
import type { Logger } from '../logger.ts';
import { alignedDelayMs } from '../timers.ts';
import type { PluginHandlers } from './plugin-handler.ts';

/** The directory is also read at this interval, because the watch does not cover subdirectories. */
const rescanMs = 10_000;
const firstDelayMs = 100;
const maxDelayMs = 120_000;

/** Registers the plugins whose sockets are in a directory, until the signal is aborted. gRPC is loaded for the first one. */
export async function watchPlugins(
  dir: string,
  handlers: PluginHandlers,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  await mkdir(dir, { recursive: true, mode: 0o750 });
  const known = new Map<string, { readonly identity: string; readonly gone: AbortController }>();
  const update = (found: ReadonlyMap<string, string>): void => {
    for (const [socket, { identity, gone }] of known) {
      if (found.get(socket) === identity) continue;
      log.info({ path: socket }, 'plugin removed');
      known.delete(socket);
      gone.abort();
    }
    for (const [socket, identity] of found) {
      if (known.has(socket)) continue;
      const gone = new AbortController();
      known.set(socket, { identity, gone });
      void keepRegistering(socket, handlers, log, gone.signal, signal);
    }
  };
  let changed = new AbortController();
  watch(dir, { signal }, () => changed.abort()).on('error', (err) => log.warn({ err }, 'plugins not watched'));
  while (!signal.aborted) {
    changed = new AbortController();
    await findSockets(dir).then(update, (err: unknown) => log.warn({ err, path: dir }, 'plugins not listed'));
    await pause(alignedDelayMs(rescanMs), AbortSignal.any([changed.signal, signal]));
  }
}

/** Returns the sockets below a directory. The value of a path changes when its socket is replaced. */
async function findSockets(dir: string): Promise<Map<string, string>> {
  const sockets = new Map<string, string>();
  for (const entry of await readdir(dir, { recursive: true, withFileTypes: true })) {
    if (!entry.isSocket() || entry.name.startsWith('.')) continue;
    const path = join(entry.parentPath, entry.name);
    const file = await lstat(path, { bigint: true }).catch(ignoreMissing);
    if (file !== undefined) sockets.set(path, `${file.ino}:${file.mtimeNs}`);
  }
  return sockets;
}

async function keepRegistering(
  socket: string,
  handlers: PluginHandlers,
  log: Logger,
  gone: AbortSignal,
  stopped: AbortSignal,
): Promise<void> {
  for (let delayMs = firstDelayMs; !gone.aborted && !stopped.aborted; delayMs = Math.min(2 * delayMs, maxDelayMs)) {
    try {
      const { registerPlugin } = await import('./register-plugin.ts');
      log.info({ plugin: await registerPlugin(socket, handlers, gone), path: socket }, 'plugin registered');
      return;
    } catch (err) {
      log.warn({ err, path: socket }, 'plugin not registered');
      await pause(delayMs, AbortSignal.any([gone, stopped]));
    }
  }
}
