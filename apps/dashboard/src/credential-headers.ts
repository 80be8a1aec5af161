import type { IncomingHttpHeaders } from 'node:http';

/** Headers with the credentials for the apiserver. */
export type Credentials = Readonly<Record<string, string>>;

/** Browsers cannot add headers to WebSockets, so the key is sent as a protocol with this prefix. */
export const keyProtocol = 'session-key.wherry.io.';

/** Returns the key of the session that a request has, or an empty string. */
export function readSessionKey(headers: IncomingHttpHeaders): string {
  const protocol = readProtocols(headers).find((name) => name.startsWith(keyProtocol));
  return protocol?.slice(keyProtocol.length) ?? String(headers['x-wherry-session-key'] ?? '');
}

/** Returns the protocols that the request for a WebSocket offers. */
export function readProtocols(headers: IncomingHttpHeaders): string[] {
  return headers['sec-websocket-protocol']?.split(',').map((name) => name.trim()) ?? [];
}
