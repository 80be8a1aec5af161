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
import { Informer, type RestClient } from '@wherry/client';
import { cidrsIn, clusterIPOf, type IpFamily, type ModelContext, type ServiceView } from '@wherry/service-rules';
import { withoutAddress } from '../core/api-endpoint.ts';
import { podCidrOf } from '../core/node.ts';
import { PolicyWatch } from './policy-watch.ts';
import { ServiceViews, sliceIndexers } from './service-views.ts';

/** Excludes headless Services and Services of other proxies, as in upstream. */
const labelSelector = '!service.kubernetes.io/headless,!service.kubernetes.io/service-proxy-name';
const bothFamilies = [4, 6] as const;

export interface ClusterViewOptions {
  readonly nodeName: string;
  /** Whether to watch NetworkPolicies. */
  readonly networkPolicies: boolean;
  /** The announced address of the API, which no Service may use. */
  readonly apiAddress?: string | undefined;
  readonly onServiceChange: () => void;
  /** Called with the new slice, or undefined if it was deleted. */
  readonly onSliceChange: (slice: EndpointSlice | undefined) => void;
  /** Called when another object has changed that the rules depend on: a NetworkPolicy, ServiceCIDR or the Node. */
  readonly onOtherChange: () => void;
  readonly onError: (what: string, error: unknown, delayMs: number) => void;
}

/** Watches the API objects that the rules depend on. */
export class ClusterView {
  readonly #services: Informer<Service>;
  readonly #slices: Informer<EndpointSlice>;
  readonly #views: ServiceViews;
  readonly #serviceCidrs: Informer<ServiceCIDR>;
  readonly #nodes: Informer<Node>;
  readonly #policies: PolicyWatch | undefined;
  readonly #nodeName: string;
  /**
   * The last known CIDR ranges of this node's pods. Their rules must stay even if the Node object is deleted for a while.
   */
  readonly #podCidrs = new Map<IpFamily, string>();
  readonly #families = new Set<IpFamily>();

  constructor(client: RestClient, options: ClusterViewOptions) {
    const onError = (what: string) => (error: unknown, delayMs: number) => options.onError(what, error, delayMs);
    this.#nodeName = options.nodeName;
    const { apiAddress } = options;
    const transform = (service: Service) => (apiAddress === undefined ? service : withoutAddress(service, apiAddress));
    this.#services = new Informer(client, services, { labelSelector, transform, onError: onError('services') });
    this.#slices = new Informer(client, endpointSlices, {
      labelSelector,
      onError: onError('endpointslices'),
      indexers: sliceIndexers,
    });
    this.#views = new ServiceViews(this.#services, this.#slices);
    this.#nodes = new Informer(client, nodes, {
      fieldSelector: `metadata.name=${options.nodeName}`,
      onError: onError('nodes'),
    });
    this.#serviceCidrs = new Informer(client, serviceCidrs, { onError: onError('servicecidrs') });
    const { onServiceChange, onSliceChange, onOtherChange } = options;
    this.#policies = options.networkPolicies
      ? new PolicyWatch(client, { onChange: onOtherChange, onError: options.onError })
      : undefined;
    const noteServiceCidr = ({ spec }: ServiceCIDR): void => {
      this.#noteFamilies((family) => cidrsIn(family, spec.cidrs ?? []).length > 0);
      onOtherChange();
    };
    this.#serviceCidrs.addHandler({
      onAdd: noteServiceCidr,
      onUpdate: (_old, cidr) => noteServiceCidr(cidr),
      onDelete: onOtherChange,
    });
    const noteNode = (old: Node | undefined, node: Node): void => {
      for (const family of bothFamilies) {
        const range = podCidrOf(node, family);
        if (range !== undefined) this.#podCidrs.set(family, range);
      }
      this.#noteFamilies((family) => this.#podCidrs.has(family));
      if (old === undefined || usedFields(old) !== usedFields(node)) onOtherChange();
    };
    this.#nodes.addHandler({ onAdd: (node) => noteNode(undefined, node), onUpdate: noteNode });
    const noteService = (service: Service): void => {
      this.#noteFamilies((family) => clusterIPOf(service, family) !== undefined);
      onServiceChange();
    };
    this.#services.addHandler({
      onAdd: noteService,
      onUpdate: (_old, service) => noteService(service),
      onDelete: onServiceChange,
    });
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

  /** The families that a ServiceCIDR, a Service or the pod ranges of this node have had since the start. */
  get families(): ReadonlySet<IpFamily> {
    return this.#families;
  }

  /** The Node object of this node; undefined until it is registered. */
  get node(): Node | undefined {
    return this.#nodes.store.get(this.#nodeName);
  }

  /**
   * Returns the objects that the model depends on besides Services. Policies are undefined until all of them and the
   * Node are listed.
   */
  modelContext(family: IpFamily): ModelContext {
    const serviceCidrs = this.#serviceCidrs.store.list().flatMap(({ spec }) => spec.cidrs ?? []);
    if (this.#policies === undefined) return { policies: noPolicies, serviceCidrs };
    if (!this.#nodes.hasSynced) return { policies: undefined, serviceCidrs };
    return { policies: this.#policies.view(family, this.#podCidrs.get(family)), serviceCidrs };
  }

  serviceViews(): readonly ServiceView[] {
    return this.#views.list();
  }

  #noteFamilies(isUsed: (family: IpFamily) => boolean): void {
    for (const family of bothFamilies) if (!this.#families.has(family) && isUsed(family)) this.#families.add(family);
  }
}

const noPolicies: ModelContext['policies'] = { policies: [], pods: [], namespaceLabels: new Map() };

/** Returns the fields of a Node that the rules depend on, to compare two versions. */
function usedFields({ metadata, spec, status }: Node): string {
  return JSON.stringify([metadata.labels, spec?.podCIDR, spec?.podCIDRs, status?.addresses]);
}
