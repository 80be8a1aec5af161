import type { IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { connect } from 'node:net';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { HTTPGetAction } from '@wherry/api';
import { joinHostPort } from '@wherry/basics';
import { kubernetesVersion } from '@wherry/basics/kubernetes-version';
import { timerDelayMs } from '../timers.ts';
import { httpFallbackMessage, httpStatusMessage, ProbeError, type ProbeOutcome } from './probe-state.ts';

// An import of node:http would also load Node's WebSocket client, which needs 13 MB of memory even without probes.
const { request: httpRequest } = process.getBuiltinModule('node:http');

const maxBodyBytes = 10 * 1024;
/** Maximum number of requests for one probe, including redirects, as in upstream. */
const maxRequests = 10;
const redirects = new Set([301, 302, 303, 307, 308]);
/**
 * Algorithms for the key exchange. A post-quantum one would take most of the CPU time of a probe, which rarely leaves
 * the node.
 */
const keyExchanges = 'X25519:P-256:P-384:P-521';
/** TLS settings of all probes, created for the first HTTPS probe. */
let secureContext: SecureContext | undefined;
/** Each probe has its own connection, so it needs no agent. Without `defaultPort`, the header Host would end in ":80". */
const httpOptions: RequestOptions = {
  defaultPort: 80,
  createConnection: ({ host, port }) => connect(Number(port), String(host)),
};
/**
 * Go's client accepts responses that Node's strict parser rejects, such as lines without a carriage return. The strict
 * parser protects connections that are shared or forwarded, and that of a probe is neither.
 */
const parserOptions: RequestOptions = { insecureHTTPParser: true, maxHeaderSize: 1 << 20 };

interface HttpResponse {
  readonly status: number;
  readonly location: string | undefined;
  readonly body: string;
}

/**
 * Sends the GET request of a probe. The status codes 200 to 399 mean success. Redirects are followed if they stay on
 * the same host. A redirect to another host means success with a warning.
 * @param pod the port to connect to, and the address of the pod, which is used if the probe specifies no host
 * @throws {Error} if there is no response within the timeout
 * @throws {ProbeError} if the body of the response breaks off
 */
export async function sendHttpProbe(
  pod: { readonly host: string; readonly port: number },
  { scheme = 'HTTP', host, path = '', httpHeaders = [] }: HTTPGetAction,
  timeoutMs: number,
): Promise<ProbeOutcome> {
  const origin = `${scheme.toLowerCase()}://${joinHostPort(host || pod.host, pod.port)}`;
  const headers: Record<string, string> = {
    'User-Agent': `kube-probe/${kubernetesVersion.short}`,
    Accept: '*/*',
    Connection: 'close',
  };
  for (const header of httpHeaders) headers[header.name] = header.value;
  const deadlineMs = performance.now() + timeoutMs;
  // URL for messages. It contains the default port, as in Go, although the class URL removes it.
  let displayUrl = path.startsWith('/') ? origin + path : `${origin}/${path}`;
  let url = new URL(displayUrl);
  for (let requests = 1; ; requests += 1) {
    const { status, location, body } = await get(url, displayUrl, headers, deadlineMs - performance.now());
    const next = redirects.has(status) && location ? new URL(location, url) : undefined;
    if (next === undefined || next.hostname !== url.hostname) {
      if (status >= 200 && status < 300) return { ok: true, message: body };
      if (status >= 300 && status < 400) {
        return { ok: true, message: body, warning: `Probe terminated redirects, Response body: ${body}` };
      }
      return { ok: false, message: httpStatusMessage(status) };
    }
    if (requests === maxRequests) throw new Error(`Get "${next.href}": stopped after ${maxRequests} redirects`);
    url = next;
    displayUrl = next.href;
  }
}

/**
 * Sends the GET request of a lifecycle hook. As in upstream, every response is a success, and a server without TLS gets
 * the request of an HTTPS hook again in plain text.
 * @throws {Error} if there is no response within the timeout
 */
export async function sendHttpHook(
  pod: { readonly host: string; readonly port: number },
  action: HTTPGetAction,
  timeoutMs: number,
): Promise<ProbeOutcome> {
  try {
    return { ok: true, message: (await sendHttpProbe(pod, action, timeoutMs)).message };
  } catch (error) {
    if (error instanceof ProbeError) return { ok: true, message: error.message };
    const lacksTls = /wrong version number|packet length too long/.test(String((error as Error).cause));
    if (action.scheme !== 'HTTPS' || !lacksTls) throw error;
  }
  const httpHeaders = action.httpHeaders?.filter(({ name }) => name.toLowerCase() !== 'authorization');
  const outcome = await sendHttpHook(pod, { ...action, scheme: 'HTTP', httpHeaders }, timeoutMs);
  return { ...outcome, warning: httpFallbackMessage(joinHostPort(action.host || pod.host, pod.port)) };
}

async function get(
  url: URL,
  displayUrl: string,
  headers: Readonly<Record<string, string>>,
  timeoutMs: number,
): Promise<HttpResponse> {
  const isHttps = url.protocol === 'https:';
  const send = isHttps ? httpsRequest : httpRequest;
  let received: IncomingMessage | undefined;
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      const options = { headers, ...parserOptions, ...(isHttps ? httpsOptions() : httpOptions) };
      const request = send(url, options, (response) => {
        received = response;
        readBody(response).then(
          (body) => resolve({ status: response.statusCode ?? 0, location: response.headers.location, body }),
          reject,
        );
      });
      const giveUp = (): void => void request.destroy(timeoutError(received !== undefined));
      timer = setTimeout(giveUp, timerDelayMs(Math.ceil(timeoutMs))).unref();
      request.on('error', (error) => {
        // Bytes after a complete response do not change its result.
        if (received?.complete !== true) reject(error);
      });
      // Without this listener, the status code 101 would end the request with neither a response nor an error.
      request.on('upgrade', ({ statusCode = 0 }, socket) => {
        socket.destroy();
        resolve({ status: statusCode, location: undefined, body: '' });
      });
      request.end();
    });
  } catch (error) {
    if (received !== undefined)
      throw new ProbeError(`Get "${displayUrl}": reading the body: ${(error as Error).message}`, { cause: error });
    throw new Error(`Get "${displayUrl}": ${formatDialError(error)}`, { cause: error });
  } finally {
    clearTimeout(timer);
  }
}

function httpsOptions(): RequestOptions & { readonly secureContext: SecureContext } {
  secureContext ??= createSecureContext({ ecdhCurve: keyExchanges });
  return { agent: false, secureContext, rejectUnauthorized: false };
}

/** Returns the message that Go would print. */
function timeoutError(hasResponse: boolean): Error {
  return new Error(
    `context deadline exceeded${hasResponse ? '' : ' (Client.Timeout exceeded while awaiting headers)'}`,
  );
}

function readBody(response: IncomingMessage): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    response.on('data', (chunk: Buffer) => {
      text += chunk.toString();
      if (text.length > maxBodyBytes) response.destroy();
    });
    response.on('error', reject);
    response.on('close', () => resolve(text));
  });
}

/** Returns the error message that Go would print for a failed connection, because upstream's events contain it. */
export function formatDialError(error: unknown): string {
  // A host with several addresses gives one error for each.
  if (error instanceof AggregateError) return formatDialError(error.errors[0]);
  const {
    code,
    address = '',
    port = '',
    message,
  } = error as NodeJS.ErrnoException & { address?: string; port?: number };
  const target = `dial tcp ${joinHostPort(address, port)}`;
  if (code === 'ECONNREFUSED') return `${target}: connect: connection refused`;
  if (code === 'EHOSTUNREACH') return `${target}: connect: no route to host`;
  return message;
}
