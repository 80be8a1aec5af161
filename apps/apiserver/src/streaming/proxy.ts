import type { IncomingMessage } from 'node:http';
import { Transform, type Duplex } from 'node:stream';
import { createDeflate, createGunzip, createGzip, createInflate } from 'node:zlib';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Answer, RequestContext, Response } from '../request/context.ts';
import { admitConnection } from './admit-connection.ts';
import { hostAndPort, type BackendConnector } from './connector.ts';
import { forwardRequest, sendBackendResponse } from './forward.ts';
import { forwardedResponseHeaders } from './forwarded-headers.ts';
import { proxyHeaders, resolveProxyTarget, type ProxyTarget } from './proxy-target.ts';
import { HtmlRewriter, rewriteUrl, type LinkRules } from './rewrite-links.ts';
import type { AddressOptions } from './target.ts';

/** Time limit for the response headers of a backend. Applications may take long to respond. */
const answerTimeoutMs = 10 * 60_000;

/**
 * Handles nodes/proxy, pods/proxy and services/proxy. Forwards the request to the backend and the response to the
 * client.
 */
export async function proxyRequest(
  context: RequestContext,
  registry: ServerRegistry,
  connector: BackendConnector,
  options: AddressOptions,
): Promise<Answer> {
  const { incoming, method } = context;
  const { url } = await admitConnection(registry, context, incoming.url ?? '');
  const proxied = await resolveProxyTarget(registry, context.info, url, options);
  // Redirect to the path with a trailing slash. Without it, relative links in pages would not lead through the proxy.
  if (proxied.bare && (method === 'GET' || method === 'HEAD')) {
    const query = url.includes('?') ? url.slice(url.indexOf('?')) : '';
    return { status: 301, contentType: 'text/plain', body: '', headers: { location: `${proxied.prefix}/${query}` } };
  }
  const { endpoint, path } = proxied;
  const headers = proxyHeaders(incoming, proxied);
  const reply = await forwardRequest(context, connector, { endpoint, path, headers }, answerTimeoutMs);
  return { stream: (response) => relay(reply, response, method, linkRules(context, proxied)) };
}

function linkRules(context: RequestContext, { endpoint, prefix }: ProxyTarget): LinkRules {
  const own = context.headers.host;
  const hosts = [hostAndPort(endpoint), ...(typeof own === 'string' ? [own.toLowerCase()] : [])];
  if (endpoint.port === (endpoint.scheme === 'https' ? 443 : 80)) hosts.push(endpoint.host);
  return { prefix, hosts };
}

function relay(reply: IncomingMessage, response: Response, method: string, rules: LinkRules): Promise<void> {
  const headers = forwardedResponseHeaders(reply.headers);
  if (typeof headers['location'] === 'string') headers['location'] = rewriteUrl(headers['location'], rules);
  const steps = method === 'HEAD' ? [] : rewriting(reply, rules);
  if (steps.length > 0 || /^text\/html\b/i.test(reply.headers['content-type'] ?? '')) delete headers['content-length'];
  return sendBackendResponse(reply, response, headers, steps);
}

/**
 * Returns the streams that rewrite the links of an HTML page. Compressed pages are decompressed and compressed again.
 * Pages with an unknown encoding stay unchanged.
 */
function rewriting(reply: IncomingMessage, rules: LinkRules): Duplex[] {
  if (!/^text\/html\b/i.test(reply.headers['content-type'] ?? '')) return [];
  const rewriter = new HtmlRewriter(rules);
  const rewrite = new Transform({
    transform: (chunk: Buffer, _encoding, done) => done(null, rewriter.push(chunk)),
    flush: (done) => done(null, rewriter.flush()),
  });
  switch ((reply.headers['content-encoding'] ?? '').toLowerCase()) {
    case '':
    case 'identity':
      return [rewrite];
    case 'gzip':
      return [createGunzip(), rewrite, createGzip()];
    case 'deflate':
      return [createInflate(), rewrite, createDeflate()];
    default:
      return [];
  }
}
