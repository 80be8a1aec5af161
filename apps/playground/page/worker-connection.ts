import type { Host } from '@wherry/dashboard/page/client/host.ts';
import type { Remote } from 'comlink';
import type { WorkerApi } from '../src/worker/messages.ts';

/** Sends the requests of the dashboard to the cluster in a worker. */
export function connectTo(cluster: Remote<WorkerApi>): Pick<Host, 'fetch' | 'openSocket'> {
  return {
    async fetch(url, { method = 'GET', headers, body, signal }) {
      const { status, contentType, text } = await cluster.request(
        method,
        pathOf(url),
        headers as Record<string, string>,
        body as string | undefined,
      );
      signal?.throwIfAborted();
      return new Response(text || null, { status, headers: { 'content-type': contentType } });
    },
    openSocket: (url, [protocol]) => new WorkerSocket(cluster, pathOf(url), protocol!) as unknown as WebSocket,
  };
}

const pathOf = (url: string): string => url.slice('/cluster'.length);

/** The part of a WebSocket that the dashboard uses. */
class WorkerSocket extends EventTarget {
  static #count = 0;
  readonly #id = WorkerSocket.#count++;
  readonly #cluster: Remote<WorkerApi>;
  readyState: number = WebSocket.CONNECTING;
  bufferedAmount = 0;

  constructor(cluster: Remote<WorkerApi>, path: string, protocol: string) {
    super();
    this.#cluster = cluster;
    this.#receive(path, protocol).then(
      () => this.close(),
      (error: Error) => this.close(1011, error.message),
    );
  }

  send(data: Uint8Array): void {
    void this.#cluster.writeSocket(this.#id, data);
  }

  close(code = 1000, reason = ''): void {
    if (this.readyState === WebSocket.CLOSED) return;
    this.readyState = WebSocket.CLOSED;
    void this.#cluster.closeSocket(this.#id);
    this.dispatchEvent(new CloseEvent('close', { code, reason }));
  }

  async #receive(path: string, protocol: string): Promise<void> {
    await this.#cluster.openSocket(this.#id, path, protocol);
    if (this.readyState === WebSocket.CLOSED) return;
    this.readyState = WebSocket.OPEN;
    this.dispatchEvent(new Event('open'));
    for (;;) {
      const data = await this.#cluster.readSocket(this.#id);
      if (data === undefined) return;
      this.dispatchEvent(new MessageEvent('message', { data }));
    }
  }
}
