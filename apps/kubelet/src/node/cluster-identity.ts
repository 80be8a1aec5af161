import { readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Pod } from '@wherry/api';
import type { KubeList, StoreIdentity } from '@wherry/apimachinery';
import { ignoreMissing, shellWord, writeFileAtomically } from '@wherry/basics';
import {
  type AskOtherServers,
  readClusterUid,
  readMetadata,
  readStoreIdentity,
  type ServerReader,
} from '@wherry/client';
import { readRecord } from '../files.ts';
import type { Logger } from '../logger.ts';
import { inspectAll, type RuntimeReader } from '../runtime/inspect-all.ts';
import { isSuccessor, type OwnStore } from './own-store.ts';

export interface ClusterIdentityOptions {
  readonly rootDir: string;
  readonly nodeName: string;
  readonly runtime: RuntimeReader;
  /** Whether the kubeconfig lists several apiservers, so that the node's own cluster may be at another one. */
  readonly hasSeveralServers: boolean;
  readonly log: Logger;
}

interface IdentityRecord {
  readonly version: 1;
  /** The uid of the namespace kube-system. Upstream's apiserver and older ones of Wherry hide it from kubelets. */
  readonly uid?: string | undefined;
  /** The uid of the Service default/kubernetes. A different one proves nothing, because the Service can be deleted. */
  readonly serviceUid?: string | undefined;
  readonly store?: OwnStore | undefined;
}

/** The time of the last write to the store is saved only this often, to spare the disk. */
const saveEveryMs = 60_000;

/** The form of the uids that an apiserver assigns. Those of static pods have no dashes. */
const apiUid = /^[0-9a-f]{8}-[0-9a-f-]{27}$/;

/**
 * Keeps the kubelet away from the apiservers of other clusters. A control plane that has lost its store still has the
 * certificates of this node's cluster, and its empty list of pods would make the kubelet remove all pods and their data.
 * A backup that is restored beside the running cluster would do the same to the newer pods.
 *
 * @example
 * const client = new RestClient(config, { verifyServer: (...server) => identity.verify(...server) });
 */
export class ClusterIdentity {
  readonly #options: ClusterIdentityOptions;
  readonly #path: string;
  #own: IdentityRecord | undefined;
  #saved: IdentityRecord | undefined;
  #saving = Promise.resolve();
  #notedAtMs = 0;
  #hasConnected = false;
  /** The messages about the servers that were refused since the last accepted connection, by server. */
  readonly #refusals = new Map<string, string>();

  private constructor(options: ClusterIdentityOptions) {
    this.#options = options;
    this.#path = resolve(options.rootDir, 'cluster-identity.json');
  }

  static async open(options: ClusterIdentityOptions): Promise<ClusterIdentity> {
    const identity = new ClusterIdentity(options);
    identity.#own = await readRecord<IdentityRecord>(identity.#path, isValidRecord, options.log);
    identity.#saved = identity.#own;
    return identity;
  }

  /** The reason why the kubelet refuses its apiserver, with the remedies. */
  get problem(): string | undefined {
    return this.#refusals.values().next().value;
  }

  /** @throws {Error} if the server belongs to another cluster, or does not answer */
  async verify(get: ServerReader, server: string, askOthers: AskOtherServers): Promise<void> {
    const [uid, service, store] = await Promise.all([
      readClusterUid(get),
      readMetadata(get, '/api/v1/namespaces/default/services', 'kubernetes'),
      readStoreIdentity(get),
    ]);
    const found: IdentityRecord = { version: 1, uid, serviceUid: service?.uid };
    if (!(await this.#accepts(found, get))) {
      this.#report(server, found);
      throw new Error('the apiserver belongs to another cluster');
    }
    const isKnownCluster = isSameCluster(this.#own, found) !== false;
    if (store !== undefined && isKnownCluster && !(await this.#acceptsStore(store, get, askOthers))) {
      this.#reportSplit(server);
      await this.#save();
      throw new Error('the apiserver belongs to another store of this cluster');
    }
    if (this.#refusals.size > 0) this.#options.log.info({ server }, 'own cluster found again');
    this.#refusals.clear();
    this.#hasConnected = true;
    await this.#record(found, store);
  }

  /** Records that the store of this node has accepted a write, and which members it has now. Never rejects. */
  async noteWrite(get: ServerReader): Promise<void> {
    if (this.#own?.store === undefined) return;
    const writtenAtMs = Date.now();
    this.#own = { ...this.#own, store: { ...this.#own.store, writtenAtMs } };
    if (Math.abs(writtenAtMs - this.#notedAtMs) < saveEveryMs) return;
    this.#notedAtMs = writtenAtMs;
    await this.#save();
    await this.#updateMembers(get);
  }

  /** A connection lasts for months, while control planes join and leave. */
  async #updateMembers(get: ServerReader): Promise<void> {
    try {
      const found = await readStoreIdentity(get);
      if (found === undefined || this.#own?.store?.id !== found.id) return;
      this.#own = { ...this.#own, store: { ...this.#own.store, members: found.members } };
      await this.#save();
    } catch (err) {
      this.#options.log.debug({ err }, 'members of the store not read');
    }
  }

  async #acceptsStore(found: StoreIdentity, get: ServerReader, askOthers: AskOtherServers): Promise<boolean> {
    const own = this.#own?.store;
    if (own === undefined) return !(await hasOtherStoreMorePods(this.#options, found, get, askOthers));
    if (own.id === found.id) return true;
    // The age of the store refers to this time, and the other servers may be slow.
    const nowMs = Date.now();
    const others = (await askOthers(readStoreIdentity)).filter((store) => store !== undefined);
    return isSuccessor(own, found, others, nowMs);
  }

  /**
   * Accepts the recorded cluster. A node without pods may also move to another one: if it has no record, or at the first
   * connection to its only server. If the records prove nothing, the cluster must know this node.
   */
  async #accepts(found: IdentityRecord, get: ServerReader): Promise<boolean> {
    const isSame = isSameCluster(this.#own, found);
    if (isSame === true) return true;
    const mayMove = this.#own === undefined || !(this.#hasConnected || this.#options.hasSeveralServers);
    if (isSame === false && !mayMove) return false;
    const pods = await findLocalPods(this.#options);
    if (pods.size === 0 && mayMove) return true;
    return isSame ?? (await knowsNode(get, this.#options.nodeName, pods));
  }

  async #record(found: IdentityRecord, store: StoreIdentity | undefined): Promise<void> {
    const kept = isSameCluster(this.#own, found) ? this.#own : undefined;
    const isSameStore = store === undefined || store.id === kept?.store?.id;
    const writtenAtMs = isSameStore ? kept?.store?.writtenAtMs : undefined;
    this.#own = {
      version: 1,
      uid: found.uid ?? kept?.uid,
      serviceUid: found.serviceUid ?? kept?.serviceUid,
      store: store === undefined ? kept?.store : { id: store.id, members: store.members, writtenAtMs },
    };
    await this.#save();
    if (kept !== undefined && isSameStore) return;
    this.#notedAtMs = 0;
    this.#options.log.info({ path: this.#path, cluster: found.uid, store: store?.id }, 'cluster recorded');
  }

  /** A full disk must not keep the kubelet from its cluster, so a failed write is only repeated with the next one. */
  #save(): Promise<void> {
    this.#saving = this.#saving.then(async () => {
      const own = this.#own;
      if (JSON.stringify(own) === JSON.stringify(this.#saved)) return;
      try {
        await writeFileAtomically(this.#path, `${JSON.stringify(own)}\n`);
        this.#saved = own;
      } catch (err) {
        this.#options.log.warn({ path: this.#path, err }, 'cluster not recorded');
      }
    });
    return this.#saving;
  }

  #report(server: string, { version, uid, serviceUid }: IdentityRecord): void {
    const record = JSON.stringify(uid === undefined ? { version, serviceUid } : { version, uid });
    const reason =
      `${server} serves another cluster than the one of this node, so the kubelet keeps its pods and waits. ` +
      'Give that control plane its data directory back, or restore a backup there. To move this node to the other ' +
      'cluster instead, which deletes its pods and their emptyDirs, run this and then "wherry restart": ' +
      `echo ${shellWord(record)} > ${shellWord(this.#path)}`;
    this.#refuse(server, reason);
  }

  #reportSplit(server: string): void {
    const reason =
      `the cluster is split: ${server} serves another store than the one of this node, so the kubelet keeps its ` +
      'pods and waits. "wherry status" shows the ways out';
    this.#refuse(server, reason);
  }

  #refuse(server: string, reason: string): void {
    if (this.#refusals.get(server) !== reason)
      this.#options.log.error({ server, cluster: this.#own?.uid, reason }, 'apiserver belongs to another cluster');
    this.#refusals.set(server, reason);
  }
}

function isValidRecord({ version, store }: IdentityRecord): boolean {
  return version === 1 && (store === undefined || Array.isArray(store.members));
}

/** Returns undefined if the records prove neither answer. */
function isSameCluster(own: IdentityRecord | undefined, found: IdentityRecord): boolean | undefined {
  if (own?.uid !== undefined && found.uid !== undefined) return own.uid === found.uid;
  return found.serviceUid !== undefined && found.serviceUid === own?.serviceUid ? true : undefined;
}

/** Returns the pods of the API that have a directory or a container here, each with a time at which it existed. */
async function findLocalPods({ rootDir, runtime }: ClusterIdentityOptions): Promise<Map<string, number>> {
  const pods = new Map<string, number>();
  for await (const one of inspectAll(runtime))
    pods.set(one.pod.uid, (one.kind === 'sandbox' ? one.sandbox : one.container).createdAtMs);
  const folder = join(rootDir, 'pods');
  for (const uid of (await readdir(folder).catch(ignoreMissing)) ?? [])
    pods.set(uid, (await stat(join(folder, uid))).mtimeMs);
  return new Map([...pods].filter(([uid]) => apiUid.test(uid)));
}

/** Reports whether a cluster has one of the local pods, or a Node object that is old enough to have had them. */
async function knowsNode(get: ServerReader, nodeName: string, pods: ReadonlyMap<string, number>): Promise<boolean> {
  if ((await listPodUids(get, nodeName)).some((uid) => pods.has(uid))) return true;
  const node = await readMetadata(get, '/api/v1/nodes', nodeName);
  if (node === undefined) return false;
  return pods.size === 0 || Date.parse(node.creationTimestamp ?? '') <= Math.max(...pods.values());
}

/** Without a record of its store, a node belongs to the one that has most of its pods. */
async function hasOtherStoreMorePods(
  options: ClusterIdentityOptions,
  found: StoreIdentity,
  get: ServerReader,
  askOthers: AskOtherServers,
): Promise<boolean> {
  const lists = await askOthers(async (other) => {
    const store = await readStoreIdentity(other);
    if (store?.hasLeader !== true || store.id === found.id) return [];
    return await listPodUids(other, options.nodeName);
  });
  if (lists.every((uids) => uids.length === 0)) return false;
  const pods = await findLocalPods(options);
  const countLocal = (uids: string[]): number => uids.filter((uid) => pods.has(uid)).length;
  const known = countLocal(await listPodUids(get, options.nodeName));
  return lists.some((uids) => countLocal(uids) > known);
}

async function listPodUids(get: ServerReader, nodeName: string): Promise<string[]> {
  const query = { fieldSelector: `spec.nodeName=${nodeName}`, resourceVersion: '0' };
  const { items } = await get<KubeList<Pod>>('/api/v1/pods', query);
  return items.map(({ metadata }) => metadata.uid ?? '');
}
