import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Endpoint,
  endpointSlices,
  namespaces,
  nodes,
  type Resource,
  roleBindings,
  roles,
  type Service,
  services,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { poll, retry } from '@wherry/basics';
import type { ResourceClient } from '@wherry/client';
import { parseAllDocuments } from 'yaml';
import { kubeconfigText, ReachableApiserver } from '../../harness/network/kube-proxy/apiserver.ts';
import { Program } from '../../harness/network/kube-proxy/processes.ts';
import { type AddressPlan, addressPlans, type Family, podCidr } from './addresses.ts';
import { addressOf, Machines, type NodeName, nodeNames, nodeOf, numberOf, type PodName, podNames } from './machines.ts';
import { type Mode, upstreamProxy, waitMs } from './selection.ts';
import { hostPort, type Probe, Traffic } from './traffic.ts';

export const inDefault = { namespace: 'default' } as const;
export const leaseNamespace = 'load-balancer-leases';

/** Each pod serves both protocols at these ports. It answers with its name, and at the second port with "other". The third keeps TCP connections open. */
export const targetPorts = { first: 8080, other: 8081, lasting: 8082 };

export type EndpointShape = PodName | ({ readonly pod: PodName } & Partial<Endpoint>);

export interface ServiceShape {
  readonly spec?: Service['spec'];
  readonly annotations?: Record<string, string>;
  readonly ingress?: readonly { readonly ip: string; readonly ipMode?: string }[];
  readonly endpoints: readonly EndpointShape[];
}

const zoneLabels = (name: NodeName) => ({ 'topology.kubernetes.io/zone': `zone-of-${name}` });

/** An apiserver, and a kube-proxy process on each of two nodes. There are no controllers: tests write the slices. */
export class PacketCluster implements AsyncDisposable {
  readonly mode: Mode;
  readonly plans: readonly AddressPlan[];
  /** The addresses of the primary family. */
  readonly plan: AddressPlan;
  readonly proxies = new Map<NodeName, Program>();
  machines!: Machines;
  traffic!: Traffic;
  readonly #parts = new AsyncDisposableStack();
  #api!: ReachableApiserver;
  #folder = '';
  #count = 0;
  #markerPort = 1_000;

  constructor(mode: Mode, families: readonly Family[]) {
    this.mode = mode;
    this.plans = families.map((family) => addressPlans[family]);
    this.plan = this.plans[0] as AddressPlan;
  }

  get isUpstream(): boolean {
    return this.mode.startsWith('upstream-');
  }

  async start(): Promise<void> {
    this.#folder = this.#parts.adopt(mkdtempSync(join(tmpdir(), 'packets-')), (path) =>
      rmSync(path, { recursive: true }),
    );
    this.machines = this.#parts.use(new Machines(`pk${process.pid}`, this.plans));
    this.traffic = new Traffic(this.machines, this.plan);
    const socket = join(this.#folder, 'apiserver.sock');
    const serviceClusterIpRange = this.plans.map(({ serviceCidr }) => serviceCidr).join(',');
    this.#api = this.#parts.use(
      await ReachableApiserver.start(socket, { serviceClusterIpRange, advertiseAddress: this.plan.lan(9) }),
    );
    const config = await this.#api.running.configFor('system:kube-proxy');
    writeFileSync(join(this.#folder, 'kubeconfig'), kubeconfigText('https://127.0.0.1:6443', config));
    await this.#allowLeases();
    await this.#serve();
    for (const name of nodeNames) {
      await this.#register(name);
      await this.machines.get(name).relay(6443, socket);
      if (!this.mode.endsWith('nftables')) this.#dropForwardedTraffic(name);
      this.startProxy(name);
    }
    await this.#create('marker', { spec: { ipFamilyPolicy: 'PreferDualStack' }, endpoints: ['pod13'] });
    await this.settle();
    if (!this.isUpstream) return;
    // Upstream's kube-proxy 1.34 can miss a zone that its node already has at its start.
    for (const name of nodeNames)
      await this.resource(nodes).patch(name, { metadata: { labels: zoneLabels(name) } }, { type: 'merge' });
    await this.settle();
  }

  startProxy(name: NodeName, ...moreFlags: string[]): void {
    const mode = this.mode.replace('upstream-', '');
    const flags = [
      `--kubeconfig=${join(this.#folder, 'kubeconfig')}`,
      `--hostname-override=${name}`,
      `--cluster-cidr=${this.plans.map(({ clusterCidr }) => clusterCidr).join(',')}`,
      '--iptables-min-sync-period=0',
      '--conntrack-max-per-core=0',
      `--proxy-mode=${mode}`,
    ];
    const keepHost = [
      '--conntrack-tcp-timeout-established=0',
      '--conntrack-tcp-timeout-close-wait=0',
      '--oom-score-adj=0',
    ];
    const { netns } = this.machines.get(name);
    const proxy = this.isUpstream
      ? new Program(netns, upstreamProxy(), ...flags, ...keepHost)
      : new Program(netns, '../../../apps/kube-proxy/src/main.ts', ...flags, ...moreFlags);
    this.proxies.set(name, this.#parts.use(proxy));
  }

  resource<T extends KubeObject>(of: Resource<T>): ResourceClient<T> {
    return this.#api.running.client.resource(of);
  }

  /** Returns an address that the machine outside routes to the first node, and that no Service has yet. */
  newRoutedAddress(plan = this.plan): string {
    return plan.routed(++this.#count);
  }

  /** Creates a Service with the port 80 for TCP and UDP, and waits until both nodes have its rules. */
  async addService(shape: ServiceShape): Promise<Service> {
    const service = await this.#create(`service-${++this.#count}`, shape);
    await this.settle();
    return service;
  }

  /** Replaces the endpoints of a Service, and waits until both nodes have the new rules. */
  async setEndpoints(service: Service, endpoints: readonly EndpointShape[], port = targetPorts.first): Promise<void> {
    for (const { metadata, ...patch } of this.#slices(service, endpoints, port))
      await this.resource(endpointSlices).patch(metadata.name, patch, { type: 'merge', ...inDefault });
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
      for (const { metadata, ...patch } of this.#slices(marker, ['pod13'], targetPorts.first))
        await this.resource(endpointSlices).patch(metadata.name, patch, options);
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
    let [timeoutMs, outcome] = [50, ''];
    const isReached = await poll(
      async () => {
        outcome = await this.traffic.send(probe, (timeoutMs = Math.min(timeoutMs * 1.3, 10_000)));
        return outcome.startsWith(`${server} `);
      },
      { timeoutMs: waitMs },
    );
    if (isReached) return;
    const logs = [...this.proxies].map(([name, { output }]) => `${name}:\n${output.slice(-3_000)}`);
    throw new Error(`${server} does not answer ${JSON.stringify(probe)}: ${outcome}\n${logs.join('\n')}`);
  }

  /** Repeats an assertion until it holds. */
  eventually(assertion: () => Promise<void> | void): Promise<void> {
    return retry(assertion, { timeoutMs: waitMs, intervalMs: 50 });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#parts.disposeAsync();
  }

  async #create(name: string, { spec, annotations, ingress, endpoints }: ServiceShape): Promise<Service> {
    const ports = ['TCP', 'UDP'].map((protocol) => ({ name: protocol.toLowerCase(), port: 80, protocol }));
    const service = await this.resource(services).create({
      metadata: { name, annotations, ...inDefault },
      spec: { ports, ...spec },
    });
    for (const slice of this.#slices(service, endpoints, targetPorts.first))
      await this.resource(endpointSlices).create(slice);
    if (ingress === undefined) return service;
    const status = { loadBalancer: { ingress } };
    return this.resource(services).patch(name, { status }, { type: 'merge', subresource: 'status', ...inDefault });
  }

  #slices({ metadata, spec }: Service, endpoints: readonly EndpointShape[], port: number) {
    return this.plans.map((plan) => ({
      metadata: {
        name: `${metadata.name}-${plan.family}`,
        labels: { 'kubernetes.io/service-name': metadata.name },
        ...inDefault,
      },
      addressType: `IPv${plan.family}`,
      ports: (spec.ports ?? []).map(({ name, protocol }) => ({ name, protocol, port })),
      endpoints: endpoints.map((shape): Endpoint => {
        const { pod, ...more } = typeof shape === 'string' ? { pod: shape } : shape;
        return { addresses: [addressOf(pod, plan)], nodeName: nodeOf(pod), conditions: { ready: true }, ...more };
      }),
    }));
  }

  async #serve(): Promise<void> {
    await Promise.all(podNames.map((name) => this.machines.get(name).echo(targetPorts.lasting, name)));
    for (const protocol of ['tcp', 'udp'] as const) {
      await Promise.all([
        ...nodeNames.map((name) => this.machines.get(name).serve(protocol, hostPort, 'host', '::')),
        ...podNames.map((name) => this.machines.get(name).serve(protocol, targetPorts.first, name, '::')),
        ...podNames.map((name) => this.machines.get(name).serve(protocol, targetPorts.other, 'other', '::')),
      ]);
    }
  }

  async #register(name: NodeName): Promise<void> {
    const podCIDRs = this.plans.map((plan) => podCidr(plan, numberOf(name)));
    await this.resource(nodes).create({
      metadata: { name, labels: this.isUpstream ? {} : zoneLabels(name) },
      spec: { podCIDR: podCIDRs[0], podCIDRs },
      status: { addresses: this.plans.map((plan) => ({ type: 'InternalIP', address: addressOf(name, plan) })) },
    });
  }

  /** Docker drops forwarded traffic, and the kubelet accepts that of pods. */
  #dropForwardedTraffic(name: NodeName): void {
    for (const { family } of this.plans) {
      const rules = ['-P FORWARD DROP', '-A FORWARD -i cbr0 -j ACCEPT', '-A FORWARD -o cbr0 -j ACCEPT'];
      for (const rule of rules)
        this.machines.get(name).run(family === 4 ? 'iptables' : 'ip6tables', ...rule.split(' '));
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
