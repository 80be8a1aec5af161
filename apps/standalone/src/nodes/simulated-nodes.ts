import { isAlreadyExists, isNotFound } from '@wherry/apimachinery';
import { nodes, readyCondition, type Node } from '@wherry/api';
import { formatTime, Informer, runWorkers, systemClock, WorkQueue, type Clock, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { Families } from './families.ts';
import { Heartbeats } from './heartbeats.ts';
import { confirmVolumeRemovals } from './volume-removals.ts';
import { nodeAddressesOf, maxNodes, newNodeObject, readyConditions, type NodeShape } from './node-object.ts';
import { PodAddresses } from './pod-addresses.ts';
import { SimulatedPods, type PodSettings, type SimulatedNode } from './simulated-pods.ts';

export interface NodeSettings extends PodSettings {
  /** Default: IPv4. */
  readonly families?: Families | undefined;
  readonly heartbeatMs: number;
  readonly leaseDurationSeconds: number;
  /** Default: the system clock. */
  readonly clock?: Clock | undefined;
}

export interface SimulationState {
  readonly pods: SimulatedPods;
  readonly nodes: Informer<Node>;
  isRunning(node: string): boolean;
}

const maxConcurrentCreates = 16;

/** Nodes that report pod statuses like a kubelet but run no containers. */
export class SimulatedNodes {
  readonly #client: RestClient;
  readonly #log: Logger;
  readonly #nodes = new Map<string, SimulatedNode>();
  readonly #clock: Clock;
  readonly #pods: SimulatedPods;
  readonly #nodeObjects: Informer<Node>;
  readonly #queue: WorkQueue;
  readonly #heartbeats: Heartbeats;
  readonly #families: Families;
  readonly #runsPrograms: boolean;
  #index = 0;

  constructor(client: RestClient, settings: NodeSettings, log: Logger) {
    this.#client = client;
    this.#log = log;
    const { clock = systemClock } = settings;
    this.#clock = clock;
    this.#families = settings.families ?? [4];
    this.#runsPrograms = settings.runtime !== undefined;
    this.#nodeObjects = new Informer(client, nodes);
    this.#queue = new WorkQueue({ clock });
    const enqueue = ({ metadata }: Node): void => this.#queue.add(metadata.name);
    this.#nodeObjects.addHandler({ onAdd: enqueue, onUpdate: enqueue });
    const lookup = {
      simulated: (name: string) => this.#nodes.get(name),
      stored: (name: string) => this.#nodeObjects.store.get(name),
    };
    this.#pods = new SimulatedPods(client, settings, lookup, clock, log);
    const { heartbeatMs: intervalMs, leaseDurationSeconds: durationSeconds } = settings;
    this.#heartbeats = new Heartbeats(client, { intervalMs, durationSeconds, clock });
  }

  /** Returns the state from which logs and metrics are served. It is static, so that it is no member of `cluster.nodes`. */
  static stateOf(simulation: SimulatedNodes): SimulationState {
    const isRunning = (name: string): boolean => simulation.#nodes.get(name)?.running === true;
    return { pods: simulation.#pods, nodes: simulation.#nodeObjects, isRunning };
  }

  /** Takes the place of the kubelet of an existing Node, and leaves the object unchanged. It is static like `stateOf`. */
  static adopt(simulation: SimulatedNodes, stored: Node, isRunning: boolean): void {
    const node = simulation.#register(stored.metadata.name);
    if (isRunning) simulation.#startNode(node, stored);
  }

  /** Starts a stopped node. Like a kubelet, it registers again if its Node object was deleted. */
  static async boot(simulation: SimulatedNodes, name: string, shape: NodeShape): Promise<void> {
    await simulation.#boot(simulation.#node(name), shape);
  }

  /** Runs the simulation until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const logError = (what: string) => (key: string, error: unknown) => this.#log.warn({ key, err: error }, what);
    await Promise.all([
      this.#pods.run(signal),
      this.#nodeObjects.run(signal),
      this.#heartbeats.run(signal, logError('node lease not renewed')),
      runWorkers(this.#queue, 1, (name) => this.#sync(name, signal), signal, logError('node not updated')),
    ]);
    this.#queue.shutDown();
  }

  /** Whether all nodes of the cluster are simulated and running, and all pods are bound to such a node. */
  get isSteady(): boolean {
    const isRunning = (name: string | undefined): boolean => this.#nodes.get(name ?? '')?.running === true;
    return (
      this.#nodeObjects.store.list().every(({ metadata }) => isRunning(metadata.name)) &&
      this.#pods.informer.store.list().every(({ spec }) => isRunning(spec.nodeName))
    );
  }

  get names(): string[] {
    return [...this.#nodes.keys()];
  }

  /** Creates nodes, or continues with existing Node objects. Resolves when the nodes are Ready. */
  async add(names: readonly string[], shape: NodeShape = {}): Promise<void> {
    const waiting = [...names];
    const create = async (): Promise<void> => {
      for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) await this.#add(name, shape);
    };
    await Promise.all(Array.from({ length: maxConcurrentCreates }, create));
  }

  /** Simulates a power failure: the node stops sending heartbeats and pod statuses. The Node object stays. */
  stop(name: string): void {
    this.#node(name).running = false;
    this.#heartbeats.stop(name);
    this.#pods.pause(name);
  }

  /** Starts a stopped node again. It reports Ready and continues to run its pods. */
  async start(name: string): Promise<void> {
    const node = this.#node(name);
    if (node.running) return;
    const stored = await this.#reportReady(name);
    this.#startNode(node, stored);
  }

  /** Stops a node and deletes its Node object. */
  async remove(name: string): Promise<void> {
    this.stop(name);
    this.#nodes.delete(name);
    try {
      await this.#client.resource(nodes).delete(name);
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  /** Evaluates the behaviour of all pods again. Call it when the BehaviourOf function returns new results. */
  refresh(): void {
    this.#pods.refresh();
  }

  /** @throws {Error} for an unknown node name */
  #node(name: string): SimulatedNode {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`no simulated node is called ${JSON.stringify(name)}`);
    return node;
  }

  #register(name: string): SimulatedNode {
    if (this.#nodes.has(name)) throw new Error(`a simulated node is called ${JSON.stringify(name)} already`);
    if (this.#index >= maxNodes) throw new Error(`a cluster can have at most ${maxNodes} simulated nodes`);
    const { ip, podCidr } = nodeAddressesOf(this.#index++);
    const families = this.#families;
    const node: SimulatedNode = { name, ip, families, podCidr, addresses: new PodAddresses(podCidr), running: false };
    this.#nodes.set(name, node);
    return node;
  }

  async #add(name: string, shape: NodeShape): Promise<void> {
    const node = this.#register(name);
    try {
      await this.#boot(node, shape);
    } catch (error) {
      this.#nodes.delete(name);
      throw error;
    }
  }

  async #boot(node: SimulatedNode, shape: NodeShape): Promise<void> {
    const { name, ip, podCidr, families } = node;
    const facts = { ip, podCidr, families, runsPrograms: this.#runsPrograms };
    this.#startNode(node, await this.#create(newNodeObject(name, facts, shape, formatTime(this.#clock.epochMs()))));
  }

  async #create(node: Node): Promise<Node> {
    try {
      return await this.#client.resource(nodes).create(node);
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      return this.#reportReady(node.metadata.name, node);
    }
  }

  /** Answers the writes of controllers to a Node object, as its kubelet would. */
  async #sync(name: string, signal: AbortSignal): Promise<undefined> {
    const stored = this.#nodeObjects.store.get(name);
    if (stored === undefined || !this.#nodes.get(name)?.running) return;
    // The node controller also gives up a running node, if it misses the heartbeats.
    if (readyCondition(stored)?.reason === 'NodeStatusUnknown') await this.#reportReady(name);
    await confirmVolumeRemovals(this.#client, stored, signal);
  }

  async #reportReady(name: string, wanted?: Node): Promise<Node> {
    const status = {
      conditions: readyConditions(formatTime(this.#clock.epochMs())),
      nodeInfo: wanted?.status?.nodeInfo,
    };
    // The Node object may be from an older version, or from a run with other options.
    const labels = Object.entries(wanted?.metadata.labels ?? {}).filter(([key]) =>
      key.startsWith('beta.kubernetes.io/'),
    );
    const metadata = wanted && { labels: Object.fromEntries(labels) };
    return this.#client.resource(nodes).patch(name, { metadata, status }, { type: 'strategic', subresource: 'status' });
  }

  #startNode(node: SimulatedNode, stored: Node): void {
    node.running = true;
    this.#heartbeats.start(node.name, stored.metadata.uid ?? '');
    this.#pods.resume(node);
    this.#queue.add(node.name);
  }
}
