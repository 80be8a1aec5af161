import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { RestClient, StreamResponse } from '@wherry/client';
import { WebSocket, WebSocketServer } from 'ws';

const table = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';

/**
 * WebSocket protocols for long responses, such as watches and logs. The value is the Accept header for the apiserver.
 */
export const streamProtocols: Readonly<Record<string, string>> = {
  'stream.wherry.io': 'application/json, */*',
  'table.stream.wherry.io': table,
};

export interface StreamTarget {
  readonly path: string;
  readonly socket: Duplex;
  readonly head: Buffer;
  readonly protocol: string;
  readonly credentials: Readonly<Record<string, string>>;
}

/** Maximum amount of data that waits for the browser. Above this limit, reading from the apiserver pauses. */
const maxBufferedBytes = 1 << 20;

const webSockets = new WebSocketServer({
  noServer: true,
  maxPayload: 1024,
  perMessageDeflate: false,
  handleProtocols: (names) => [...names].find((name) => Object.hasOwn(streamProtocols, name)) ?? false,
});

/**
 * Sends the response of a long request, such as a watch or a log, over a WebSocket. Browsers open only six HTTP/1.1
 * connections to a server, but hundreds of WebSockets. The first message is text, with the status of the response as
 * JSON. Binary messages have the body as it arrives. A last text message has the error, if the connection is lost.
 */
export function relayStream(client: RestClient, request: IncomingMessage, target: StreamTarget): void {
  const { path, socket, head, protocol, credentials } = target;
  webSockets.handleUpgrade(request, socket, head, (webSocket) => {
    const closed = new AbortController();
    webSocket.once('close', () => closed.abort());
    webSocket.on('error', () => webSocket.terminate());
    const headers = { ...credentials, accept: streamProtocols[protocol] as string };
    client
      .forward({ method: 'GET', path, headers, body: undefined, signal: closed.signal })
      .then((response) => sendResponse(webSocket, response))
      .then(
        () => webSocket.close(1000),
        (error: Error) => {
          if (webSocket.readyState === WebSocket.OPEN) webSocket.send(JSON.stringify({ error: error.message }));
          webSocket.close(1011);
        },
      );
  });
}

async function sendResponse(webSocket: WebSocket, { status, body }: StreamResponse): Promise<void> {
  webSocket.send(JSON.stringify({ status }));
  for await (const chunk of body as AsyncIterable<Buffer>) {
    if (webSocket.readyState !== WebSocket.OPEN) return;
    await new Promise<void>((resolve, reject) => {
      const isFull = webSocket.bufferedAmount > maxBufferedBytes;
      webSocket.send(chunk, { binary: true }, (error) => {
        if (error) reject(error);
        else resolve();
      });
      if (!isFull) resolve();
    });
  }
}
