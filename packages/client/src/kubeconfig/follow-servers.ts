import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { readTextFile, writeFileAtomically } from '@wherry/basics';
import { ClusterInfoReader } from './cluster-info-reader.ts';
import { clusterEntryOf, type KubeconfigFile } from './kubeconfig-file.ts';
import type { RestClient } from '../rest/rest-client.ts';
import { readServerList, writeServerList } from './server-list.ts';

export interface FollowServersOptions {
  /**
   * Kubeconfig of the client. If it is JSON, the new addresses are also written to it, for the next start. YAML files
   * are not changed, because users edit them.
   */
  readonly kubeconfig?: string | undefined;
  /** File that keeps the addresses for the next start, in place of the kubeconfig. */
  readonly serversFile?: string | undefined;
  /** An address that is tried last and never changes, such as a virtual IP address of the API. */
  readonly fallback?: string | undefined;
  readonly signal: AbortSignal;
  readonly log: { info(fields: object, message: string): void; debug(fields: object, message: string): void };
  /** Interval between updates, varied by 25 % to spread the requests of many clients. Default: one minute. */
  readonly periodMs?: number | undefined;
  readonly random?: (() => number) | undefined;
}

const defaultPeriodMs = 60_000;

/**
 * Updates the apiserver addresses of a client from the ConfigMap cluster-info, until the signal aborts. In a cluster
 * without this ConfigMap the addresses stay unchanged. Never rejects.
 */
export async function followServers(client: RestClient, options: FollowServersOptions): Promise<void> {
  const { signal, log, periodMs = defaultPeriodMs, random = Math.random } = options;
  // Without a CA the connection is not verified, and an attacker could supply the addresses.
  if (client.config.ca === undefined || client.config.insecureSkipTlsVerify === true) return;
  const follower = new ServerFollower(client, options);
  follower.addSavedServers();
  const reader = new ClusterInfoReader(client);
  while (!signal.aborted) {
    try {
      follower.useAnnounced(await reader.readServers(signal));
    } catch (error) {
      log.debug({ err: error }, 'cannot update the list of servers');
      // `wherry maintain` may have restored a lost file.
      follower.addSavedServers();
    }
    await follower.save().catch((error: unknown) => log.info({ err: error }, 'servers not saved, trying again'));
    // sleep() rejects only if the signal aborts.
    await sleep(periodMs * (0.75 + random() / 2), undefined, { signal, ref: false }).catch(() => undefined);
  }
  reader.close();
}

/** Keeps the addresses of a client equal to those in its file. */
class ServerFollower {
  readonly #client: RestClient;
  readonly #options: FollowServersOptions;
  /** The client's addresses without the fallback. */
  #servers: readonly string[];
  /** Whether the cluster has confirmed the addresses. Others are never saved. */
  #isConfirmed = false;
  #inKubeconfig: readonly string[];

  constructor(client: RestClient, options: FollowServersOptions) {
    this.#client = client;
    this.#options = options;
    this.#servers = client.servers;
    this.#inKubeconfig = client.servers;
    this.#use(client.servers);
  }

  addSavedServers(): void {
    const { serversFile, log } = this.#options;
    if (!serversFile) return;
    const saved = readServerList(serversFile);
    if (saved === 'damaged') log.info({ path: serversFile }, 'damaged list of servers ignored');
    if (typeof saved === 'string') return;
    const servers = nextServers(this.#servers, [...saved, ...this.#servers]);
    if (servers !== undefined) this.#use(servers);
  }

  useAnnounced(announced: readonly string[]): void {
    const servers = nextServers(this.#servers, announced);
    if (servers !== undefined) {
      this.#use(servers);
      this.#options.log.info({ servers }, 'servers changed');
    }
    this.#isConfirmed = true;
  }

  async save(): Promise<void> {
    const { serversFile, kubeconfig } = this.#options;
    if (!this.#isConfirmed) return;
    if (serversFile) {
      if (!isDeepStrictEqual(readServerList(serversFile), this.#servers))
        await writeServerList(serversFile, this.#servers);
    } else if (kubeconfig && !isDeepStrictEqual(this.#inKubeconfig, this.#servers)) {
      await updateKubeconfig(kubeconfig, this.#servers);
      this.#inKubeconfig = this.#servers;
    }
  }

  #use(servers: readonly string[]): void {
    const { fallback } = this.#options;
    this.#client.useServers(fallback ? [...new Set([...servers, fallback])] : servers);
    this.#servers = servers;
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
