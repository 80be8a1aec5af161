import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { internalError, statusError } from '@wherry/apimachinery';
import { freeRelayedChunks } from '@wherry/daemon/free-memory';
import { lingerMs } from '@wherry/streaming';
import { forwardedResponseHeaders } from './forwarded-headers.ts';

// A static import of node:http would also load Node's WebSocket client.
const { STATUS_CODES } = process.getBuiltinModule('node:http');

/** The response of a backend that has not upgraded the connection. */
export interface PlainResponse {
  status: number;
  contentType: string;
  body: Buffer;
}

/** Thrown if a backend responds without upgrading the connection. */
export class NotUpgradedError extends Error {
  readonly answer: PlainResponse;
  constructor(answer: PlainResponse) {
    super(`the backend answered ${answer.status} to an upgrade`);
    this.answer = answer;
  }
}

export interface UpgradedConnection {
  reply: IncomingMessage;
  socket: Duplex;
}

const maxAnswerBytes = 64 * 1024;
const answerBodyTimeoutMs = 10_000;
const closeTimeoutMs = 5_000;
const streamIdleMs = 4 * 3_600_000;

/**
 * Waits until the backend upgrades the connection with status 101. Any other response, including redirects, is thrown
 * as an error, and the connection to the backend is closed. Data from the client therefore never reaches a backend that
 * has not upgraded.
 */
export async function awaitUpgrade(sent: ClientRequest, what: string): Promise<UpgradedConnection> {
  const { promise, resolve, reject } = Promise.withResolvers<UpgradedConnection>();
  sent.once('upgrade', (reply, socket, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    if (reply.statusCode !== 101) {
      socket.destroy();
      reject(internalError(`${what} upgraded with ${reply.statusCode}`));
      return;
    }
    if (head.length > 0) socket.unshift(head);
    resolve({ reply, socket });
  });
  sent.once('response', (reply) => {
    readAnswer(reply).then(
      (answer) => {
        sent.destroy();
        // Node treats a 101 without upgrade headers as a normal response.
        if (answer.status < 200) reject(internalError(`${what} answered ${answer.status} without an upgrade`));
        else reject(new NotUpgradedError(answer));
      },
      (error: Error) => reject(internalError(`${what} did not complete its response: ${error.message}`)),
    );
  });
  // Clients recognize upstream's message, and try again.
  sent.once('error', (error) => reject(statusError(500, 'InternalError', `error dialing backend: ${error.message}`)));
  sent.end();
  return promise;
}

async function readAnswer(reply: IncomingMessage): Promise<PlainResponse> {
  const chunks: Buffer[] = [];
  let size = 0;
  const cut = setTimeout(() => reply.destroy(), answerBodyTimeoutMs);
  try {
    for await (const chunk of reply as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      size += chunk.length;
      if (size > maxAnswerBytes) break;
    }
  } finally {
    clearTimeout(cut);
  }
  const contentType = reply.headers['content-type'] ?? 'text/plain; charset=utf-8';
  return { status: reply.statusCode ?? 500, contentType, body: Buffer.concat(chunks).subarray(0, maxAnswerBytes) };
}

/** Returns the backend's 101 response for the client. */
export function switchingProtocolsResponse(reply: IncomingMessage): string {
  const lines = ['HTTP/1.1 101 Switching Protocols', 'Connection: Upgrade', `Upgrade: ${reply.headers.upgrade ?? ''}`];
  for (const [name, value] of Object.entries(forwardedResponseHeaders(reply.headers))) {
    for (const one of ([] as string[]).concat(value as string | string[])) lines.push(`${name}: ${one}`);
  }
  return `${lines.join('\r\n')}\r\n\r\n`;
}

/**
 * Forwards all bytes in both directions. Resolves when the client's connection is closed. If the backend closes first,
 * the client can still read the rest.
 */
export function connectStreams(client: Duplex, backend: Duplex, stopping: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    let lingering: NodeJS.Timeout | undefined;
    const end = () => {
      clearTimeout(lingering);
      stopping.removeEventListener('abort', end);
      client.destroy();
      backend.destroy();
      resolve();
    };
    client.once('close', end);
    backend.once('close', () => {
      if (client.destroyed) return;
      lingering = setTimeout(end, lingerMs);
      client.unpipe(backend);
      client.resume();
      client.end();
    });
    for (const socket of [client, backend]) {
      socket.on('error', () => socket.destroy());
      socket.on('data', freeRelayedChunks);
      const { setTimeout: setIdle } = socket as { setTimeout?: (ms: number, onIdle: () => void) => void };
      setIdle?.call(socket, streamIdleMs, end);
    }
    stopping.addEventListener('abort', end, { once: true });
    if (stopping.aborted || client.destroyed || backend.destroyed) return end();
    client.pipe(backend);
    backend.pipe(client);
  });
}

/** Sends a response and closes the connection. */
export function sendResponseAndClose(
  socket: Duplex,
  { status, contentType, body }: PlainResponse,
  auditId: string,
): void {
  if (socket.destroyed) return;
  const lines = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Error'}`,
    `Audit-Id: ${auditId}`,
    `Content-Type: ${contentType}`,
    `Content-Length: ${body.length}`,
    'Connection: close',
  ];
  socket.end(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`), body]));
  // Discard further data from the client, and do not wait long until it closes the connection.
  socket.resume();
  const cut = setTimeout(() => socket.destroy(), closeTimeoutMs);
  socket.once('close', () => clearTimeout(cut));
}
