import type { IncomingHttpHeaders } from 'node:http';

export interface RequestHead {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  /** The header fields as the client has sent them. Each name is followed by its value. */
  readonly fields: string[];
}

/** Headers that cannot be repeated. As in Node's HTTP/1.1 server, only the first value is used. */
const single = new Set([
  'age',
  'authorization',
  'content-length',
  'content-type',
  'etag',
  'expires',
  'from',
  'host',
  'if-modified-since',
  'if-unmodified-since',
  'last-modified',
  'location',
  'max-forwards',
  'proxy-authorization',
  'referer',
  'retry-after',
  'server',
  'user-agent',
]);

/** Connection-specific headers, which HTTP/2 forbids (RFC 9113, section 8.2.2). */
const forbidden = new Set(['connection', 'keep-alive', 'proxy-connection', 'transfer-encoding', 'upgrade']);
const invalidName = /[^!#$%&'*+\-.^_`|~0-9a-z]/;
// oxlint-disable-next-line no-control-regex
const invalidValue = /[\0\r\n]/;

/** An object without inherited properties, because headers may have any name. `Object.create(null)` is slower. */
const Headers = function () {} as unknown as new () => IncomingHttpHeaders;
Headers.prototype = Object.create(null);

/** Parses the header fields of a request. Returns undefined if they are malformed (RFC 9113, section 8.3). */
export function parseRequestHead(fields: string[]): RequestHead | undefined {
  const pseudo: Record<string, string> = {};
  const headers = new Headers();
  let at = 0;
  for (; at < fields.length && fields[at]!.startsWith(':'); at += 2) {
    const name = fields[at]!;
    if (!pseudoNames.has(name) || pseudo[name] !== undefined) return undefined;
    pseudo[name] = fields[at + 1]!;
  }
  const { ':method': method, ':path': url, ':scheme': scheme, ':authority': authority } = pseudo;
  if (!method || !url || !scheme || invalidValue.test(url)) return undefined;
  if (authority !== undefined) headers.host = authority;
  for (let next = at; next < fields.length; next += 2) {
    const name = fields[next]!;
    const value = fields[next + 1]!;
    if (!isValid(name, value)) return undefined;
    add(headers, name, value);
  }
  return { method, url, headers, fields };
}

const pseudoNames = new Set([':method', ':path', ':scheme', ':authority']);

/** Cache of valid header names, because most requests have the same ones. */
const valid = new Set<string>();
const maxValid = 500;

function isValid(name: string, value: string): boolean {
  if (invalidValue.test(value) || (name === 'te' && value !== 'trailers')) return false;
  if (valid.has(name)) return true;
  if (name === '' || invalidName.test(name) || forbidden.has(name)) return false;
  if (valid.size < maxValid) valid.add(name);
  return true;
}

function add(headers: IncomingHttpHeaders, name: string, value: string): void {
  const before = headers[name];
  if (before === undefined) headers[name] = name === 'set-cookie' ? [value] : value;
  else if (Array.isArray(before)) before.push(value);
  else if (!single.has(name)) headers[name] = `${before}${name === 'cookie' ? '; ' : ', '}${value}`;
}
