import type { Query } from './request.ts';

/** Returns a URL without the trailing slash that the URL class adds if there is no path. */
export function baseUrl({ href, pathname }: URL): string {
  return pathname === '/' ? href.slice(0, -1) : href;
}

/** Parses the address of a server. Text that is not a URL by itself gets the scheme https. */
export function parseServer(text: string): URL {
  const url = URL.parse(text) ?? URL.parse(`https://${text}`);
  if (url === null || (url.protocol !== 'https:' && url.protocol !== 'http:')) {
    throw new Error(`server ${JSON.stringify(text)} is not an http or https URL`);
  }
  return url;
}

/** Parses the URL of a proxy. The error does not repeat the text, which can contain a password. */
export function parseProxy(text: string): URL {
  const url = URL.parse(text);
  if (url === null || url.hostname === '' || !['http:', 'https:', 'socks5:'].includes(url.protocol)) {
    throw new Error("invalid 'proxy-url': it must have a host, and the scheme http, https, or socks5");
  }
  return url;
}

/**
 * Returns the path and query of a request, below the path of the server's URL. The URLs of servers behind a reverse
 * proxy can have a path.
 */
export function pathOnServer(server: URL, path: string, query: Query | undefined): string {
  const base = server.pathname === '/' ? path : server.pathname.replace(/\/$/, '') + path;
  const pairs = new URLSearchParams();
  for (const [key, value] of Object.entries(query ?? {})) {
    if (typeof value === 'string') pairs.append(key, value);
    else for (const item of value ?? []) pairs.append(key, item);
  }
  const text = pairs.toString();
  if (text === '') return base;
  return base + (base.includes('?') ? '&' : '?') + text;
}
