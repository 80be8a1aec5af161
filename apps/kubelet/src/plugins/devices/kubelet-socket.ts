import { once } from 'node:events';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import type { Logger } from '../../logger.ts';
import type { Plugin } from '../plugin-handler.ts';

/** Linux has 108 bytes for the path of a socket and its final zero. */
const maxPathBytes = 107;
const maxConnections = 256;

export function listenForDevicePlugins(
  dir: string,
  register: (plugin: Plugin) => Promise<void>,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const serve = async () => (await import('./registration-server.ts')).serveRegistration(dir, register, log, signal);
  return listenOnKubeletSocket(join(dir, 'kubelet.sock'), serve, log, signal);
}

/**
 * Listens on a socket until the signal is aborted. If the socket cannot be created, the kubelet runs without it.
 * @param serve loads gRPC. It is called for the first connection.
 */
export async function listenOnKubeletSocket(
  path: string,
  serve: () => Promise<(socket: Socket) => void>,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const dir = dirname(path);
  const failed = (err: unknown): void => log.warn({ err, path }, 'socket for plugins not served');
  let server: Promise<(socket: Socket) => void> | undefined;
  const listener = createServer({ pauseOnConnect: true }, (socket) => {
    socket.on('error', (err) => log.debug({ err }, 'plugin closed its connection'));
    server ??= serve();
    server.then((accept) => socket.destroyed || accept(socket)).catch(failed);
  });
  listener.maxConnections = maxConnections;
  try {
    if (Buffer.byteLength(path) > maxPathBytes)
      throw new Error(`the path of a socket can have at most ${maxPathBytes} bytes; use a shorter --root-dir`);
    await mkdir(dir, { recursive: true, mode: 0o750 });
    // A plugin registers again when its own socket is removed, or when the kubelet's socket is created.
    for (const entry of await readdir(dir, { withFileTypes: true })) {
      if (entry.isSocket()) await rm(join(dir, entry.name), { force: true });
    }
    await once(listener.listen({ path, signal }), 'listening', { signal });
    listener.on('error', failed);
  } catch (error) {
    failed(error);
  }
}
