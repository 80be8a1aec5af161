import { isDeepStrictEqual } from 'node:util';
import { StatusError } from '@wherry/apimachinery';
import { RestClient } from '../rest/rest-client.ts';
import { clusterServers, parseKubeconfig } from './kubeconfig-file.ts';

const requestTimeoutMs = 10_000;
/** Public ConfigMap with the addresses of the apiservers. Hosts also read it when they join the cluster. */
const clusterInfoPath = '/api/v1/namespaces/kube-public/configmaps/cluster-info';
/** The connection has no watch, and the next read finds out whether it is dead. */
const liveness = { idleMs: 600_000, pingTimeoutMs: requestTimeoutMs };

/**
 * Reads cluster-info from the servers of a client. The requests are anonymous, so the client needs no permission. Their
 * connection stays open, because a TLS handshake costs more than the request.
 */
export class ClusterInfoReader {
  readonly #client: RestClient;
  #anonymous: RestClient | undefined;

  constructor(client: RestClient) {
    this.#client = client;
  }

  /** Returns the addresses of the apiservers. */
  async readServers(signal: AbortSignal): Promise<string[]> {
    const { ca, tlsServerName, proxyUrl } = this.#client.config;
    const servers = await this.#client.trustedServers(signal);
    if (!isDeepStrictEqual(this.#anonymous?.config.servers, servers)) this.close();
    const isReused = this.#anonymous !== undefined;
    this.#anonymous ??= new RestClient({ servers, ca, tlsServerName, proxyUrl }, { liveness });
    try {
      return await fetchServers(this.#anonymous, signal);
    } catch (error) {
      if (error instanceof StatusError && error.code < 500) throw error;
      this.close();
      // The server of the old connection may have lost power since the last read.
      if (isReused) return this.readServers(signal);
      throw error;
    }
  }

  close(): void {
    this.#anonymous?.close();
    this.#anonymous = undefined;
  }
}

async function fetchServers(client: RestClient, signal: AbortSignal): Promise<string[]> {
  const found = await client.request<{ data?: Record<string, string> }>({
    method: 'GET',
    path: clusterInfoPath,
    signal,
    timeoutMs: requestTimeoutMs,
  });
  const { clusters = [] } = parseKubeconfig(found.data?.['kubeconfig'] ?? '', '/');
  return clusters?.length === 1 && clusters[0] !== undefined ? clusterServers(clusters[0].cluster) : [];
}
