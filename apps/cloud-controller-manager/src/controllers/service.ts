import { isConflict, isNotFound, logLevelOf } from '@wherry/apimachinery';
import {
  isOwnLoadBalancerClass,
  loadBalancer,
  type LoadBalancerIngress,
  services as serviceResource,
  type Service,
} from '@wherry/api';
import { type Informer, keyOf, runWorkers, WorkQueue } from '@wherry/client';
import { hasNodeChanged } from '../node-state.ts';
import type { LoadBalancer } from '../provider.ts';
import { hasServiceChanged, needsLoadBalancer } from '../service-state.ts';
import type { NodeControllerOptions } from './node.ts';

const { finalizer } = loadBalancer;
const workers = 4;
/** Time after which an unchanged problem is reported again, because Events expire. */
const repeatProblemMs = 300_000;
const conflictMessage =
  'Another load balancer also assigns addresses to this Service. To use that one, run "wherry addon disable load-balancer"';

export interface ServiceControllerOptions extends NodeControllerOptions {
  readonly services: Informer<Service>;
}

/**
 * Creates and deletes the load balancers of Services through the provider. The finalizer and the Events are those of
 * upstream's service controller.
 */
export class ServiceController {
  readonly #options: ServiceControllerOptions;
  readonly #queue: WorkQueue;
  /** The last written version of each Service. The informer may not have it yet. */
  readonly #written = new Map<string, Service>();
  /** The addresses that the provider last returned for each Service, as text. */
  readonly #assigned = new Map<string, string>();
  /** The last reported problem of each Service. */
  readonly #problems = new Map<string, { readonly message: string; readonly atMs: number }>();

  constructor(options: ServiceControllerOptions) {
    this.#options = options;
    this.#queue = new WorkQueue({ observer: options.queueObserver, spanName: 'reconcile service' });
    const add = (service: Service): void => this.#queue.add(keyOf(service));
    options.services.addHandler({
      onAdd: add,
      onUpdate: (old, service) => {
        if (hasServiceChanged(old, service)) add(service);
        if (this.#isOverwritten(old, service))
          options.events.event(service, 'Warning', 'LoadBalancerConflict', conflictMessage);
      },
      // After a restore, the written versions can be higher than the current ones.
      onRelist: () => {
        for (const key of this.#written.keys()) this.#queue.add(key);
        this.#written.clear();
      },
      onDelete: (service) => {
        this.#problems.delete(keyOf(service));
        this.#written.delete(keyOf(service));
        this.#assigned.delete(keyOf(service));
      },
    });
    const ensureAll = (): void => this.ensureAll();
    options.nodes.addHandler({
      onAdd: ensureAll,
      onUpdate: (old, node) => {
        if (hasNodeChanged(old, node)) ensureAll();
      },
      onDelete: ensureAll,
    });
  }

  ensureAll(): void {
    for (const service of this.#options.services.store.list())
      if (needsLoadBalancer(service)) this.#queue.add(keyOf(service));
  }

  async run(signal: AbortSignal): Promise<void> {
    const { log } = this.#options;
    await runWorkers(
      this.#queue,
      workers,
      (key) => this.#reconcile(key, signal),
      signal,
      (key, error) => {
        log[logLevelOf(error)]({ err: error, service: key }, 'could not reconcile the load balancer');
      },
    );
  }

  /** Whether an update has addresses from another program, such as MetalLB. */
  #isOverwritten(old: Service, service: Service): boolean {
    const assigned = this.#assigned.get(keyOf(service));
    const ingress = service.status?.loadBalancer?.ingress ?? [];
    if (assigned === undefined || ingress.length === 0 || !needsLoadBalancer(service)) return false;
    // The informer may still be delivering earlier writes of this controller.
    const written = this.#written.get(keyOf(service));
    if (Number(service.metadata.resourceVersion) <= Number(written?.metadata.resourceVersion ?? 0)) return false;
    return ![assigned, textOf(old.status?.loadBalancer?.ingress)].includes(textOf(ingress));
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<void> {
    const seen = this.#options.services.store.get(key);
    if (seen === undefined) return;
    const service = newerOf(seen, this.#written.get(key));
    const isNeeded = needsLoadBalancer(service);
    try {
      if (isNeeded) await this.#ensure(service, signal);
      else if (isOwnLoadBalancerClass(service) && service.metadata.finalizers?.includes(finalizer) === true)
        await this.#delete(service, signal);
    } catch (error) {
      if (isNotFound(error)) return;
      const verb = isNeeded ? 'ensure' : 'delete';
      if (!isConflict(error) && !signal.aborted)
        this.#report(service, `failed to ${verb} load balancer: ${(error as Error).message}`);
      throw error;
    }
  }

  async #ensure(service: Service, signal: AbortSignal): Promise<void> {
    const { provider, events, nodes } = this.#options;
    if (provider.ensureLoadBalancer === undefined) return;
    const finalizers = service.metadata.finalizers ?? [];
    let current = service;
    if (!finalizers.includes(finalizer)) {
      events.event(service, 'Normal', 'EnsuringLoadBalancer', 'Ensuring load balancer');
      // First, so that no load balancer outlives its Service.
      current = await this.#patch(service, { metadata: { finalizers: [...finalizers, finalizer] } }, signal);
    }
    const balancer = await provider.ensureLoadBalancer(current, nodes.store.list(), signal);
    this.#assigned.set(keyOf(service), textOf(balancer.ingress));
    if (await this.#write(current, balancer, signal))
      events.event(service, 'Normal', 'EnsuredLoadBalancer', 'Ensured load balancer');
    if (balancer.problem === undefined) this.#problems.delete(keyOf(service));
    else this.#report(service, `failed to ensure load balancer: ${balancer.problem}`);
  }

  /**
   * Writes the annotations and addresses of a load balancer to its Service. Returns whether the Service has new
   * addresses.
   */
  async #write(service: Service, { ingress, annotations = {} }: LoadBalancer, signal: AbortSignal): Promise<boolean> {
    const old = service.metadata.annotations ?? {};
    if (Object.entries(annotations).some(([name, value]) => old[name] !== value))
      await this.#patch(service, { metadata: { annotations } }, signal);
    if (textOf(service.status?.loadBalancer?.ingress) === textOf(ingress)) return false;
    await this.#patchStatus(service, ingress, signal);
    return ingress.length > 0;
  }

  async #delete(service: Service, signal: AbortSignal): Promise<void> {
    const { provider, events } = this.#options;
    events.event(service, 'Normal', 'DeletingLoadBalancer', 'Deleting load balancer');
    await provider.deleteLoadBalancer?.(service, signal);
    const hasAddress = (service.status?.loadBalancer?.ingress ?? []).length > 0;
    const current = hasAddress ? await this.#patchStatus(service, [], signal) : service;
    const finalizers = (current.metadata.finalizers ?? []).filter((name) => name !== finalizer);
    await this.#patch(current, { metadata: { finalizers } }, signal);
    events.event(service, 'Normal', 'DeletedLoadBalancer', 'Deleted load balancer');
  }

  #report(service: Service, problem: string): void {
    const key = keyOf(service);
    const message = `Error syncing load balancer: ${problem}`;
    const last = this.#problems.get(key);
    const nowMs = performance.now();
    if (last?.message === message && nowMs - last.atMs < repeatProblemMs) return;
    this.#problems.set(key, { message, atMs: nowMs });
    this.#options.events.event(service, 'Warning', 'SyncLoadBalancerFailed', message);
  }

  /**
   * Patches the metadata of a Service. A patch of the finalizers contains the resource version, because it replaces the
   * whole list.
   */
  async #patch(service: Service, patch: { metadata: object }, signal: AbortSignal): Promise<Service> {
    const { namespace, name, resourceVersion } = service.metadata;
    const resource = this.#options.client.resource(serviceResource);
    const body = 'finalizers' in patch.metadata ? { metadata: { resourceVersion, ...patch.metadata } } : patch;
    return this.#remember(await resource.patch(name, body, { type: 'merge', namespace, signal }));
  }

  async #patchStatus(service: Service, ingress: readonly LoadBalancerIngress[], signal: AbortSignal): Promise<Service> {
    const { namespace, name } = service.metadata;
    const resource = this.#options.client.resource(serviceResource);
    const status = { loadBalancer: { ingress: ingress.length > 0 ? ingress : null } };
    const options = { type: 'merge', namespace, subresource: 'status', signal } as const;
    return this.#remember(await resource.patch(name, { status }, options));
  }

  /**
   * Remembers the written version of a Service. A Service that is being deleted is not remembered, because its informer
   * may already have reported the deletion.
   */
  #remember(service: Service): Service {
    const isLast = service.metadata.deletionTimestamp !== undefined;
    if (isLast) this.#written.delete(keyOf(service));
    else this.#written.set(keyOf(service), service);
    return service;
  }
}

function newerOf(seen: Service, written: Service | undefined): Service {
  const isSame = written?.metadata.uid === seen.metadata.uid;
  return isSame && Number(written?.metadata.resourceVersion) > Number(seen.metadata.resourceVersion)
    ? (written as Service)
    : seen;
}

/**
 * Returns addresses as text, to compare them. A missing ipMode counts as VIP, which is the default of the apiserver.
 */
function textOf(ingress: readonly LoadBalancerIngress[] = []): string {
  return JSON.stringify(ingress.map(({ ip, hostname, ipMode = 'VIP' }) => [ip, hostname, ipMode]));
}
