import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, get } from 'node:https';
import { readStream, trustAnchors } from '@wherry/basics';

const timeoutMs = 10_000;
const maxBytes = 1024 * 1024;
const maxRedirects = 10;
const redirectCodes = new Set([301, 302, 303, 307, 308]);

/**
 * Downloads a JSON document of at most 1 MiB. It follows redirects to HTTPS, and uses HTTPS_PROXY and NO_PROXY.
 * @param ca CA bundle for verifying the servers (PEM). If absent, the root CAs of the host are used.
 * @throws {Error} for a failed request, a status other than 200 and invalid JSON
 */
export async function fetchJson(first: string, ca: string | undefined): Promise<unknown> {
  const signal = AbortSignal.timeout(timeoutMs);
  // The signal does not reach a tunnel that a proxy has not confirmed yet. The timeout of the agent closes it.
  const agent = new Agent({ ...trustAnchors(ca), proxyEnv: process.env, timeout: timeoutMs });
  try {
    for (let url = new URL(first), redirects = 0; redirects <= maxRedirects; redirects++) {
      // Errors are reported by `once` before the response begins, and by the response's stream afterwards.
      const request = get(url, { agent, signal }).on('error', () => undefined);
      const [response] = (await once(request, 'response', { signal })) as [IncomingMessage];
      const { statusCode = 0, headers } = response;
      if (statusCode === 200)
        return JSON.parse(String(await readStream(response, maxBytes, `${url.href}: the response is too large`)));
      if (!redirectCodes.has(statusCode) || !headers.location) throw new Error(`${url.href}: ${statusCode}`);
      url = new URL(headers.location, url);
      if (url.protocol !== 'https:') throw new Error(`${first} redirects to ${url.href}, which does not use https`);
    }
    throw new Error(`${first}: stopped after ${maxRedirects} redirects`);
  } catch (error) {
    // Clients can see the message, and Node puts the URL of the proxy into it, with its password.
    throw new Error((error as Error).message.replaceAll(/\/\/[^/@\s]*@/g, '//'));
  } finally {
    agent.destroy();
  }
}
