import { setTimeout as sleep } from 'node:timers/promises';
import { nodes, isNodeReady, type Node, type NodeStatus, type Taint } from '@wherry/api';
import { deepEqual, isAlreadyExists, isNotFound } from '@wherry/apimachinery';
import { pause } from '@wherry/basics';
import { formatTime, type Informer, type RestClient } from '@wherry/client';
import type { Logger } from '../logger.ts';
import { alignedDelayMs } from '../timers.ts';
import {
  createNodeObject,
  nodeAnnotations,
  nodeLabels,
  computeNodeStatus,
  outdatedConditions,
  type NodeStatusInput,
} from './node-object.ts';
import { OtherHostDetector } from './other-host.ts';

export interface NodeAgentOptions {
  readonly client: RestClient;
  readonly log: Logger;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly checkEveryMs: number;
  readonly reportEveryMs: number;
  readonly now: () => number;
  /** Collects the data from which the node's status is computed. */
  observe(): Promise<NodeStatusInput>;
}

type NodeWatch = Pick<Informer<Node>, 'state' | 'store'>;

const retryMs = 1_000;
/** A watch can be silent for minutes after the revisions of the store have gone back. */
const trustWatchMs = 60_000;
/**
 * Time after the start for which a node that was Ready stays Ready, while the kubelet sets up the pod network and lists
 * its containers.
 */
const startGraceMs = 10_000;

/**
 * Registers the node and keeps its status up to date. Changes are written at once. If nothing changes, only the
 * heartbeat times are written, every few minutes.
 */
export class NodeAgent {
  readonly #options: NodeAgentOptions;
  readonly #otherHost = new OtherHostDetector();
  #stored: NodeStatus | undefined;
  #storedVersion = 0n;
  #writtenAtMs = 0;
  #readAtMs = 0;
  #startedAtMs = 0;
  #waker = new AbortController();

  constructor(options: NodeAgentOptions) {
    this.#options = options;
  }

  /** Creates the Node object or updates its labels and annotations. Retries until it succeeds. */
  async register(signal: AbortSignal): Promise<Node> {
    for (;;) {
      try {
        const node = await this.#registerOnce(signal);
        this.#keep(node);
        return node;
      } catch (error) {
        signal.throwIfAborted();
        this.#options.log.warn({ err: error }, 'node not registered');
        await sleep(retryMs, undefined, { signal });
      }
    }
  }

  /** Requests an immediate check of the node's status. */
  changed(): void {
    this.#waker.abort();
  }

  /** @param watch the informer of the own Node, which saves most reads of that object */
  async run(signal: AbortSignal, watch?: NodeWatch): Promise<void> {
    this.#startedAtMs = this.#options.now();
    while (!signal.aborted) {
      // A change during the write ends the next pause.
      this.#waker = new AbortController();
      try {
        await this.#writeIfChanged(signal, watch);
      } catch (error) {
        if (signal.aborted) return;
        this.#options.log.warn({ err: error }, 'node status not written');
        if (isNotFound(error)) await this.register(signal);
      }
      await pause(alignedDelayMs(this.#options.checkEveryMs), AbortSignal.any([signal, this.#waker.signal]));
    }
  }

  async #registerOnce(signal: AbortSignal): Promise<Node> {
    const { client, labels, taints, now, log } = this.#options;
    const input = await this.#options.observe();
    const api = client.resource(nodes);
    try {
      const created = await api.create(createNodeObject(input, labels, taints, formatTime(now())), { signal });
      log.info({ node: input.name }, 'node created');
      return created;
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
    }
    const existing = await api.get(input.name, { signal });
    const changes = {
      labels: changedEntries(existing.metadata.labels, nodeLabels(input, labels)),
      annotations: changedEntries(existing.metadata.annotations, nodeAnnotations(input)),
    };
    if (Object.values(changes).every((entries) => Object.keys(entries).length === 0)) return existing;
    const patch = { metadata: changes };
    return api.patch(input.name, patch, { type: 'strategic', signal });
  }

  async #writeIfChanged(signal: AbortSignal, watch: NodeWatch | undefined): Promise<void> {
    const { client, now, reportEveryMs } = this.#options;
    const input = await this.#options.observe();
    const api = client.resource(nodes);
    // The control plane sets conditions to Unknown when it has lost contact with the node.
    if (!this.#isStoredCurrent(input.name, watch)) await this.#read(input.name, signal);
    const nowMs = now();
    const own = { address: input.addresses[0] ?? '', bootId: input.host.info.bootID };
    this.#otherHost.observe(this.#stored, own, nowMs);
    // A node stays Ready while its kubelet restarts. Otherwise, its pods would be removed from the endpoints of
    // Services.
    const isStarting = input.notReady.length > 0 && nowMs - this.#startedAtMs < startGraceMs;
    if (isStarting && isNodeReady({ status: this.#stored })) return;
    const status = computeNodeStatus(input, this.#stored, formatTime(nowMs));
    const due = nowMs - this.#writtenAtMs >= reportEveryMs;
    const extra = [
      ...outdatedConditions(input, this.#stored).map((type) => ({ type, $patch: 'delete' })),
      ...this.#otherHost.conditionChanges(this.#stored, own.address),
    ];
    const isUnchanged = extra.length === 0 && this.#stored !== undefined && isSameStatus(this.#stored, status);
    if (!due && isUnchanged) return;
    const options = { type: 'strategic', subresource: 'status', signal } as const;
    const patch = {
      status: {
        ...status,
        addresses: replaceAddresses(this.#stored?.addresses, status.addresses),
        capacity: replaceMap(this.#stored?.capacity, status.capacity),
        allocatable: replaceMap(this.#stored?.allocatable, status.allocatable),
        conditions: [...(status.conditions ?? []), ...extra],
      },
    };
    this.#keep(await api.patch(input.name, patch, options));
    this.#otherHost.observe(this.#stored, own, nowMs);
    this.#writtenAtMs = nowMs;
  }

  #isStoredCurrent(name: string, watch: NodeWatch | undefined): boolean {
    if (watch?.state !== 'watching' || Math.abs(this.#options.now() - this.#readAtMs) >= trustWatchMs) return false;
    const watched = watch.store.get(name);
    return watched !== undefined && versionOf(watched) === this.#storedVersion;
  }

  async #read(name: string, signal: AbortSignal): Promise<void> {
    const api = this.#options.client.resource(nodes);
    const cached = await api.get(name, { resourceVersion: '0', signal });
    // An older version comes from a cache that lags behind, or from a restored store. A consistent read suits both.
    this.#keep(versionOf(cached) < this.#storedVersion ? await api.get(name, { signal }) : cached);
    this.#readAtMs = this.#options.now();
  }

  /** Stores the status of the Node object for comparisons. */
  #keep(node: Node): void {
    this.#stored = node.status;
    this.#storedVersion = versionOf(node);
  }
}

function versionOf({ metadata }: Node): bigint {
  return BigInt(metadata.resourceVersion ?? '0');
}

/**
 * A strategic merge patch merges addresses by their type, which would make one InternalIP of two. So the list is
 * replaced. Addresses of other types stay, such as an ExternalIP that an administrator has added.
 */
function replaceAddresses(stored: NodeStatus['addresses'] = [], own: NodeStatus['addresses'] = []): object[] {
  const others = stored.filter(({ type }) => !own.some((address) => address.type === type));
  return [...own, ...others, { $patch: 'replace' }];
}

function changedEntries(
  stored: Readonly<Record<string, string>> = {},
  wanted: Readonly<Record<string, string>>,
): Record<string, string> {
  return Object.fromEntries(Object.entries(wanted).filter(([key, value]) => stored[key] !== value));
}

/**
 * Returns a merge patch that replaces the stored map with the wanted one. Keys that are only in the stored map are
 * null, which removes them.
 */
function replaceMap(
  stored: Readonly<Record<string, string>> = {},
  wanted: Readonly<Record<string, string>> = {},
): Record<string, string | null> {
  return { ...Object.fromEntries(Object.keys(stored).map((key) => [key, null])), ...wanted };
}

/** Reports whether two statuses have the same values in all fields and conditions that the kubelet writes. */
function isSameStatus(stored: NodeStatus, wanted: NodeStatus): boolean {
  const own = (wanted.conditions ?? []).map(({ type }) => type);
  return deepEqual(comparableStatus(stored, own), comparableStatus(wanted, own));
}

/** Returns the fields that the kubelet writes, without the times of the conditions, because these always differ. */
function comparableStatus(status: NodeStatus, own: readonly string[]): unknown {
  const { addresses, capacity, allocatable, daemonEndpoints, nodeInfo, features, runtimeHandlers } = status;
  const conditions = own.map((type) => {
    const found = status.conditions?.find((condition) => condition.type === type);
    return { type, status: found?.status, reason: found?.reason, message: found?.message };
  });
  const { declaredFeatures, images = [] } = status;
  const rest = { daemonEndpoints, nodeInfo, declaredFeatures, features, runtimeHandlers, images, conditions };
  return JSON.parse(JSON.stringify({ addresses, capacity, allocatable, ...rest }));
}
