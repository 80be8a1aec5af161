import { RequestLog, type TraceEvent, type TraceRequest } from '@wherry/client/trace';
import {
  componentOf,
  controllers,
  dashboard,
  kubelet,
  proxy,
  scheduler,
  type Component,
  type NodeAddresses,
} from './component.ts';
import { ConnectionLog } from './connection-log.ts';
import { Connections } from './connections.ts';
import { MessageOrder } from './message-order.ts';
import { Player } from './player.ts';
import { Timeline } from './timeline.ts';

export interface NodeInfo {
  readonly name: string;
  readonly addresses: readonly string[];
  readonly isReady: boolean;
  /** The node's taints, as `key=value:effect`. */
  readonly taints: readonly string[];
  /** Whether the node has a kube-proxy. Simulated nodes have none. */
  readonly hasProxy: boolean;
  /** Whether the node reports the connections of its pods. */
  readonly hasSimulatedNetwork?: boolean;
}

/** Maximum number of nodes that the picture shows. If there are more, it shows only their number. */
export const maxNodes = 10;
const maxOthers = 6;
/** The component for users of kubectl. The picture always contains it, even before the first command. */
const kubectl: Component = { id: 'client kubectl', kind: 'client', name: 'kubectl' };
/** Maximum duration of a request that the picture shows. Longer requests are usually streams, such as logs. */
const maxRequestMs = 10_000;

/**
 * The data of the picture: all components, and their messages over time. The class does no I/O, and its callers pass
 * the current time.
 */
export class PictureModel {
  readonly timeline = new Timeline();
  readonly connections = new Connections();
  readonly connectionLog = new ConnectionLog((connection) => this.connections.add(connection));
  readonly player: Player;
  /** All received messages, from which the page reads what happened to an object. */
  readonly log = new RequestLog();
  readonly #order = new MessageOrder<Component>();
  readonly #apiservers = new Map<string, Component>();
  readonly #others = new Map<string, Component>([[kubectl.id, kubectl]]);
  readonly #wires = new Map<string, string>();
  #leader: string | undefined;
  #nodes: readonly NodeInfo[] = [];
  #addresses: NodeAddresses = new Map();
  /** Increases whenever a component is added or removed, so that the page computes a new layout. */
  version = 0;

  constructor(now: number) {
    this.player = new Player(this.timeline, now);
  }

  get nodes(): readonly NodeInfo[] {
    return this.#nodes;
  }

  get apiservers(): Component[] {
    return [...this.#apiservers.values()];
  }

  get others(): Component[] {
    return [...this.#others.values()];
  }

  /**
   * Pairs of a component and the apiserver that it uses. Components that have not sent a message yet are connected to
   * the first apiserver.
   */
  get wires(): (readonly [component: string, apiserver: string])[] {
    const [first] = this.#apiservers.keys();
    if (first === undefined) return [];
    const ofNodes = this.#nodes.flatMap(({ name, hasProxy }) => [
      kubelet(name).id,
      ...(hasProxy ? [proxy(name).id] : []),
    ]);
    const all = [scheduler.id, controllers.id, ...this.#others.keys(), ...ofNodes];
    return all.map((id) => [id, this.#wires.get(id) ?? first]);
  }

  setNodes(nodes: readonly NodeInfo[]): void {
    // They are read again every few seconds, and the layout depends on the version.
    if (JSON.stringify(nodes) === JSON.stringify(this.#nodes)) return;
    this.#nodes = nodes;
    this.#addresses = new Map(nodes.flatMap(({ name, addresses }) => addresses.map((address) => [address, name])));
    this.version++;
  }

  addApiserver(server: Component): void {
    if (this.#apiservers.has(server.id)) return;
    this.#apiservers.set(server.id, server);
    this.version++;
  }

  /** Records whether the leader of the store runs in the process of an apiserver. */
  setLeader(id: string, isLeader: boolean): void {
    if (isLeader) this.#leader = id;
    else if (this.#leader === id) this.#leader = undefined;
  }

  /** ID of the apiserver whose process contains the leader of the store. Undefined if there is only one apiserver. */
  get leader(): string | undefined {
    return this.#apiservers.size > 1 ? this.#leader : undefined;
  }

  removeApiserver({ id: removed }: Component): void {
    this.#apiservers.delete(removed);
    for (const [component, id] of this.#wires) if (id === removed) this.#wires.delete(component);
    this.version++;
  }

  receive(message: TraceRequest | TraceEvent, server: Component, now: number): void {
    this.log.add(message);
    const isProxied = message.type === 'REQUEST' && message.subresource === 'proxy';
    if (isProxied && componentOf(message, this.#addresses)?.id === dashboard.id)
      this.connectionLog.dropProxied(message);
    if (message.type === 'REQUEST' && isOld(message)) return;
    this.#order.add(message, now, server);
  }

  /** Adds the messages that were held back long enough to the timeline, and advances the shown time. */
  tick(now: number): void {
    for (const { message, source } of this.#order.take(now)) {
      const component = componentOf(message, this.#addresses);
      if (component === undefined || !this.#admit(component)) continue;
      this.#wires.set(component.id, source.id);
      this.timeline.add(message, component, source);
    }
    this.connectionLog.tick(now);
    this.player.tick(now);
  }

  /**
   * Adds a component to the picture if it is a new client.
   * @returns false if the picture has no room for the component
   */
  #admit(component: Component): boolean {
    const { id, kind } = component;
    if (kind === 'scheduler' || kind === 'controllers') return true;
    if (kind === 'kubelet' || kind === 'proxy') return this.#nodes.some(({ name }) => name === component.name);
    if (this.#others.has(id)) return true;
    if (this.#others.size >= maxOthers) return false;
    this.#others.set(id, component);
    this.version++;
    return true;
  }
}

/**
 * Whether a request began too long ago to be shown. Requests are reported when they end, which is late for watches and
 * logs.
 */
function isOld({ verb, time, endTime }: TraceRequest): boolean {
  return verb === 'watch' || Date.parse(endTime) - Date.parse(time) > maxRequestMs;
}
