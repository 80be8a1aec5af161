import {
  endpointSlices,
  nodes,
  serviceCidrs,
  services,
  type EndpointSlice,
  type Node,
  type Service,
  type ServiceCIDR,
} from '@wherry/api';
import { Informer, keyOf, type RestClient } from '@wherry/client';
import { podCidrOf } from '../core/node.ts';
import { cidrAddresses } from '../core/policy/address-set.ts';
import type { ModelContext } from '../core/model.ts';
import type { ServiceView } from '../core/service-model.ts';
import { PolicyWatch } from './policy-watch.ts';

/** Excludes headless Services and Services of other proxies, as in upstream. */
const labelSelector = '!service.kubernetes.io/headless,!service.kubernetes.io/service-proxy-name';
const serviceNameLabel = 'kubernetes.io/service-name';
const byService = 'service';

export interface ClusterViewOptions {
  readonly nodeName: string;
  /** Whether to watch NetworkPolicies. */
  readonly networkPolicies: boolean;
  readonly onServiceChange: () => void;
  /** Called with the new slice, or undefined if it was deleted. */
  readonly onSliceChange: (slice: EndpointSlice | undefined) => void;
  /** Called when another object has changed that the rules depend on: a NetworkPolicy, ServiceCIDR or the Node. */
  readonly onOtherChange: () => void;
  readonly onError: (what: string, error: unknown, delayMs: number) => void;
}

/** Watches the API objects that the iptables rules depend on. */
export class ClusterView {
  readonly #services: Informer<Service>;
  readonly #slices: Informer<EndpointSlice>;
  readonly #serviceCidrs: Informer<ServiceCIDR>;
  readonly #nodes: Informer<Node>;
  readonly #policies: PolicyWatch | undefined;
  readonly #nodeName: string;
  /**
   * The last known CIDR range of this node's pods. Its rules must stay even if the Node object is deleted for a while.
   */
  #podCidr: string | undefined;

  constructor(client: RestClient, options: ClusterViewOptions) {
    const onError = (what: string) => (error: unknown, delayMs: number) => options.onError(what, error, delayMs);
    this.#nodeName = options.nodeName;
    this.#services = new Informer(client, services, { labelSelector, onError: onError('services') });
    this.#slices = new Informer(client, endpointSlices, {
      labelSelector,
      onError: onError('endpointslices'),
      indexers: { [byService]: serviceKeys },
    });
    this.#nodes = new Informer(client, nodes, {
      fieldSelector: `metadata.name=${options.nodeName}`,
      onError: onError('nodes'),
    });
    this.#serviceCidrs = new Informer(client, serviceCidrs, { onError: onError('servicecidrs') });
    const { onServiceChange, onSliceChange, onOtherChange } = options;
    this.#policies = options.networkPolicies
      ? new PolicyWatch(client, { onChange: onOtherChange, onError: options.onError })
      : undefined;
    this.#serviceCidrs.addHandler({ onAdd: onOtherChange, onDelete: onOtherChange });
    const noteRange = (node: Node): void => {
      const range = podCidrOf(node);
      if (range === undefined || range === this.#podCidr) return;
      this.#podCidr = range;
      onOtherChange();
    };
    this.#nodes.addHandler({ onAdd: noteRange, onUpdate: (_old, node) => noteRange(node) });
    this.#services.addHandler({ onAdd: onServiceChange, onUpdate: onServiceChange, onDelete: onServiceChange });
    this.#slices.addHandler({
      onAdd: onSliceChange,
      onUpdate: (_old, slice) => onSliceChange(slice),
      onDelete: () => onSliceChange(undefined),
    });
  }

  /** Runs all watches until the signal is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    const runners: { run(signal: AbortSignal): Promise<void> }[] = [
      this.#services,
      this.#slices,
      this.#nodes,
      this.#serviceCidrs,
    ];
    if (this.#policies !== undefined) runners.push(this.#policies);
    await Promise.all(runners.map((runner) => runner.run(signal)));
  }

  /**
   * Waits until all Services and EndpointSlices are listed. Rules that are computed from incomplete lists would
   * interrupt working Services.
   */
  async waitForSync(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#services.waitForSync(signal), this.#slices.waitForSync(signal)]);
  }

  async waitForNode(signal: AbortSignal): Promise<Node | undefined> {
    await this.#nodes.waitForSync(signal);
    return this.node;
  }

  /** The Node object of this node; undefined until it is registered. */
  get node(): Node | undefined {
    return this.#nodes.store.get(this.#nodeName);
  }

  /**
   * Returns the objects that the model depends on besides Services. Policies are undefined until all of them and the
   * Node are listed.
   */
  modelContext(): ModelContext {
    const cidrs = this.#serviceCidrs.store.list().flatMap(({ spec }) => spec.cidrs ?? []);
    const known = this.#nodes.hasSynced;
    return {
      policies: this.#policies === undefined ? noPolicies : known ? this.#policies.view(this.#podCidr) : undefined,
      serviceCidrs: cidrs.filter((cidr) => cidrAddresses(cidr) !== undefined).toSorted(),
    };
  }

  serviceViews(): ServiceView[] {
    return this.#services.store
      .list()
      .map((service) => ({ service, slices: this.#slices.store.byIndex(byService, keyOf(service)) }));
  }
}

const noPolicies: ModelContext['policies'] = { policies: [], pods: [], namespaceLabels: new Map() };

function serviceKeys(slice: EndpointSlice): string[] {
  const name = slice.metadata.labels?.[serviceNameLabel];
  return name === undefined ? [] : [`${slice.metadata.namespace ?? ''}/${name}`];
}
