import type { IncomingHttpHeaders } from 'node:http';
import type { RestClient } from '@wherry/client';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Credentials } from '../credential-headers.ts';

/** Maximum size of a request body. It is slightly more than the limit of the apiserver, which is 3 MiB. */
export const maxBodyBytes: number = 4 << 20;

/** Request headers that are forwarded to the apiserver. Cookies and credentials of the browser are not forwarded. */
const requestHeaders = ['accept', 'content-type', 'if-none-match'] as const;
const responseHeaders = ['content-type', 'etag', 'retry-after', 'warning', 'audit-id'] as const;

/** Sends a request of the page to the apiserver, and its response to the page as it arrives. */
export async function forwardRequest(
  client: RestClient,
  request: FastifyRequest,
  reply: FastifyReply,
  { path, credentials }: { readonly path: string; readonly credentials: Credentials },
): Promise<FastifyReply> {
  const disconnected = new AbortController();
  reply.raw.once('close', () => disconnected.abort());
  const { status, headers, body } = await client.forward({
    method: request.method,
    path,
    headers: { ...pick(request.headers, requestHeaders), ...credentials },
    body: request.body as Buffer | undefined,
    signal: disconnected.signal,
  });
  return reply
    .code(status)
    .headers({
      ...pick(headers, responseHeaders),
      'cache-control': 'no-store',
      // If a browser should ever show the response, its scripts do not run.
      'content-security-policy': "default-src 'none'; sandbox",
    })
    .send(body);
}

export function pick(headers: IncomingHttpHeaders, names: readonly string[]): Record<string, string | string[]> {
  const picked: Record<string, string | string[]> = {};
  for (const name of names) {
    const value = headers[name];
    if (value !== undefined) picked[name] = value;
  }
  return picked;
}
