import type { IncomingHttpHeaders } from 'node:http';

/**
 * Host names that always mean this host. A website can let its own domain point to 127.0.0.1, but it cannot use these
 * names.
 */
const loopbackHosts: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '[::1]']);

/**
 * Detects requests that another web site caused. The cookie alone does not prevent them, because all ports of a host
 * share their cookies. @returns the reason to reject the request, or undefined
 */
export function findForeignOrigin(headers: IncomingHttpHeaders): string | undefined {
  const { host = '', origin } = headers;
  if (origin !== undefined && (!URL.canParse(origin) || new URL(origin).host !== host))
    return `the origin ${JSON.stringify(origin)} is not allowed`;
  const site = headers['sec-fetch-site'] ?? 'same-origin';
  // A link on another site may open the page. It then has no cookie.
  const opensPage = headers['sec-fetch-mode'] === 'navigate' && headers['sec-fetch-dest'] === 'document';
  if (site !== 'same-origin' && site !== 'none' && !opensPage) return 'requests of other web sites are not allowed';
  return undefined;
}

/**
 * Whether a request was sent to a host name that always means this host. This excludes websites whose own domain points
 * to this host (DNS rebinding).
 */
export function isLoopbackHost({ host = '' }: IncomingHttpHeaders): boolean {
  return URL.canParse(`http://${host}`) && loopbackHosts.has(new URL(`http://${host}`).hostname);
}

/**
 * Whether a browser would show the response or run it as a script. Responses of the cluster can contain anything, for
 * example the web page of a pod, and would have the rights of the dashboard.
 */
export function isActiveContent(headers: IncomingHttpHeaders): boolean {
  const destination = headers['sec-fetch-dest'] ?? 'empty';
  return destination !== 'empty' && destination !== 'websocket';
}
