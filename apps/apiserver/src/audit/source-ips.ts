import type { IncomingMessage } from 'node:http';
import { parseIp } from '@wherry/basics';

/** Maximum number of addresses that are read from X-Forwarded-For. The nearest proxies are at its end. */
const maxForwarded = 16;

/**
 * Returns the IP address of the client or proxy that opened the connection. IPv4 addresses have no `::ffff:` prefix.
 */
export function remoteAddress(request: IncomingMessage): string {
  const remote = request.socket.remoteAddress ?? '';
  return remote.startsWith('::ffff:') ? remote.slice('::ffff:'.length) : remote;
}

/**
 * Returns the IP addresses of the client and its proxies, in upstream's order: X-Forwarded-For, X-Real-Ip, then the
 * address of the connection. Clients can forge all of them except the last one.
 */
export function sourceIps(headers: IncomingMessage['headers'], address: string): string[] {
  const found: string[] = [];
  const forwarded = headers['x-forwarded-for'];
  if (forwarded !== undefined)
    for (const part of String(forwarded).split(',').slice(-maxForwarded))
      if (isAddress(part.trim())) found.push(part.trim());
  const real = headers['x-real-ip'];
  if (typeof real === 'string' && isAddress(real) && !found.includes(real)) found.push(real);
  if (address !== '' && found.at(-1) !== address) found.push(address);
  return found;
}

/** As in upstream, an address with a zone is not accepted. A zone can be any text. */
function isAddress(text: string): boolean {
  return parseIp(text) !== undefined;
}
