import { parseRoundedJson } from '@wherry/apimachinery';
import { defaultLiveness } from '../transport/http2-transport.ts';
import type { Connect } from '../transport/server-pool.ts';
import { ConnectionError, type Transport } from '../transport/transport.ts';
import type { Credentials } from './credentials.ts';
import type { Query } from './request.ts';
import { readBody, toResponseError } from './response.ts';
import { baseUrl, pathOnServer } from './server-url.ts';

export type VerifyServer = (get: ServerReader, server: string, askOthers: AskOtherServers) => Promise<void>;

/** Returns the parsed response of one server. @throws {StatusError | ConnectionError} */
export type ServerReader = <T>(path: string, query?: Query) => Promise<T>;

/** Reads from each of the client's other servers. Returns the results of those that have answered. */
export type AskOtherServers = <T>(read: (get: ServerReader) => Promise<T>) => Promise<T[]>;

interface Verification {
  readonly verify: VerifyServer | undefined;
  readonly credentials: Credentials;
  /** Returns the client's current list of servers. */
  readonly servers: () => readonly URL[];
}

const otherServerTiming = { connectTimeoutMs: 3_000, liveness: defaultLiveness };
const verificationTimeoutMs = 10_000;

/** Returns a function that connects like `open`, but hands out a connection only after `verify` has accepted it. */
export function withVerification(open: Connect, { verify, credentials, servers }: Verification): Connect {
  return async (server, timing) => {
    const transport = await open(server, timing);
    const askOthers: AskOtherServers = (read) => {
      const others = servers().filter(({ href }) => href !== server.href);
      return askServers(others, open, credentials, read);
    };
    try {
      await verify?.(readerOf(transport, server, credentials), baseUrl(server), askOthers);
      return transport;
    } catch (cause) {
      transport.close();
      // The callers must not take a status such as NotFound for the response to their own request.
      throw new ConnectionError(server.origin, `${server.origin}: ${(cause as Error).message}`, {
        sent: false,
        cause,
      });
    }
  };
}

async function askServers<T>(
  others: readonly URL[],
  open: Connect,
  credentials: Credentials,
  read: (get: ServerReader) => Promise<T>,
): Promise<T[]> {
  const results = await Promise.allSettled(
    others.map(async (server) => {
      const transport = await open(server, otherServerTiming);
      return await read(readerOf(transport, server, credentials)).finally(() => transport.close());
    }),
  );
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}

function readerOf(transport: Transport, server: URL, credentials: Credentials): ServerReader {
  return async <T>(path: string, query?: Query): Promise<T> => {
    const headers = { ...(await credentials.headers()), accept: 'application/json' };
    const signal = AbortSignal.timeout(verificationTimeoutMs);
    const response = await transport.request({
      method: 'GET',
      path: pathOnServer(server, path, query),
      headers,
      signal,
    });
    const body = await readBody(response, signal);
    if (response.status >= 400) throw toResponseError(response, body);
    return parseRoundedJson(body.toString('utf8')) as T;
  };
}
