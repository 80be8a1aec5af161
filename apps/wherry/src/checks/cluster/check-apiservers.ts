import type { ConfigMap, Endpoints } from '@wherry/api';
import { joinHostPort } from '@wherry/basics';
import { type ClientConfig, RestClient } from '@wherry/client';
import { clusterInfoName, clusterInfoNamespace, parseClusterInfo } from '../../certs/bootstrap/cluster-info.ts';
import { type ClusterConfiguration, userUrls } from '../../config/cluster-configuration.ts';
import { type ClockDifference, compareClock } from '../../host/clock.ts';
import { finding, type Finding } from '../../host/finding.ts';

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
  const endpoints = registeredApiservers(config);
  const others = async (): Promise<ApiserverHealth[]> =>
    await checkAll([...new Set(await endpoints)].filter((server) => !known.includes(server)));
  const [own, registered, announced] = await Promise.all([checkAll(known), others(), announcedApiservers(config)]);
  // A single address in cluster-info may be that of a load balancer.
  const isComplete = announced.length > 1 || (await endpoints).some((server) => announced.includes(server));
  // A kubeconfig keeps the address of a control plane that has left or moved.
  const isCurrent = ({ server, ready }: ApiserverHealth): boolean => ready || !isComplete || announced.includes(server);
  return [...own.filter(isCurrent), ...registered];
}

/** Checks that a ready apiserver of this cluster answers on the announced address. */
export async function checkApiAddress(cluster: ClusterConfiguration, config: ClientConfig): Promise<Finding[]> {
  if (cluster.announceEndpoint !== true) return [];
  const [server = ''] = userUrls(cluster, []);
  const { ready, problem } = await checkApiserver({ ...config, servers: [server] }, server);
  const remedy = 'start kube-proxy on a control plane with a ready apiserver, and let no other machine use the address';
  return [finding('API address', ready, { found: server, fatal: true, problem: `${server}: ${problem}`, remedy })];
}

/** Returns the servers in cluster-info, if it can be read. */
async function announcedApiservers(config: ClientConfig): Promise<string[]> {
  const path = `/api/v1/namespaces/${clusterInfoNamespace}/configmaps/${clusterInfoName}`;
  const read = async (access: ClientConfig): Promise<ConfigMap> => {
    await using client = new RestClient(access);
    return await client.request<ConfigMap>({ method: 'GET', path, timeoutMs });
  };
  const { servers, ca, tlsServerName, proxyUrl } = config;
  try {
    // Anonymous clients may read it, but kubelets may not.
    const { data } = await Promise.any([read(config), read({ servers, ca, tlsServerName, proxyUrl })]);
    return parseClusterInfo(data?.['kubeconfig'] ?? '').servers.map((server) => new URL(server).origin);
  } catch {
    // Clusters of `wherry up` have none. Then all servers of the kubeconfig count.
    return [];
  }
}

async function registeredApiservers(config: ClientConfig): Promise<string[]> {
  await using client = new RestClient(config);
  try {
    const path = '/api/v1/namespaces/default/endpoints/kubernetes';
    const { subsets } = await client.request<Endpoints>({ method: 'GET', path, timeoutMs: timeoutMs });
    return (subsets ?? []).flatMap(({ addresses, ports }) =>
      (addresses ?? []).flatMap(({ ip }) => (ports ?? []).map(({ port }) => `https://${joinHostPort(ip, port)}`)),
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
    const { message } = error as Error;
    return { ready: false, problem: `/readyz: ${/\[-\](\S+ failed)/.exec(message)?.[1] ?? message.split('\n')[0]}` };
  }
}
