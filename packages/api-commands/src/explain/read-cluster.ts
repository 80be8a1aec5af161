import type { Invocation } from '@wherry/command-line';
import { readSnapshot, type ReadOptions, type Snapshot } from '@wherry/diagnosis';
import { lookUpHosts, parseCertificate } from './ingress-probes.ts';

/** A node that does not answer must not hold up the diagnosis. */
const nodeTimeoutMs = 10_000;

/** Reads what a diagnosis needs, with the connection of a command. */
export async function readCluster(
  { session, io }: Pick<Invocation, 'session' | 'io'>,
  options: Omit<ReadOptions, 'nowMs'>,
): Promise<Snapshot> {
  const client = await session.client();

  const send = (path: string, accept?: string) =>
    client.raw({
      method: 'GET',
      path,
      accept,
      timeoutMs: path.includes('/log?') || path.includes('/proxy/stats/') ? nodeTimeoutMs : session.timeoutMs,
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
  return readSnapshot(get, { ...options, nowMs, parseCertificate, lookUpHosts: (names) => lookUpHosts(io, names) });
}
