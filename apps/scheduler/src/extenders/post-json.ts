import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import { readStream } from '@wherry/basics';
import type { ExtenderSettings } from '../configuration/configuration.ts';

// A static import of node:http would also load Node's WebSocket client.
const { Agent: HttpAgent, request: httpRequest } = process.getBuiltinModule('node:http');

/** Maximum size of a response. The nodes of a large cluster take about 50 MB. */
const maxResponseBytes = 256 * 1024 * 1024;

/**
 * Sends a POST request for a verb of an extender, such as `filter`. Returns the parsed response. @throws {Error} after
 * a failure or timeout
 */
export type PostJson = (verb: string, body: unknown, signal: AbortSignal) => Promise<unknown>;

/**
 * Returns a function that sends requests to an extender. It only uses the configured URL and follows no redirects.
 * @throws {Error} if a certificate or key file cannot be read
 */
export async function connectExtender(settings: ExtenderSettings): Promise<PostJson> {
  const { urlPrefix, timeoutMs, tlsConfig = {} } = settings;
  const isHttps = urlPrefix.startsWith('https:');
  const pem = async (data: string | undefined, file: string | undefined): Promise<string | undefined> => {
    if (data !== undefined) return Buffer.from(data, 'base64').toString();
    return file ? readFile(file, 'utf8') : undefined;
  };
  const tls = {
    ca: await pem(tlsConfig.caData, tlsConfig.caFile),
    cert: await pem(tlsConfig.certData, tlsConfig.certFile),
    key: await pem(tlsConfig.keyData, tlsConfig.keyFile),
    ...(tlsConfig.serverName ? { servername: tlsConfig.serverName } : {}),
    rejectUnauthorized: tlsConfig.insecure !== true,
  };
  const agent = isHttps ? new HttpsAgent({ keepAlive: true, ...tls }) : new HttpAgent({ keepAlive: true });
  if (isHttps) agent.createConnection = (await import('@wherry/pki/verify')).connectVerified;
  const send = isHttps ? httpsRequest : httpRequest;
  return async (verb, body, signal) => {
    const url = `${urlPrefix.replace(/\/+$/, '')}/${verb}`;
    const text = JSON.stringify(body);
    const headers = { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) };
    const limit = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        send(url, { method: 'POST', agent, headers, signal: limit }, resolve).on('error', reject).end(text);
      });
      if (response.statusCode !== 200) {
        response.resume();
        throw new Error(`failed ${verb} with extender at URL ${url}, code ${response.statusCode ?? 0}`);
      }
      const tooLarge = `the response of the extender is larger than ${maxResponseBytes} bytes`;
      return JSON.parse(String(await readStream(response, maxResponseBytes, tooLarge)));
    } catch (error) {
      if (limit.aborted && !signal.aborted) throw new Error(`Post "${url}": no response after ${timeoutMs / 1_000}s`);
      if (error instanceof SyntaxError)
        throw new Error(`extender at URL ${url} returned invalid JSON: ${error.message}`);
      throw error;
    }
  };
}
