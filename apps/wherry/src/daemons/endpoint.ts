import https from 'node:https';
import { createSecureContext, type SecureContext } from 'node:tls';

// An import would also load Node's WebSocket client, which needs 4 MiB.
const http = process.getBuiltinModule('node:http');
const maxTextLength = 8_192;
/** All requests share one context without authorities, which saves time and memory. */
let secureContext: SecureContext | undefined;

/**
 * Requests a local health endpoint without verifying its certificate.
 * @param onConnect called when the connection is open
 * @returns the status code, or the reason why there is no response
 */
export async function requestEndpoint(url: string, timeoutMs: number, onConnect?: () => void): Promise<number | Error> {
  const result = await readEndpoint(url, timeoutMs, onConnect);
  return result instanceof Error ? result : result.status;
}

/** Like `requestEndpoint`, but also returns the start of the body. */
export function readEndpoint(
  url: string,
  timeoutMs: number,
  onConnect: () => void = () => undefined,
): Promise<{ status: number; text: string } | Error> {
  secureContext ??= createSecureContext({ ca: [] });
  const options = {
    secureContext,
    headers: { 'user-agent': 'wherry' },
    timeout: timeoutMs,
    rejectUnauthorized: false,
    agent: false as const,
  };
  return new Promise((resolve) => {
    const request = (url.startsWith('https:') ? https : http).get(url, options, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
        if (text.length > maxTextLength) response.destroy();
      });
      response.once('close', () => resolve({ status: response.statusCode ?? 0, text: text.slice(0, maxTextLength) }));
    });
    request.on('socket', (socket) => socket.once('connect', onConnect));
    request.on('timeout', () => request.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)));
    request.on('error', resolve);
  });
}
