import { setTimeout as sleep } from 'node:timers/promises';
import {
  configMaps,
  type ConfigMap,
  isUninitialized,
  loadBalancer,
  type Node,
  serviceCidrs,
  type Service,
} from '@wherry/api';
import { loadBalancerPoolConfig } from '@wherry/api/load-balancer-add-on';
import { EventRecorder, Informer, keyOf } from '@wherry/client';
import { internalIPsOf, isUsableByLoadBalancers } from '../node-state.ts';
import type { CloudProvider, LoadBalancer, Machine, ProviderContext } from '../provider.ts';
import { needsLoadBalancer } from '../service-state.ts';
import type { AddressAssignment, LoadBalancerState, PortsOfNode } from './load-balancer-state.ts';
import { KubeProxies, answerValidityMs } from './kube-proxies.ts';
import { assignAddresses } from './assign-addresses.ts';
import { requestedAddresses } from './assign-pool-addresses.ts';
import { nodeAddressesInPool, parseAddressPool, type AddressPool, type ReservedRange } from './address-pool.ts';
import { loadBalancerPorts, type ProtocolPort } from './ports.ts';
import { NodeUsage } from './node-usage.ts';

/** Annotation with the value of the kubelet's flag --node-ip. Kubelets with --cloud-provider=external set it. */
const givenAddress = 'alpha.kubernetes.io/provided-node-ip';
const retryMs = 2_000;

export interface HostsOptions {
  /** Port of kube-proxy's health server on each node. */
  readonly kubeProxyPort: number;
}

/**
 * The provider for machines without a cloud. Load balancers get the addresses of nodes, or addresses from a pool. It
 * never reports that a machine is gone, because a machine that does not answer may only be disconnected and still run
 * its pods.
 */
export class HostsProvider implements CloudProvider {
  readonly #context: ProviderContext;
  readonly #kubeProxies: KubeProxies;
  readonly #config: Informer<ConfigMap>;
  readonly #events: EventRecorder;
  readonly #stop = new AbortController();
  readonly #usage: NodeUsage;
  #assigned = new Map<string, AddressAssignment>();
  #reserved: { readonly version: string | undefined; readonly ranges: readonly ReservedRange[] } | undefined;
  #reported = '';
  /**
   * Number of changes so far that can affect the addresses of Services. If it differs from #calculated, the addresses
   * must be assigned again.
   */
  #changes = 1;
  #calculated = 0;
  #calculation: Promise<void> = Promise.resolve();

  constructor(context: ProviderContext, options: HostsOptions) {
    this.#context = context;
    const { client, log } = context;
    const onError = (resource: string, error: unknown, delayMs: number): void =>
      log.warn({ err: error, resource, delayMs }, 'list or watch failed');
    const onChange = (): void => {
      this.#changes++;
      context.ensureAll();
    };
    context.onChange(onChange);
    this.#kubeProxies = new KubeProxies(options.kubeProxyPort);
    this.#events = new EventRecorder(client, 'cloud-controller-manager', {
      onError: (error) => log.warn({ err: error }, 'event not written'),
    });
    this.#config = new Informer(client, configMaps, {
      namespace: loadBalancerPoolConfig.namespace,
      fieldSelector: `metadata.name=${loadBalancerPoolConfig.name}`,
      onError: (error, delayMs) => onError('configmaps', error, delayMs),
    });
    this.#config.addHandler({ onAdd: onChange, onUpdate: onChange, onDelete: onChange });
    this.#usage = new NodeUsage(client, { signal: this.#stop.signal, onChange, onError });
  }

  describeMachine(node: Node): Promise<Machine> {
    const { metadata, spec, status } = node;
    const given = metadata.annotations?.[givenAddress];
    const addresses = status?.addresses ?? [];
    if (isUninitialized(node) && addresses.length === 0 && given === undefined)
      return Promise.reject(new Error('the address is unknown: start the kubelet with --node-ip'));
    return Promise.resolve({
      state: 'exists',
      providerId: spec?.providerID || `wherry://${metadata.name}`,
      addresses:
        addresses.length > 0 || given === undefined
          ? undefined
          : [
              ...given.split(',').map((address) => ({ type: 'InternalIP', address: address.trim() })),
              { type: 'Hostname', address: metadata.name },
            ],
    });
  }

  async ensureLoadBalancer(service: Service): Promise<LoadBalancer> {
    await this.#calculate();
    const { source, addresses, problem } = this.#assigned.get(keyOf(service)) ?? { source: 'nodes', addresses: [] };
    // Other nodes must not apply rules for the address of a node, because a process there may use the port.
    const ipMode = source === 'nodes' ? 'Proxy' : 'VIP';
    return {
      ingress: addresses.map((ip) => ({ ip, ipMode })),
      annotations: { [loadBalancer.sourceAnnotation]: source },
      problem: problem ?? ignoredRequest(service, addresses),
    };
  }

  async run(signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => this.#stop.abort(signal.reason), { once: true });
    const checkNodes = async (): Promise<void> => {
      while (!signal.aborted) {
        // The sleep only fails when the signal aborts, which ends the loop.
        await sleep(this.#kubeProxies.isIncomplete ? retryMs : answerValidityMs, undefined, { signal }).catch(
          () => undefined,
        );
        if (![...this.#assigned.values()].some(({ source }) => source === 'nodes')) continue;
        this.#changes++;
        this.#context.ensureAll();
      }
    };
    await Promise.all([this.#config.run(signal), checkNodes()]);
  }

  /** Assigns the addresses of all Services again if something has changed. Calculations run one after another. */
  #calculate(): Promise<void> {
    const next = this.#calculation
      // The caller of the previous calculation handles its error.
      .catch(() => undefined)
      .then(async () => {
        const changes = this.#changes;
        if (changes === this.#calculated) return;
        await this.#assign();
        this.#calculated = changes;
      });
    this.#calculation = next;
    return next;
  }

  async #assign(): Promise<void> {
    await this.#config.waitForSync(this.#stop.signal);
    const pool = await this.#pool();
    const nodes = this.#context.nodes();
    const services = this.#context.services();
    const balanced = services.filter(needsLoadBalancer);
    const isLocal = balanced.some(({ spec }) => spec.externalTrafficPolicy === 'Local');
    const state: LoadBalancerState = {
      services,
      nodes,
      pool,
      used: pool === undefined && balanced.length > 0 ? await this.#usedPorts(nodes, balanced) : new Map(),
      endpointNodes: pool === undefined && isLocal ? await this.#usage.endpointNodes() : new Map(),
      assigned: new Map(
        balanced.map((service) => [keyOf(service), this.#assigned.get(keyOf(service)) ?? stored(service)]),
      ),
    };
    this.#assigned = new Map(assignAddresses(balanced, state));
  }

  async #usedPorts(nodes: readonly Node[], balanced: readonly Service[]): Promise<Map<string, PortsOfNode>> {
    const ports = [...new Set(balanced.flatMap(loadBalancerPorts))];
    const ready = nodes.filter((node) => isUsableByLoadBalancers(node, true));
    const used = await this.#kubeProxies.usedPorts(ready, ports);
    for (const { node, port, user } of await this.#usage.hostPorts()) {
      const known = used.get(node);
      if (known !== undefined && !('reason' in known))
        used.set(node, new Map<ProtocolPort, string>([...known, [port, user]]));
    }
    return used;
  }

  async #pool(): Promise<AddressPool | undefined> {
    const [config] = this.#config.store.list();
    const text = config?.data?.['addresses'];
    if (config === undefined || text === undefined) return undefined;
    const { resourceVersion } = config.metadata;
    if (this.#reserved === undefined || this.#reserved.version !== resourceVersion) {
      const { items } = await this.#context.client.resource(serviceCidrs).list();
      const ranges = items.flatMap(({ spec }) => spec.cidrs ?? []);
      const owner = 'the cluster IPs of Services';
      this.#reserved = { version: resourceVersion, ranges: ranges.map((cidr) => ({ cidr, owner })) };
    }
    const nodes = this.#context.nodes();
    const ofPods = nodes.flatMap(({ metadata, spec }) =>
      (spec?.podCIDRs ?? []).map((cidr) => ({ cidr, owner: `the pods of node ${metadata.name}` })),
    );
    const pool = parseAddressPool(text, [...this.#reserved.ranges, ...ofPods]);
    const addresses = nodes.flatMap((node) =>
      internalIPsOf(node).map((address) => ({ name: node.metadata.name, address })),
    );
    this.#report(config, [...pool.problems, ...nodeAddressesInPool(pool, addresses)]);
    return pool;
  }

  #report(config: ConfigMap, problems: readonly string[]): void {
    const text = problems.join('\n');
    if (text === this.#reported) return;
    this.#reported = text;
    for (const problem of problems) {
      this.#context.log.warn({ problem }, 'the address pool has a problem');
      this.#events.event(config, 'Warning', 'InvalidAddressPool', problem);
    }
  }
}

/** Returns the addresses that an earlier process has assigned to a Service, according to the status of the Service. */
function stored(service: Service): AddressAssignment {
  const source = service.metadata.annotations?.[loadBalancer.sourceAnnotation] === 'pool' ? 'pool' : 'nodes';
  const addresses = (service.status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => (ip === undefined ? [] : [ip]));
  return { source, addresses, ports: loadBalancerPorts(service) };
}

/** Without a pool, a Service that requests an address gets the addresses of nodes. Returns the message about this. */
function ignoredRequest(service: Service, addresses: readonly string[]): string | undefined {
  const requested = requestedAddresses(service).find((address) => !addresses.includes(address));
  if (requested === undefined || addresses.length === 0) return undefined;
  return `the requested address ${requested} needs a pool of addresses; the Service has the addresses of nodes instead`;
}
