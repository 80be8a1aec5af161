import { readFileSync } from 'node:fs';
import { namespaces, nodes, type Resource, roleBindings, roles, type Service, services } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { parseAllDocuments } from 'yaml';
import type { Daemon } from '../../harness/daemon.ts';
import type { Family } from '../../harness/network/fabric.ts';
import { type NodeName, nodeNames, podNames } from '../../harness/network/machines.ts';
import {
  type EndpointShape,
  inDefault,
  ProxyCluster,
  type ServiceShape,
  targetPort,
} from '../../harness/network/proxy-cluster.ts';
import { eventually } from '../../harness/wait.ts';
import { type Mode, upstreamProxy } from './selection.ts';
import { hostPort, type Probe, Traffic } from './traffic.ts';

export const leaseNamespace = 'load-balancer-leases';

/** Each pod serves both protocols at these ports. It answers with its name, and at the second port with "other". The third keeps TCP connections open. */
export const targetPorts = { first: targetPort, other: 8081, lasting: 8082 };

/** Two nodes with three pods each, and kube-proxy in one mode. */
export class PacketCluster extends ProxyCluster {
  readonly mode: Mode;
  readonly proxies = new Map<NodeName, Daemon>();
  readonly traffic = new Traffic(this.machines, this.plan);
  #count = 0;
  #markerPort = 1_000;

  constructor(mode: Mode, families: readonly Family[]) {
    super(families, podNames);
    this.mode = mode;
  }

  get isUpstream(): boolean {
    return this.mode.startsWith('upstream-');
  }

  override async start(): Promise<void> {
    await super.start();
    await this.#allowLeases();
    await this.#serve();
    if (!this.isUpstream) await this.#setZones();
    for (const name of nodeNames) {
      this.#setUpForwarding(name);
      this.startInMode(name);
    }
    await this.createService('marker', { spec: { ipFamilyPolicy: 'PreferDualStack' }, endpoints: ['pod13'] });
    await this.settle();
    if (!this.isUpstream) return;
    // Upstream's kube-proxy 1.34 can miss a zone that its node already has at its start.
    await this.#setZones();
    await this.settle();
  }

  startInMode(name: NodeName, ...more: string[]): void {
    const flags = ['--conntrack-max-per-core=0', `--proxy-mode=${this.mode.replace('upstream-', '')}`, ...more];
    this.proxies.set(name, this.startProxy(flags, name, this.isUpstream ? upstreamProxy() : undefined));
  }

  /** Returns an address that the machine outside routes to the first node, and that no Service has yet. */
  newRoutedAddress(plan = this.plan): string {
    return plan.routed(++this.#count);
  }

  /** Creates a Service with the port 80 for TCP and UDP, and waits until both nodes have its rules. */
  async addService(shape: ServiceShape): Promise<Service> {
    const service = await this.createService(`service-${++this.#count}`, shape);
    await this.settle();
    return service;
  }

  /** Replaces the endpoints of a Service, and waits until both nodes have the new rules. */
  async setEndpoints(service: Service, endpoints: readonly EndpointShape[], port = targetPorts.first): Promise<void> {
    await this.writeEndpoints(service, endpoints, port);
    await this.settle();
  }

  /**
   * Waits until both nodes have applied all earlier changes of Services and slices. It changes a Service of its own twice.
   * The sync with the second change begins after the one with the first has ended in all parts, such as conntrack.
   */
  async settle(): Promise<void> {
    for (let round = 0; round < 2; round++) {
      const port = ++this.#markerPort;
      const ports = [{ name: `port-${port}`, port, protocol: 'TCP' }];
      const options = { type: 'merge', ...inDefault } as const;
      const marker = await this.resource(services).patch('marker', { spec: { ports } }, options);
      await this.writeEndpoints(marker, ['pod13']);
      const addresses = marker.spec.clusterIPs ?? [];
      await Promise.all(
        nodeNames.flatMap((from) =>
          addresses.map((address) => this.reach({ from, protocol: 'tcp', address, port }, 'pod13')),
        ),
      );
    }
  }

  /** Connects until this server answers. Attempts that are too early get no answer, so their time limit starts low. */
  async reach(probe: Probe, server: string): Promise<void> {
    let timeoutMs = 50;
    await eventually(`${server} answers ${JSON.stringify(probe)}`, async () => {
      const outcome = await this.traffic.send(probe, (timeoutMs = Math.min(timeoutMs * 1.3, 10_000)));
      if (!outcome.startsWith(`${server} `)) throw new Error(outcome);
    });
  }

  async #setZones(): Promise<void> {
    for (const name of nodeNames) {
      const labels = { 'topology.kubernetes.io/zone': `zone-of-${name}` };
      await this.resource(nodes).patch(name, { metadata: { labels } }, { type: 'merge' });
    }
  }

  async #serve(): Promise<void> {
    for (const name of podNames)
      await this.machines.get(name).one({ do: 'serve', protocol: 'tcp', port: targetPorts.lasting, kind: 'lasting' });
    for (const protocol of ['tcp', 'udp'] as const) {
      await Promise.all([
        ...nodeNames.map((name) => this.machines.get(name).serve(protocol, hostPort, 'host')),
        ...podNames.map((name) => this.machines.get(name).serve(protocol, targetPorts.first, name)),
        ...podNames.map((name) => this.machines.get(name).serve(protocol, targetPorts.other, 'other')),
      ]);
    }
  }

  /** On a real node, Docker drops forwarded traffic, and the kubelet enables forwarding for pods. */
  #setUpForwarding(name: NodeName): void {
    const node = this.machines.get(name);
    for (const { family } of this.plans) {
      const program = family === 4 ? 'iptables' : 'ip6tables';
      node.sysctl(`ipv${family}.conf.all.forwarding=1`, `bridge.bridge-nf-call-${program}=1`);
      if (this.mode.endsWith('nftables')) continue;
      for (const rule of ['-P FORWARD DROP', '-A FORWARD -i cbr0 -j ACCEPT', '-A FORWARD -o cbr0 -j ACCEPT'])
        node.run(program, ...rule.split(' '));
    }
  }

  /** Applies the objects in the manifest of the load balancer add-on that kube-proxy needs. */
  async #allowLeases(): Promise<void> {
    const text = readFileSync(new URL('../../../deploy/addons/load-balancer.yaml', import.meta.url), 'utf8');
    const objects = parseAllDocuments(text).map((document) => document.toJS() as KubeObject);
    for (const [kind, resource] of Object.entries({ Namespace: namespaces, Role: roles, RoleBinding: roleBindings })) {
      const found = objects.find(
        ({ kind: own, metadata }) => own === kind && [metadata.name, metadata.namespace].includes(leaseNamespace),
      );
      await this.resource(resource as Resource<KubeObject>).create(found as KubeObject);
    }
  }
}

/** The place at which clients reach a Service. It has an address and a port for each protocol. */
export type Entrance = (from: Probe['from'], protocol?: Probe['protocol']) => Probe;

export function at(address: string | undefined, port = 80): Entrance {
  return (from, protocol = 'tcp') => ({ from, protocol, address: address ?? '', port });
}

export function atNodePort({ spec }: Service, address: string): Entrance {
  return (from, protocol = 'tcp') => {
    const port = spec.ports?.find(({ name }) => name === protocol)?.nodePort ?? 0;
    return { from, protocol, address, port };
  };
}

export function bothProtocols(entrance: Entrance, from: Probe['from']): Probe[] {
  return [entrance(from, 'tcp'), entrance(from, 'udp')];
}
