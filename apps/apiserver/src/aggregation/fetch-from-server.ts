import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import type { User } from '../request/context.ts';
import type { BackendConnector, BackendEndpoint } from '../streaming/connector.ts';
import type { ConnectionCheck } from './connection-check.ts';

export interface BufferedResponse {
  status: number;
  headers: IncomingHttpHeaders;
  body: Buffer;
}

const maxReplyBytes = 4 * 1024 * 1024;
const timeoutMs = 5_000;
/**
 * The headers that identify the apiserver in its own requests to aggregated API servers. As in upstream, it may read
 * everything that they serve.
 */
const aggregator = frontProxyHeaders({ name: 'system:kube-aggregator', groups: ['system:masters'] });

/**
 * Sends a request of the apiserver itself to an aggregated API server, and reads the whole response. Throws if it is
 * incomplete or takes too long.
 */
export async function fetchFromServer(
  { connector, check }: { connector: BackendConnector; check: ConnectionCheck },
  endpoint: BackendEndpoint,
  path: string,
  headers: OutgoingHttpHeaders,
  stopping: AbortSignal,
): Promise<BufferedResponse> {
  const signal = AbortSignal.any([stopping, AbortSignal.timeout(timeoutMs)]);
  const sent = connector.open(endpoint, {
    method: 'GET',
    path,
    headers: { accept: 'application/json', ...aggregator, ...headers },
    // Use a new connection, because an idle one may lead to a server that is gone.
    upgrade: true,
    signal,
  });
  check.guard(sent, endpoint);
  const answered = new Promise<IncomingMessage>((resolve, reject) => {
    sent.once('response', resolve);
    sent.once('error', reject);
  });
  sent.end();
  const reply = await answered;
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of reply as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxReplyBytes) throw new Error(`the response is longer than ${maxReplyBytes} bytes`);
    chunks.push(chunk);
  }
  return { status: reply.statusCode ?? 0, headers: reply.headers, body: Buffer.concat(chunks) };
}

/**
 * Returns the headers in which a front proxy sends the user. The ConfigMap extension-apiserver-authentication contains
 * their names.
 */
export function frontProxyHeaders({ name, uid, groups, extra = {} }: User): OutgoingHttpHeaders {
  const headers: OutgoingHttpHeaders = { 'x-remote-user': asBytes(name) };
  if (uid !== undefined && uid !== '') headers['x-remote-uid'] = asBytes(uid);
  if (groups.length > 0) headers['x-remote-group'] = groups.map(asBytes);
  for (const [key, values] of Object.entries(extra)) headers[`x-remote-extra-${escapeKey(key)}`] = values.map(asBytes);
  return headers;
}

/** Encodes a header value as UTF-8, which Go expects. Node writes each character of the result as one byte. */
function asBytes(value: string): string {
  return Buffer.from(value).toString('latin1');
}

/** Percent-encodes all characters that a header name cannot contain (RFC 9110, token). */
function escapeKey(key: string): string {
  return asBytes(key).replace(
    /[^!#$&'*+\-.^_`|~0-9A-Za-z]/g,
    (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  );
}
