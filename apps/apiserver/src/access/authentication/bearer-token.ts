import type { IncomingHttpHeaders } from 'node:http';

/** The token of a request, or `malformed` if the request contains an invalid one. */
export type BearerToken = { readonly token: string } | 'malformed';

const protocolPrefix = 'base64url.bearer.authorization.k8s.io.';

/**
 * Returns the token of a request and removes it from the headers. Browsers cannot set the Authorization header for a
 * WebSocket, so they send the token in a subprotocol.
 */
export function takeBearerToken(headers: IncomingHttpHeaders): BearerToken | undefined {
  const { authorization } = headers;
  if (typeof authorization === 'string') {
    const [scheme = '', token = ''] = authorization.trim().split(' ');
    if (scheme.toLowerCase() === 'bearer') {
      delete headers.authorization;
      if (token !== '') return { token };
    }
  }
  return isWebSocket(headers) ? protocolToken(headers) : undefined;
}

function isWebSocket({ upgrade, connection }: IncomingHttpHeaders): boolean {
  return upgrade?.toLowerCase() === 'websocket' && (connection ?? '').toLowerCase().includes('upgrade');
}

function protocolToken(headers: IncomingHttpHeaders): BearerToken | undefined {
  const protocols = (headers['sec-websocket-protocol'] ?? '').split(',').map((text) => text.trim());
  const carriers = protocols.filter((text) => text.startsWith(protocolPrefix));
  if (carriers.length === 0) return undefined;
  const others = protocols.filter((text) => !text.startsWith(protocolPrefix));
  headers['sec-websocket-protocol'] = others.join(', ');
  // The server must not select the subprotocol with the token. A browser closes the connection if the server selects
  // none, so the client has to offer another one.
  if (carriers.length > 1 || others.length === 0) return 'malformed';
  const encoded = carriers[0]!.slice(protocolPrefix.length);
  if (!/^[A-Za-z0-9_-]+$/.test(encoded)) return 'malformed';
  const token = Buffer.from(encoded, 'base64url');
  const text = token.toString();
  return text === '' || !Buffer.from(text).equals(token) ? 'malformed' : { token: text };
}
