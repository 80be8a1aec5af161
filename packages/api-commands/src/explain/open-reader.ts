import type { RestClient } from '@wherry/client';
import type { Invocation, Io } from '@wherry/command-line';
import type { Get } from '@wherry/diagnosis';

/** A node that does not answer must not hold up the diagnosis. */
const nodeTimeoutMs = 10_000;

interface Reader {
  get: Get;
  nowMs: number;
}

/** Returns the time of the cluster, and a function that can only read from it. */
export async function openReader({ session, io }: Pick<Invocation, 'session' | 'io'>): Promise<Reader> {
  return await readerOf(await session.client(), session.timeoutMs, io);
}

export async function readerOf(
  client: RestClient,
  timeoutMs: number | undefined,
  io: Pick<Io, 'signal' | 'now'>,
): Promise<Reader> {
  const send = (path: string, accept?: string) =>
    client.raw({
      method: 'GET',
      path,
      accept,
      timeoutMs: path.includes('/log?') || path.includes('/proxy/stats/') ? nodeTimeoutMs : timeoutMs,
      signal: io.signal,
    });
  // The ages of objects refer to the cluster's clock, which may differ from that of a laptop.
  const { headers } = await send('/version');
  const skewMs = Date.parse(headers.date ?? '') - Date.now();
  const nowMs = io.now().getTime() + (Math.abs(skewMs) > 2_000 ? skewMs : 0);
  const get = async (path: string, accept?: string): Promise<unknown> => {
    const response = await send(path, accept);
    const text = response.body.toString('utf8');
    return response.headers['content-type']?.includes('json') ? JSON.parse(text) : text;
  };
  return { get, nowMs };
}
