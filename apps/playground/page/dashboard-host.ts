import type { Host } from '@wherry/dashboard/page/client/host.ts';
import { aheadMs, cluster } from './cluster.ts';
import { setNamespace } from './exercise-namespace.ts';
import { rehearse } from './rehearse.ts';
import { storage } from './storage.ts';
import { runInTerminal } from './terminal-pane.ts';

export const sharedExerciseKey = 'shared-exercise';

/** Lets the dashboard use the worker and the static files in place of its server. */
export const dashboardHost: Host = {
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
  openSocket: (url, [protocol]) => new WorkerSocket(pathOf(url), protocol!) as unknown as WebSocket,
  nowMs: () => Date.now() + aheadMs.get(),
  urlOfFile: (path) => (path.startsWith('/sources/') ? `.${path}.txt` : `.${path}`),
  storage,
  rehearse,
  terminal: { run: (command) => void runInTerminal(command), setNamespace },
  window,
  linkPrefix: `${location.pathname}#`,
  get extraExercise() {
    return storage.getItem(sharedExerciseKey) ?? undefined;
  },
};

const pathOf = (url: string): string => url.slice('/cluster'.length);

/** The part of a WebSocket that the dashboard uses. */
class WorkerSocket extends EventTarget {
  static #count = 0;
  readonly #id = WorkerSocket.#count++;
  readyState: number = WebSocket.CONNECTING;
  bufferedAmount = 0;

  constructor(path: string, protocol: string) {
    super();
    this.#receive(path, protocol).then(
      () => this.close(),
      (error: Error) => this.close(1011, error.message),
    );
  }

  send(data: Uint8Array): void {
    void cluster.writeSocket(this.#id, data);
  }

  close(code = 1000, reason = ''): void {
    if (this.readyState === WebSocket.CLOSED) return;
    this.readyState = WebSocket.CLOSED;
    void cluster.closeSocket(this.#id);
    this.dispatchEvent(new CloseEvent('close', { code, reason }));
  }

  async #receive(path: string, protocol: string): Promise<void> {
    await cluster.openSocket(this.#id, path, protocol);
    if (this.readyState === WebSocket.CLOSED) return;
    this.readyState = WebSocket.OPEN;
    this.dispatchEvent(new Event('open'));
    for (;;) {
      const data = await cluster.readSocket(this.#id);
      if (data === undefined) return;
      this.dispatchEvent(new MessageEvent('message', { data }));
    }
  }
}
