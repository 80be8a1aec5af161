import type { Endpoints } from '@wherry/api';
import { type ClientConfig, RestClient } from '@wherry/client';
import { type ClockDifference, compareClock } from '../doctor/host-facts.ts';

const timeoutMs = 4_000;

export interface ApiserverHealth {
  server: string;
  ready: boolean;
  version?: string | undefined;
  /** Difference between the server's clock and the clock of this host. */
  clock?: Omit<ClockDifference, 'source'> | undefined;
  tookMs: number;
  problem?: string | undefined;
}

/** Checks all apiservers in the kubeconfig and in the endpoints of the Service default/kubernetes. */
export async function checkApiservers(config: ClientConfig): Promise<ApiserverHealth[]> {
  const known = [...new Set(config.servers.map((server) => new URL(server).origin))];
  const checkAll = (servers: readonly string[]): Promise<ApiserverHealth[]> =>
    Promise.all(servers.map((server) => checkApiserver({ ...config, servers: [server] }, server)));
  const others = async (): Promise<ApiserverHealth[]> =>
    await checkAll([...new Set(await registeredApiservers(config))].filter((server) => !known.includes(server)));
  return (await Promise.all([checkAll(known), others()])).flat();
}

async function registeredApiservers(config: ClientConfig): Promise<string[]> {
  await using client = new RestClient(config);
  try {
    const path = '/api/v1/namespaces/default/endpoints/kubernetes';
    const { subsets } = await client.request<Endpoints>({ method: 'GET', path, timeoutMs: timeoutMs });
    return (subsets ?? []).flatMap(({ addresses, ports }) =>
      (addresses ?? []).flatMap(({ ip }) => (ports ?? []).map(({ port }) => `https://${ip}:${port}`)),
    );
  } catch {
    // The endpoints cannot be read without a running apiserver or without permission. The apiservers in the kubeconfig
    // are checked anyway, and report the reason.
    return [];
  }
}

async function checkApiserver(config: ClientConfig, server: string): Promise<ApiserverHealth> {
  const startedAt = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - startedAt);
  await using client = new RestClient(config);
  try {
    const [version, readyz] = await Promise.all([
      client.request<{ gitVersion: string }>({ method: 'GET', path: '/version', timeoutMs: timeoutMs }),
      checkReadiness(client),
    ]);
    return { server, version: version.gitVersion, ...readyz, tookMs: elapsedMs() };
  } catch (error) {
    return { server, ready: false, problem: (error as Error).message, tookMs: elapsedMs() };
  }
}

/** Checks /readyz. The response of an apiserver that is not ready lists the failed checks. */
async function checkReadiness(client: RestClient): Promise<Pick<ApiserverHealth, 'ready' | 'clock' | 'problem'>> {
  const request = { method: 'GET', path: '/readyz', query: { verbose: '' }, timeoutMs: timeoutMs } as const;
  try {
    const requestedAt = Date.now();
    const { headers } = await client.raw(request);
    return { ready: true, clock: compareClock(headers['date'], requestedAt, Date.now()) };
  } catch (error) {
    return { ready: false, problem: `/readyz: ${(error as Error).message.split('\n')[0]}` };
  }
}
