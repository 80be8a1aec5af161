import { setTimeout as sleep } from 'node:timers/promises';
import { readTextFile, writeFileAtomically } from '@wherry/basics';
import { clusterEntryOf, clusterServers, parseKubeconfig, type KubeconfigFile } from './kubeconfig-file.ts';
import { RestClient } from '../rest/rest-client.ts';

export interface FollowServersOptions {
  /**
   * Kubeconfig of the client. If it is JSON, the new addresses are also written to it, for the next start. YAML files
   * are not changed, because users edit them.
   */
  readonly kubeconfig?: string | undefined;
  readonly signal: AbortSignal;
  readonly log: { info(fields: object, message: string): void; debug(fields: object, message: string): void };
  /** Interval between updates, varied by 25 % to spread the requests of many clients. Default: one minute. */
  readonly periodMs?: number | undefined;
  readonly random?: (() => number) | undefined;
}

const defaultPeriodMs = 60_000;
const requestTimeoutMs = 10_000;
/** Public ConfigMap with the addresses of the apiservers. Hosts also read it when they join the cluster. */
const clusterInfoPath = '/api/v1/namespaces/kube-public/configmaps/cluster-info';

/**
 * Updates the apiserver addresses of a client from the ConfigMap cluster-info, until the signal aborts. In a cluster
 * without this ConfigMap the addresses stay unchanged. Never rejects.
 */
export async function followServers(client: RestClient, options: FollowServersOptions): Promise<void> {
  const { signal, log, periodMs = defaultPeriodMs, random = Math.random } = options;
  // Without a CA the connection is not verified, and an attacker could supply the addresses.
  if (client.config.ca === undefined || client.config.insecureSkipTlsVerify === true) return;
  /** Addresses that are not in the kubeconfig yet. */
  let unsaved: readonly string[] | undefined;
  while (!signal.aborted) {
    // sleep() rejects only if the signal aborts.
    await sleep(periodMs * (0.75 + random() / 2), undefined, { signal, ref: false }).catch(() => undefined);
    if (signal.aborted) return;
    try {
      const servers = nextServers(client.servers, await fetchAnnouncedServers(client, signal));
      if (servers !== undefined) {
        client.useServers(servers);
        log.info({ servers }, 'servers changed');
        unsaved = servers;
      }
    } catch (error) {
      log.debug({ err: error }, 'cannot update the list of servers');
    }
    if (unsaved === undefined || options.kubeconfig === undefined) continue;
    try {
      await updateKubeconfig(options.kubeconfig, unsaved);
      unsaved = undefined;
    } catch (error) {
      log.info({ err: error, file: options.kubeconfig }, 'kubeconfig not updated, trying again');
    }
  }
}

/**
 * Returns the new list of servers for a client: its first server, and then the announced ones. The first server stays
 * first, because it is the nearest one or a load balancer. @returns undefined if the list does not change
 */
export function nextServers(known: readonly string[], announced: readonly string[]): string[] | undefined {
  const [ownServer] = known;
  if (ownServer === undefined || announced.length === 0) return undefined;
  const next = [...new Set([ownServer, ...announced])];
  return next.length === known.length && next.every((server) => known.includes(server)) ? undefined : next;
}

/**
 * Reads the apiserver addresses from cluster-info. The request is anonymous, so it needs no permissions for the client.
 */
async function fetchAnnouncedServers(client: RestClient, signal: AbortSignal): Promise<string[]> {
  const { config } = client;
  const servers = await client.trustedServers(signal);
  await using anonymous = new RestClient({ servers, ca: config.ca, tlsServerName: config.tlsServerName });
  const found = await anonymous.request<{ data?: Record<string, string> }>({
    method: 'GET',
    path: clusterInfoPath,
    signal,
    timeoutMs: requestTimeoutMs,
  });
  const { clusters = [] } = parseKubeconfig(found.data?.['kubeconfig'] ?? '', '/');
  return clusters?.length === 1 && clusters[0] !== undefined ? clusterServers(clusters[0].cluster) : [];
}

async function updateKubeconfig(file: string, servers: readonly string[]): Promise<void> {
  const text = await readTextFile(file);
  // YAML files are edited by users and may contain comments.
  if (!text.startsWith('{')) return;
  const content = JSON.parse(text) as KubeconfigFile;
  const context = content.contexts?.find(({ name }) => name === content['current-context'])?.context;
  const entry = content.clusters?.find(({ name }) => name === context?.cluster);
  if (entry === undefined) return;
  const { server: _, extensions: __, ...others } = entry.cluster;
  entry.cluster = { ...clusterEntryOf(servers), ...others };
  await writeFileAtomically(file, `${JSON.stringify(content, null, 2)}\n`);
}
