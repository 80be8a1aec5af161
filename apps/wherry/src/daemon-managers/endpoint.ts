import http from 'node:http';
import https from 'node:https';

/**
 * Requests a local health endpoint without verifying its certificate.
 * @param onConnect called when the connection is open
 * @returns the status code, or the reason why there is no response
 */
export function requestEndpoint(
  url: string,
  timeoutMs: number,
  onConnect: () => void = () => undefined,
): Promise<number | Error> {
  const options = {
    headers: { 'user-agent': 'wherry' },
    timeout: timeoutMs,
    rejectUnauthorized: false,
    agent: false as const,
  };
  return new Promise((resolve) => {
    const request = (url.startsWith('https:') ? https : http).get(url, options, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    });
    request.on('socket', (socket) => socket.once('connect', onConnect));
    request.on('timeout', () => request.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)));
    request.on('error', resolve);
  });
}
