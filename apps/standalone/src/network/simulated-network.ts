import { endpointSlices, namespaces, networkPolicies, nodes, services } from '@wherry/api';
import type { EndpointSlice, Namespace, NetworkPolicy, Node, Service } from '@wherry/api';
import { simulatedIngressPod } from '@wherry/api/simulated-ingress';
import {
  cidrContains,
  familyOf,
  formatIp,
  isLoopback,
  mustParseCidr,
  mustParseIp,
  parseIp,
  type Cidr,
} from '@wherry/basics';
import { Informer, type Clock, type RestClient } from '@wherry/client';
import type { TraceConnection } from '@wherry/client/trace';
import { sliceIndexers } from '@wherry/kube-proxy/model';
import { hostPorts } from '@wherry/kubelet/container-core';
import { isBetweenPodAndItsNode } from '@wherry/network-policy';
import { socketPair, type Network, type NetworkFailure, type Socket } from '@wherry/shell';
import { addressIn } from '../nodes/families.ts';
import { advertisedAddress, isInSimulatedRange } from '../nodes/simulated-addresses.ts';
import { Balancer } from './balancer.ts';
import { NameServer } from './names.ts';
import { Policies, type Packet } from './policies.ts';
import type { Sandbox } from './sandbox.ts';

export interface NetworkContext {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly serviceRanges: readonly string[];
  trace(connection: Trace): void;
}

export type Trace = Omit<TraceConnection, 'type' | 'time'>;
/** A client, and the address to which it has connected. */
export type Arrival = Pick<Trace, 'from' | 'dnsName' | 'address' | 'port'>;

/** The result `unknown` means that the program at the other end is not simulated. */
export type Connection = Socket | NetworkFailure | 'unknown';

/** The way of a packet. Without a failure, it arrives at the address and the port in `packet`. */
interface Route {
  readonly packet: Packet;
  readonly service?: string | undefined;
  readonly failure?: NetworkFailure;
  readonly stoppedAt?: 'service' | 'network';
  readonly reason?: string;
}

/** Pods reach the ingress controller at this port of each node. */
const ingressNodePort = 80;
/** The address follows that of the DNS server. */
const ingressPodIP = '10.127.255.11';

/** Connects simulated pods with each other. A connection is a pair of queues in memory, and never a real socket. */
export class SimulatedNetwork {
  readonly informers: {
    readonly services: Informer<Service>;
    readonly nodes: Informer<Node>;
    readonly slices: Informer<EndpointSlice>;
    readonly namespaces: Informer<Namespace>;
    readonly policies: Informer<NetworkPolicy>;
  };
  readonly names: NameServer;
  /** The ingress controller, if the cluster has one. */
  ingress: { accept(socket: Socket, arrival: Arrival, clientAddress: string): void } | undefined;
  readonly #context: NetworkContext;
  readonly #serviceRanges: readonly Cidr[];
  readonly #balancer: Balancer;
  /** Only pods in the network of their host share an address. */
  readonly #sandboxes = new Map<string, readonly Sandbox[]>();
  #policies: Policies | undefined;

  constructor(context: NetworkContext) {
    const { client, clock, serviceRanges } = context;
    this.#context = context;
    this.#serviceRanges = serviceRanges.map(mustParseCidr);
    this.informers = {
      services: new Informer(client, services),
      nodes: new Informer(client, nodes, {
        indexers: { address: ({ status }) => status?.addresses?.map(({ address }) => address) ?? [] },
      }),
      slices: new Informer(client, endpointSlices, { indexers: sliceIndexers }),
      namespaces: new Informer(client, namespaces),
      policies: new Informer(client, networkPolicies),
    };
    this.#balancer = new Balancer(this.informers.services, this.informers.slices, clock);
    this.names = new NameServer(this.#serviceRanges[0]!, this.informers);
    const forget = (): void => this.forgetPolicies();
    for (const informer of [this.informers.namespaces, this.informers.policies]) {
      informer.addHandler({ onAdd: forget, onUpdate: forget, onDelete: forget });
    }
  }

  add(sandbox: Sandbox): void {
    for (const address of sandbox.addresses) this.#sandboxes.set(address, [...this.#at(address), sandbox]);
    this.forgetPolicies();
  }

  remove(sandbox: Sandbox): void {
    for (const address of sandbox.addresses) {
      const others = this.#at(address).filter((one) => one !== sandbox);
      if (others.length > 0) this.#sandboxes.set(address, others);
      else this.#sandboxes.delete(address);
    }
    this.forgetPolicies();
  }

  /** Lets the next connection compute the policies again, for example after the labels of a pod have changed. */
  forgetPolicies(): void {
    this.#policies = undefined;
  }

  /** Returns the network as the programs of a pod use it. */
  viewFrom(from: Sandbox): Network {
    return {
      addresses: from.addresses,
      listen: (address, port, accept) => from.listen(address, port, accept),
      connect: (address, port, dnsName) => this.connect(from, address, port, dnsName),
      reportUnresolved: (server, name) => this.#traceUnresolved(from, server, name),
      ping: (address) => this.#route(from, address, 'icmp', 0).failure ?? 'answered',
      query: (server, name, type) => {
        const { failure, packet } = this.#route(from, server, 'udp', 53);
        if (failure) return failure;
        return packet.to === this.names.podIP ? this.names.answer(name, type) : 'refused';
      },
    };
  }

  /** Opens a TCP connection. Without `from`, it comes from the user's machine. */
  connect(from: Sandbox | undefined, address: string, port: number, dnsName?: string): Connection {
    const route = this.#route(from, address, 'tcp', port);
    const { packet, service, failure } = route;
    if (failure === 'outside') return failure;
    if (isLoopback(packet.to)) return from?.accept(packet.to, port, packet.to) ?? 'refused';
    const arrival = { from: from && traced(from), dnsName, address, port };
    const { connection, to } = this.#deliver(route);
    const isForIngress = failure === undefined && packet.port === ingressNodePort && this.#nodeAt(packet.to);
    if (connection === 'refused' && isForIngress && this.ingress) {
      const [client, server] = socketPair();
      this.ingress.accept(server, arrival, packet.from);
      return client;
    }
    this.trace(withResult({ ...arrival, to, service }, connection, route));
    return connection;
  }

  /** Opens the connection of the ingress controller to an endpoint, and completes the trace of its request. */
  connectFromIngress(
    address: string,
    port: number,
    fields: Omit<Trace, 'outcome'>,
  ): { connection: Connection; reason?: string | undefined } {
    const from = addressIn(familyOf(address), ingressPodIP);
    const route = this.#checkWay({ packet: { from, to: address, protocol: 'tcp', port } }, undefined);
    if (route.failure === 'outside') return { connection: route.failure };
    const { connection, to } = this.#deliver(route);
    const trace = withResult({ ...fields, to }, connection, route);
    this.trace(trace);
    return { connection, reason: trace.reason };
  }

  trace(connection: Trace): void {
    this.#context.trace(connection);
  }

  /** Opens the connection of a port-forward, which begins inside the pod and passes no policy. */
  forward(to: Sandbox, port: number): Connection {
    const address = '127.0.0.1';
    const result = to.accept(address, port, address);
    const packet = { from: address, to: address, protocol: 'tcp', port } as const;
    this.trace(withResult({ to: traced(to), address, port }, result, { packet }));
    return result;
  }

  #route(source: Sandbox | undefined, address: string, protocol: Packet['protocol'], port: number): Route {
    const ip = parseIp(address);
    const family = ip?.family ?? 4;
    const from = source
      ? source.addresses.find((one) => familyOf(one) === family)
      : addressIn(family, advertisedAddress);
    // As in Linux, a packet for the address 0.0.0.0 goes to the loopback interface.
    const sent = { from: from ?? '', to: ip?.value ? formatIp(ip) : '127.0.0.1', protocol, port };
    if (ip && source && isLoopback(sent.to)) return { packet: sent };
    if (ip === undefined || from === undefined) return { packet: sent, failure: 'outside' };
    const route = this.#translate(sent, source);
    return route.failure === undefined ? this.#checkWay(route, source) : route;
  }

  /** Hands a connection to the pod at the end of its route. */
  #deliver({ packet, failure }: Route): { connection: Connection; to: Trace['to'] } {
    let [to] = this.#at(packet.to);
    let connection: Connection = failure ?? (this.#isSystem(packet.to) ? 'unknown' : 'refused');
    // If several pods share an address, the first one with an open port receives the connection.
    for (const sandbox of this.#at(packet.to)) {
      if (failure || connection !== 'refused') break;
      to = sandbox;
      connection = sandbox.accept(packet.to, packet.port, packet.from);
    }
    return { connection, to: to && traced(to) };
  }

  /** Adds a failure to the route if its packet does not arrive. */
  #checkWay(route: Route, source: Sandbox | undefined): Route {
    const { to } = route.packet;
    const [target] = this.#at(to);
    const reason = this.#findObstacle(route.packet, source, target);
    if (reason !== undefined) return { ...route, failure: 'dropped', stoppedAt: 'network', reason };
    if (target !== undefined || this.#isSystem(to) || this.#nodeAt(to) !== undefined) return route;
    if (!isInSimulatedRange(to)) return { ...route, failure: 'outside' };
    return { ...route, failure: 'dropped', stoppedAt: 'network', reason: 'no pod has this address' };
  }

  /** Replaces the address of a Service or a host port with that of a pod. */
  #translate(packet: Packet, source: Sandbox | undefined): Route {
    const { to, port } = packet;
    if (to === this.names.address && port === 53) return { packet: { ...packet, to: this.names.podIP } };
    const node = this.#nodeAt(to);
    const own = this.informers.nodes.store.get(source?.owner.node.name ?? '');
    const isForNode = node !== undefined || isLoopback(to);
    const { service, endpoint } = this.#balancer.choose(packet, node ?? own, isForNode) ?? {};
    if (endpoint !== undefined) return { packet: { ...packet, to: endpoint.address, port: endpoint.port }, service };
    if (service !== undefined) {
      return { packet, service, failure: 'refused', stoppedAt: 'service', reason: 'the Service has no ready endpoint' };
    }
    if (this.#serviceRanges.some((range) => cidrContains(range, mustParseIp(to)))) {
      return { packet, failure: 'refused', stoppedAt: 'service', reason: 'no Service has this address and port' };
    }
    return { packet: node ? this.#translateHostPort(packet, node) : packet };
  }

  #translateHostPort(packet: Packet, node: Node): Packet {
    for (const [address, [sandbox]] of this.#sandboxes) {
      if (sandbox?.owner.node.name !== node.metadata.name || familyOf(address) !== familyOf(packet.to)) continue;
      const found = hostPorts(sandbox.owner.pod).find(
        ({ hostPort, protocol }) => hostPort === packet.port && protocol === packet.protocol,
      );
      if (found !== undefined) return { ...packet, to: address, port: found.containerPort };
    }
    return packet;
  }

  /** Returns the reason if a packet is lost on its way. */
  #findObstacle(packet: Packet, source: Sandbox | undefined, target: Sandbox | undefined): string | undefined {
    const stopped = [source, target].find((one) => one?.owner.node.running === false);
    if (stopped !== undefined) return `the node ${stopped.owner.node.name} is stopped`;
    const policies = this.informers.policies.store.list();
    const isWithOwnNode = source && target && isBetweenPodAndItsNode(source.owner.pod, target.owner.pod);
    if (policies.length === 0 || packet.from === packet.to || isWithOwnNode) return undefined;
    if (this.#policies === undefined) {
      // A script can connect before the status of its pod has the address.
      const pods = [...this.#sandboxes].map(([podIP, [sandbox]]) => ({ ...sandbox!.owner.pod, status: { podIP } }));
      const ingressPod = { ...simulatedIngressPod, status: { podIP: ingressPodIP } };
      this.#policies = new Policies(
        policies,
        [...pods, this.names.pod, ingressPod],
        this.informers.namespaces.store.list(),
      );
    }
    if (!this.#policies.allows('egress', packet)) return 'no NetworkPolicy of the sender allows this egress';
    if (!this.#policies.allows('ingress', packet)) return 'no NetworkPolicy of the receiver allows this ingress';
    return undefined;
  }

  #traceUnresolved(from: Sandbox, server: string, dnsName: string): void {
    const { packet, failure, reason: obstacle } = this.#route(from, server, 'udp', 53);
    const isAnswered = failure === undefined && packet.to === this.names.podIP;
    const reason = isAnswered ? 'DNS has no address for this name' : (obstacle ?? 'the name server does not answer');
    const outcome = failure === 'dropped' ? 'dropped' : 'refused';
    this.trace({ from: traced(from), dnsName, stoppedAt: 'dns', address: '', port: 0, outcome, reason });
  }

  #at(address: string): readonly Sandbox[] {
    return this.#sandboxes.get(address) ?? [];
  }

  #nodeAt(address: string): Node | undefined {
    return this.informers.nodes.store.byIndex('address', address)[0];
  }

  /** Whether the address is that of the DNS server or of the apiserver. */
  #isSystem(address: string): boolean {
    return address === this.names.podIP || address === addressIn(familyOf(address), advertisedAddress);
  }
}

/** Completes the fields of a trace with the outcome of its connection. */
function withResult(fields: Omit<Trace, 'outcome'>, result: Connection, { packet, stoppedAt, reason }: Route): Trace {
  if (result !== 'refused' && result !== 'dropped') return { ...fields, outcome: 'connected' };
  if (stoppedAt !== undefined) return { ...fields, outcome: result, stoppedAt, reason };
  // Without a pod, the address is that of a node.
  const place = fields.to === undefined ? 'network' : 'pod';
  return { ...fields, outcome: result, stoppedAt: place, reason: `nothing listens on port ${packet.port}` };
}

function traced({ owner: { pod, node } }: Sandbox): NonNullable<TraceConnection['from']> {
  return { namespace: pod.metadata.namespace ?? '', name: pod.metadata.name, node: node.name };
}
