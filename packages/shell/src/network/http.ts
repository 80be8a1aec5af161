// HTTP/1.1 with one request for each connection. Node's parser does not exist in a browser.
import { maxValueBytes } from '../kernel/limits.ts';
import type { Socket } from '../kernel/streams.ts';
import {
  formatHead,
  formatRequestHead,
  header,
  type HttpRequest,
  type HttpResponse,
  type ReceivedResponse,
  statusText,
} from './http-message.ts';
import { InvalidMessage, maxHeadBytes, MessageReader } from './http-reader.ts';

const maxRequestBytes = maxValueBytes + maxHeadBytes;
const maxResponseBytes = 4 * maxValueBytes + maxHeadBytes;
const statusLinePattern = /^HTTP\/1\.[01] +([1-9]\d\d)( |$)/;
const requestLinePattern = /^([A-Za-z]+) (\S+) HTTP\/1\.[01]$/;
/** These headers describe where a message ends. The server decides that, whatever the answer contains. */
const framingHeader = /^(content-length|connection|transfer-encoding)$/i;
const badRequest: HttpResponse = { status: 400, headers: [], body: 'Bad Request\n' };

/** Sends a request and closes the socket. Returns undefined without a valid response, also if the signal aborts. */
export async function requestHttp(
  socket: Socket,
  request: HttpRequest,
  signal: AbortSignal,
  onTooLarge?: () => void,
): Promise<ReceivedResponse | undefined> {
  const reader = new MessageReader(socket, signal, maxResponseBytes);
  try {
    // A server may answer before it has read the request.
    void send(socket, formatRequestHead(request) + request.body, signal);
    const { firstLine: statusLine, headers } = await reader.head();
    const [, code] = statusLinePattern.exec(statusLine) ?? [];
    if (!code) return undefined;
    const status = Number(code);
    const body = hasBody(request.method, status) ? await reader.body(headers, Infinity) : '';
    return { status, statusLine, headers, body };
  } catch (error) {
    if (!(error instanceof InvalidMessage)) throw error;
    if (reader.receivedBytes > maxResponseBytes) onTooLarge?.();
    return undefined;
  } finally {
    socket.close();
  }
}

/** Answers one request and closes the socket. Also resolves if the client goes away or the signal aborts. */
export async function serveHttp(
  socket: Socket,
  answer: (request: HttpRequest) => Promise<HttpResponse>,
  signal: AbortSignal,
): Promise<void> {
  const reader = new MessageReader(socket, signal, maxRequestBytes);
  const aborted = Promise.withResolvers<undefined>();
  const onAbort = () => aborted.resolve(undefined);
  signal.addEventListener('abort', onAbort);
  try {
    const { firstLine, headers } = await reader.head();
    const [, method, path] = requestLinePattern.exec(firstLine) ?? [];
    if (!method || !path) throw new InvalidMessage();
    const body = await reader.body(headers, 0);
    const response = await Promise.race([answer({ method, path, headers, body }), aborted.promise]);
    if (response) await send(socket, formatResponse(response, method), signal);
  } catch (error) {
    if (signal.aborted) return;
    if (!(error instanceof InvalidMessage)) throw error;
    // A client that has sent nothing, such as a TCP probe, gets no answer.
    if (reader.receivedBytes > 0) await send(socket, formatResponse(badRequest, 'GET'), signal);
  } finally {
    signal.removeEventListener('abort', onAbort);
    socket.close();
  }
}

function formatResponse({ status, headers, body }: HttpResponse, method: string): string {
  // A proxy passes on the answer to HEAD, which has a length but no body.
  const givenLength = method === 'HEAD' && body === '' ? header({ headers }, 'content-length') : undefined;
  const head = formatHead(`HTTP/1.1 ${statusText(status)}`, [
    ...headers.filter(([name]) => !framingHeader.test(name)),
    ['Content-Length', givenLength ?? String(body.length)],
    ['Connection', 'close'],
  ]);
  return hasBody(method, status) ? head + body : head;
}

function hasBody(method: string, status: number): boolean {
  return method !== 'HEAD' && status !== 204 && status !== 304;
}

/** Returns false if the other end is gone. */
async function send(socket: Socket, bytes: string, signal: AbortSignal): Promise<boolean> {
  try {
    await socket.write(bytes, signal);
    return true;
  } catch {
    return false;
  }
}
