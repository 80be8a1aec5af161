import type { RehearsalReport } from '@wherry/rehearsal/report';

/** Everything that depends on the place where the page runs. */
export interface Host {
  /** Sends a request to the cluster. The URL starts with /cluster/. */
  fetch(url: string, init: RequestInit): Promise<Response>;
  openSocket(url: string, protocols: string[]): WebSocket;
  /** Returns the time of the cluster. */
  nowMs(): number;
  /** Returns the URL of a file below /page/ or /sources/. */
  urlOfFile(path: string): string;
  readonly storage: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;
  /** The window whose address names the view, and the text before the path of a view in a link. */
  readonly window: Window;
  readonly linkPrefix: string;
  /** Plays the loss of a node on a copy of the cluster, in place of the dashboard's server. */
  rehearse?(node: string, signal: AbortSignal): Promise<RehearsalReport>;
  /** Is called with the path of each route that opens. */
  onView?(path: string): void;
  /** The simulated terminal beside the page. */
  readonly terminal?: {
    run(command: string): void;
    /** Makes a namespace the default of kubectl. Without a namespace, it restores the one before. */
    setNamespace(namespace: string | undefined): Promise<void>;
  };
}

/** The page uses the dashboard's server, unless the playground replaces this host. */
export let host: Host = {
  fetch: (url, init) => fetch(url, init),
  openSocket: (url, protocols) => new WebSocket(url, protocols),
  nowMs: () => Date.now(),
  urlOfFile: (path) => path,
  get storage() {
    return globalThis.localStorage;
  },
  window: globalThis.window,
  linkPrefix: '',
};

/** Replaces the host. Call it before main.ts is loaded. */
export function setHost(other: Host): void {
  host = other;
}
