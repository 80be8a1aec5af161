import { isNotFound, logLevelOf } from '@wherry/apimachinery';
import { nodes as nodeResource, isNodeReady, isUninitialized, type Node } from '@wherry/api';
import {
  type EventRecorder,
  type Informer,
  type QueueObserver,
  type RestClient,
  runWorkers,
  WorkQueue,
} from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { CloudProvider } from '../provider.ts';
import { nodeChangeFor, type NodePatch } from './node-changes.ts';

const workers = 4;
/** Interval between checks of a machine while its node is not ready, as in upstream. */
const notReadyMs = 5_000;
/** Interval between updates of a node's addresses, as in upstream. */
const refreshMs = 300_000;

export interface NodeControllerOptions {
  readonly client: RestClient;
  readonly provider: CloudProvider;
  readonly nodes: Informer<Node>;
  readonly events: Pick<EventRecorder, 'event'>;
  readonly log: Logger;
  /** Receives the events of the work queue, for metrics. */
  readonly queueObserver?: QueueObserver | undefined;
}

/** Initializes new nodes with the data of their machines, and deletes nodes whose machine is gone. */
export class NodeController {
  readonly #options: NodeControllerOptions;
  readonly #queue: WorkQueue;

  constructor(options: NodeControllerOptions) {
    this.#options = options;
    this.#queue = new WorkQueue({ observer: options.queueObserver, spanName: 'reconcile node' });
    const add = ({ metadata }: Node): void => this.#queue.add(metadata.name as string);
    options.nodes.addHandler({
      onAdd: add,
      onUpdate: (old, node) => {
        if (isNodeReady(old) !== isNodeReady(node) || isUninitialized(node)) add(node);
      },
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const { log } = this.#options;
    await runWorkers(
      this.#queue,
      workers,
      (name) => this.#reconcile(name, signal),
      signal,
      (name, error) => {
        log[logLevelOf(error)]({ err: error, node: name }, 'could not reconcile the node');
      },
    );
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<{ requeueAfterMs: number } | undefined> {
    const { provider, nodes } = this.#options;
    const node = nodes.store.get(name);
    if (node === undefined || provider.describeMachine === undefined) return undefined;
    const ready = isNodeReady(node);
    const change = nodeChangeFor(node, await provider.describeMachine(node, signal), ready);
    try {
      if (change.action === 'delete') await this.#delete(node, signal);
      if (change.action === 'patch') await this.#patch(node, change, signal);
    } catch (error) {
      // The node was deleted in the meantime.
      if (!isNotFound(error)) throw error;
    }
    return { requeueAfterMs: ready ? refreshMs : notReadyMs };
  }

  async #delete(node: Node, signal: AbortSignal): Promise<void> {
    const { client, events } = this.#options;
    const { name, uid } = node.metadata;
    const message = `Deleting node ${name} because it does not exist in the cloud provider`;
    events.event(node, 'Normal', 'DeletingNode', message);
    await client.resource(nodeResource).delete(name as string, { preconditions: { uid }, signal });
  }

  async #patch(node: Node, { patch, status }: NodePatch, signal: AbortSignal): Promise<void> {
    const resource = this.#options.client.resource(nodeResource);
    const { name, resourceVersion } = node.metadata;
    // Pods are scheduled as soon as the taint is gone, so addresses are first. Their change adds the node to the queue
    // again.
    if (status !== undefined) await resource.patch(name, { status }, { type: 'merge', subresource: 'status', signal });
    else if (patch !== undefined) {
      const metadata = { ...patch.metadata, resourceVersion };
      await resource.patch(name, { ...patch, metadata }, { type: 'merge', signal });
      if (isUninitialized(node)) this.#options.events.event(node, 'Normal', 'Synced', 'Node synced successfully');
    }
  }
}
