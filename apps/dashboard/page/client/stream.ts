import type { Status } from '@wherry/apimachinery';
import { host } from './host.ts';
import { ConnectionError, formatQuery, toError, type Query } from './request.ts';
import { sessionKey } from './session.ts';

export interface StreamOptions {
  readonly query?: Query | undefined;
  /** Ends the stream. */
  readonly signal: AbortSignal;
  /** Whether the server returns the objects as rows of a table, as for `kubectl get`. */
  readonly asTable?: boolean;
  /** Called when the server has accepted the request. */
  readonly onOpen?: (() => void) | undefined;
}

/**
 * Sends a GET request whose response arrives over a long time, such as a watch or a log that is followed. It uses a
 * WebSocket, because browsers open only six ordinary connections. The stream ends when the server or the signal ends
 * it.
 * @throws {StatusError} for an error response; {ConnectionError} if the connection is lost
 */
export async function* stream(path: string, options: StreamOptions): AsyncGenerator<Uint8Array<ArrayBuffer>> {
  const { query, signal, asTable = false } = options;
  if (signal.aborted) return;
  const socket = openSocket(path, query, asTable ? 'table.stream.wherry.io' : 'stream.wherry.io');
  const messages: (string | ArrayBuffer)[] = [];
  let wake = Promise.withResolvers<void>();
  let isClosed = false;
  const close = (): void => {
    isClosed = true;
    wake.resolve();
  };
  socket.addEventListener('close', close);
  socket.addEventListener('message', ({ data }: MessageEvent<string | ArrayBuffer>) => {
    messages.push(data);
    wake.resolve();
  });
  signal.addEventListener('abort', close, { once: true });
  try {
    let status = 0;
    let errorBody = '';
    while (!signal.aborted) {
      const message = messages.shift();
      if (message === undefined) {
        if (isClosed) break;
        await wake.promise;
        wake = Promise.withResolvers<void>();
      } else if (typeof message === 'string') {
        const found = JSON.parse(message) as { status?: number; error?: string };
        if (found.error !== undefined) throw new ConnectionError(found.error);
        status = found.status ?? 0;
        if (status < 400) options.onOpen?.();
      } else if (status >= 400) errorBody += new TextDecoder().decode(message);
      else yield new Uint8Array(message);
    }
    if (signal.aborted) return;
    if (status === 0) throw new ConnectionError('The dashboard does not respond. Is "wherry dashboard" still running?');
    if (status >= 400) throw toError(status, parseStatus(errorBody));
  } finally {
    signal.removeEventListener('abort', close);
    socket.close();
  }
}

/** Returns the lines of a stream, without their line ends. */
export async function* streamLines(path: string, options: StreamOptions): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of stream(path, options)) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
  if (rest !== '') yield rest;
}

/**
 * Opens a WebSocket to the apiserver, for exec, attach and port-forward. `protocols` are WebSocket protocols of
 * Kubernetes, such as `v5.channel.k8s.io`.
 */
export function openSocket(path: string, query: Query | undefined, ...protocols: string[]): WebSocket {
  const socket = host.openSocket(`/cluster${path}${formatQuery(query)}`, [
    ...protocols,
    `session-key.wherry.io.${sessionKey()}`,
  ]);
  socket.binaryType = 'arraybuffer';
  return socket;
}

function parseStatus(text: string): Status | string {
  try {
    return JSON.parse(text) as Status;
  } catch {
    return text;
  }
}
