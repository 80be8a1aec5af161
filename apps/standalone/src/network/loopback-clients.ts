import type { Socket } from 'node:net';

/** Listeners of the simulation bind only to this address. */
export const loopbackHost = '127.0.0.1';
const maxConnections = 256;
const idleMs = 60_000;

/** The open connections from the user's machine. Their number and their idle time are limited. */
export class LoopbackClients {
  readonly #clients = new Set<Socket>();

  /** @returns false if the connection was closed, because there are too many */
  admit(client: Socket): boolean {
    const close = (): void => void client.destroy();
    if (this.#clients.size >= maxConnections) {
      close();
      return false;
    }
    this.#clients.add(client);
    client
      .setTimeout(idleMs, close)
      .on('error', close)
      .once('close', () => this.#clients.delete(client));
    return true;
  }

  closeAll(): void {
    for (const client of this.#clients) client.destroy();
  }
}
