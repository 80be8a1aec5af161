import type { Readable } from 'node:stream';
import { splitIntoMessages } from '@wherry/streaming';
import type { WebSocket } from 'ws';

/** Upstream's WebSocket protocols for logs. Each message contains a part of the log. */
const protocols: readonly { name: string; base64: boolean }[] = [
  { name: 'binary.k8s.io', base64: false },
  { name: 'base64.binary.k8s.io', base64: true },
];
export type LogProtocol = (typeof protocols)[number];

export const logProtocolNames = protocols.map(({ name }) => name);

/** Returns the first offered protocol that is supported. Clients that offer none receive bytes. */
export function chooseLogProtocol(offered: readonly string[]): LogProtocol | undefined {
  if (offered.length === 0) return { name: '', base64: false };
  for (const name of offered) {
    const found = protocols.find((protocol) => protocol.name === name);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Sends a log as WebSocket messages. Resolves when the log ends, the client disconnects or the server stops. */
export async function sendLogs(
  client: WebSocket,
  log: Readable,
  { base64 }: LogProtocol,
  stopping: AbortSignal,
): Promise<void> {
  const end = (): void => void log.destroy();
  client.once('close', end);
  stopping.addEventListener('abort', end, { once: true });
  try {
    // As in upstream, an empty first message shows that the stream is open.
    await send(client, base64 ? '' : Buffer.alloc(0));
    for await (const chunk of log as AsyncIterable<Buffer>)
      for (const piece of splitIntoMessages(chunk)) await send(client, base64 ? piece.toString('base64') : piece);
    client.close(1000);
  } catch {
    // The client or the kubelet has disconnected.
    client.terminate();
  } finally {
    stopping.removeEventListener('abort', end);
    log.destroy();
  }
}

/** Resolves when the message is sent, so that the log is read no faster than the client receives it. */
function send(client: WebSocket, data: Buffer | string): Promise<void> {
  return new Promise((resolve, reject) => client.send(data, (error) => (error ? reject(error) : resolve())));
}
