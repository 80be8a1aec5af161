import {
  type Endpoint,
  endpointSlices,
  nodes,
  type Pod,
  pods,
  type Resource,
  type Service,
  services,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { joinHostPort } from '@wherry/basics';
import type { ResourceClient } from '@wherry/client';
import { openMemoryStore, type Storage } from '@wherry/store';
import { startTestApiserver, type TestApiserver } from '../control-plane/cluster-fixture.ts';
import { writeKubeconfig } from '../control-plane/write-kubeconfig.ts';
import type { Daemon } from '../daemon.ts';
import { checkoutRoot } from '../programs.ts';
import { eventually } from '../wait.ts';
import { type AddressPlan, addressPlans, podCidr } from './addresses.ts';
import type { Family } from './fabric.ts';
import { addressOf, Machines, type NodeName, nodeOf, numberOf, type PodName } from './machines.ts';
import { newPath } from './peer-client.ts';

export const inDefault = { namespace: 'default' } as const;
export const targetPort = 8080;
const securePort = 6443;
export const ourProxy: readonly string[] = [process.execPath, `${checkoutRoot}apps/kube-proxy/src/main.ts`];

export type EndpointShape = PodName | ({ readonly pod: PodName } & Partial<Endpoint>);

export interface ServiceShape {
  readonly spec?: Service['spec'];
  readonly annotations?: Record<string, string>;
  readonly ingress?: readonly { readonly ip: string; readonly ipMode?: string }[];
  readonly endpoints: readonly EndpointShape[];
}

/** Machines and an apiserver for processes of kube-proxy. There are no controllers: tests write the slices. */
export class ProxyCluster implements AsyncDisposable {
  readonly plans: readonly AddressPlan[];
  /** The addresses of the primary family. */
  readonly plan: AddressPlan;
  readonly machines: Machines;
  readonly #parts = new AsyncDisposableStack();
  readonly #kubeconfig = newPath('kube-proxy', 'kubeconfig');
  #storage!: Storage;
  #api: TestApiserver | undefined;

  constructor(families: readonly Family[] = [4], podNames?: readonly PodName[]) {
    this.plans = families.map((family) => addressPlans[family]);
    this.plan = this.plans[0]!;
    this.machines = this.#parts.use(new Machines(this.plans, podNames));
  }

  async start(): Promise<void> {
    await this.machines.start();
    this.#storage = this.#parts.use(await openMemoryStore());
    this.#parts.defer(() => this.stopApiserver());
    await this.startApiserver();
    const servers = [`https://${joinHostPort(this.machines.fabric.address(254), securePort)}`];
    const config = await this.#runningApi.configFor('system:kube-proxy');
    await writeKubeconfig(this.#kubeconfig, { ...config, servers, tlsServerName: 'localhost' });
    for (const name of this.machines.nodes) await this.#register(name);
  }

  async startApiserver(): Promise<void> {
    this.#api = await startTestApiserver({
      storage: this.#storage,
      bindAddress: '::',
      securePort,
      advertiseAddress: addressOf('outside', this.plan),
      serviceClusterIpRange: this.plans.map(({ serviceCidr }) => serviceCidr).join(','),
    });
  }

  async stopApiserver(): Promise<void> {
    await this.#api?.close();
    this.#api = undefined;
  }

  startProxy(flags: readonly string[], node: NodeName = 'node1', program: readonly string[] = ourProxy): Daemon {
    const common = [
      `--kubeconfig=${this.#kubeconfig}`,
      `--hostname-override=${node}`,
      `--cluster-cidr=${this.plans.map(({ clusterCidr }) => clusterCidr).join(',')}`,
      '--iptables-min-sync-period=0',
    ];
    const proxy = this.machines.get(node).startDaemon('kube-proxy', [...program, ...common, ...flags]);
    return this.#parts.adopt(proxy, () => proxy.kill());
  }

  resource<T extends KubeObject>(of: Resource<T>): ResourceClient<T> {
    return this.#runningApi.client.resource(of);
  }

  /** Creates a Service and its slices, by default with the port 80 for TCP and UDP. */
  async createService(name: string, { spec, annotations, ingress, endpoints }: ServiceShape): Promise<Service> {
    const ports = ['TCP', 'UDP'].map((protocol) => ({ name: protocol.toLowerCase(), port: 80, protocol }));
    const service = await this.resource(services).create({
      metadata: { name, annotations, ...inDefault },
      spec: { ports, ...spec },
    });
    for (const slice of this.#slices(service, endpoints, targetPort)) await this.resource(endpointSlices).create(slice);
    if (ingress === undefined) return service;
    const status = { loadBalancer: { ingress } };
    return this.resource(services).patch(name, { status }, { type: 'merge', subresource: 'status', ...inDefault });
  }

  async writeEndpoints(
    service: Service,
    endpoints: readonly EndpointShape[],
    port: number = targetPort,
  ): Promise<void> {
    for (const slice of this.#slices(service, endpoints, port))
      await this.resource(endpointSlices).patch(slice.metadata.name, slice, { type: 'merge', ...inDefault });
  }

  /** Creates the object of a running pod, with a port named "web". */
  async createPod(name: PodName, namespace = 'default', labels = {}, containerPort: number = targetPort): Promise<Pod> {
    const containers = [{ name: 'c', image: 'none', ports: [{ name: 'web', containerPort }] }];
    const spec = { nodeName: nodeOf(name), containers };
    await this.resource(pods).create({ metadata: { namespace, name, labels }, spec });
    const podIPs = this.plans.map((plan) => ({ ip: addressOf(name, plan) }));
    const status = { phase: 'Running', podIP: podIPs[0]?.ip, podIPs };
    return this.resource(pods).patch(name, { status }, { type: 'merge', subresource: 'status', namespace });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#parts.disposeAsync();
  }

  get #runningApi(): TestApiserver {
    if (this.#api === undefined) throw new Error('the apiserver is stopped');
    return this.#api;
  }

  #slices({ metadata, spec }: Service, endpoints: readonly EndpointShape[], port: number) {
    return this.plans.map((plan) => ({
      metadata: {
        name: `${metadata.name}-${plan.family}`,
        labels: { 'kubernetes.io/service-name': metadata.name },
        annotations: { 'endpoints.kubernetes.io/last-change-trigger-time': new Date().toISOString() },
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

  async #register(name: NodeName): Promise<void> {
    const podCIDRs = this.plans.map((plan) => podCidr(plan, numberOf(name)));
    await this.resource(nodes).create({
      metadata: { name },
      spec: { podCIDR: podCIDRs[0], podCIDRs },
      status: { addresses: this.plans.map((plan) => ({ type: 'InternalIP', address: addressOf(name, plan) })) },
    });
  }
}

/** Waits until a daemon has ended, by itself or after a signal. */
export async function exitCodeOf(daemon: Daemon, signal?: NodeJS.Signals): Promise<number | undefined> {
  if (signal) await daemon.kill(signal);
  await eventually('the daemon ends', () => !daemon.isRunning);
  return daemon.exitCode;
}
