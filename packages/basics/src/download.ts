import { createHash } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { readStream } from './read-stream.ts';
import { trustAnchors } from './trust-anchors.ts';

const maxRedirects = 10;

export interface DownloadOptions {
  /** The SHA-256 checksum that the content must have, in hexadecimal. */
  readonly sha256?: string;
  /** The authorities to trust (PEM), instead of the public ones. */
  readonly ca?: string | undefined;
  readonly maxBytes: number;
  /** Limit for the whole download, including redirects. */
  readonly timeoutMs: number;
  /** The environment with HTTPS_PROXY, HTTP_PROXY and NO_PROXY. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly signal?: AbortSignal;
}

/**
 * Downloads a file. Without a checksum, a redirect cannot lead from HTTPS to HTTP.
 * @throws {Error} with a reason for users, without the URL
 */
export async function download(url: string, options: DownloadOptions): Promise<Buffer> {
  const { sha256, timeoutMs } = options;
  const timeout = AbortSignal.timeout(timeoutMs);
  const signal = options.signal ? AbortSignal.any([options.signal, timeout]) : timeout;
  let content: Buffer;
  try {
    content = await readFollowingRedirects(new URL(url), { ...options, signal });
  } catch (cause) {
    options.signal?.throwIfAborted();
    throw new Error(timeout.aborted ? `it took longer than ${timeoutMs / 1000} seconds` : reasonOf(cause), { cause });
  }
  const actual = createHash('sha256').update(content).digest('hex');
  if (sha256 !== undefined && actual !== sha256)
    throw new Error(`its SHA-256 checksum is ${actual} instead of ${sha256}`);
  return content;
}

async function readFollowingRedirects(first: URL, options: DownloadOptions): Promise<Buffer> {
  const { env, signal, timeoutMs, maxBytes } = options;
  let url = first;
  for (let redirects = 0; redirects <= maxRedirects; redirects++) {
    if (first.protocol === 'https:' && url.protocol !== 'https:' && options.sha256 === undefined)
      throw new Error(`the server redirected to ${url.origin}, which does not use https`);
    // Static imports would load both protocols into every program that uses this package.
    const protocol = process.getBuiltinModule(url.protocol === 'http:' ? 'node:http' : 'node:https');
    // The signal does not reach a tunnel that a proxy has not confirmed yet. The timeout of the agent closes it.
    const agent = new protocol.Agent({ ...trustAnchors(options.ca), proxyEnv: env, timeout: timeoutMs });
    try {
      const request = protocol.get(url, { agent, signal });
      // Errors are reported by `once` before the response begins, and by the response's stream afterwards.
      request.on('error', () => undefined);
      const [response] = (await once(request, 'response', { signal })) as [IncomingMessage];
      const { statusCode = 0, statusMessage, headers } = response;
      if (statusCode === 200) return await readStream(response, maxBytes, `it is larger than ${maxBytes} bytes`);
      if (statusCode < 300 || statusCode >= 400 || headers.location === undefined)
        throw new Error(`the server responded with ${statusCode} ${statusMessage}`);
      url = new URL(headers.location, url);
    } finally {
      agent.destroy();
    }
  }
  throw new Error(`the server redirected more than ${maxRedirects} times`);
}

function reasonOf(error: unknown): string {
  // A host with several addresses causes one error for each address.
  const { code = '', message } = (error instanceof AggregateError ? error.errors[0] : error) as NodeJS.ErrnoException;
  // Messages about a proxy contain its URL, which can have a password.
  const reason = message.replaceAll(/\/\/\S*@/g, '//');
  const isOffline = /^(ENOTFOUND|EAI_AGAIN|ENETUNREACH|EHOSTUNREACH|ECONNREFUSED|ETIMEDOUT)$/.test(code);
  return isOffline ? `this host seems to be offline (${reason})` : reason;
}
