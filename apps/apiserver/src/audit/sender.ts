import type { IncomingMessage } from 'node:http';
import type { User } from '../request/context.ts';
import { maxName, truncate } from '../request/recorded-text.ts';
import { quoteJson } from './quote-json.ts';
import { remoteAddress, sourceIps } from './source-ips.ts';

/** The fields of an audit event that describe the client, as JSON. */
export interface FormattedSender {
  /** The value of `user`, such as `{"username":"admin"}`. */
  readonly user: string;
  /** The fields `sourceIPs` and `userAgent`, with a comma in front. */
  readonly client: string;
}

interface KnownSender extends FormattedSender {
  readonly userAgent: string;
  readonly sender: User | undefined;
}

const maxUserAgent = 1_024;
/**
 * The formatted sender of the last request on each connection. Most requests on a connection have the same sender, and
 * formatting it takes longer than the rest of an event.
 */
const known = new WeakMap<object, KnownSender>();

export function formatSender(request: IncomingMessage, sender: User | undefined): FormattedSender {
  const { headers } = request;
  const userAgent = headers['user-agent'] ?? '';
  // All requests on an HTTP/2 connection have the same socket.
  const { socket } = request;
  const isDirect = headers['x-forwarded-for'] === undefined && headers['x-real-ip'] === undefined;
  if (isDirect) {
    const found = known.get(socket);
    if (found !== undefined && found.userAgent === userAgent && isSameUser(found.sender, sender)) return found;
  }
  const shown = truncate(userAgent, maxUserAgent);
  const addresses = JSON.stringify(sourceIps(headers, remoteAddress(request)));
  const client = `,"sourceIPs":${addresses}${shown === '' ? '' : `,"userAgent":${quoteJson(shown)}`}`;
  const described = { user: formatUser(sender), client, userAgent, sender };
  if (isDirect) known.set(socket, described);
  return described;
}

/** Compares the fields of two users. Authenticators create a new object for each request, so the objects differ. */
function isSameUser(a: User | undefined, b: User | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  if (a.name !== b.name || a.uid !== b.uid || a.extra !== b.extra || a.groups.length !== b.groups.length) return false;
  return a.groups.every((group, index) => group === b.groups[index]);
}

export function formatUser(user: User | undefined): string {
  if (user === undefined) return '{}';
  const { name, uid, groups, extra } = user;
  let text = `{"username":${quoteJson(truncate(name, maxName))}`;
  if (uid !== undefined && uid !== '') text += `,"uid":${quoteJson(uid)}`;
  if (groups.length > 0) text += `,"groups":${JSON.stringify(groups)}`;
  if (extra !== undefined && Object.keys(extra).length > 0) text += `,"extra":${JSON.stringify(extra)}`;
  return `${text}}`;
}
