import { policyModel, type PolicyModel, type PolicyView } from '@wherry/network-policy';
import { cacheByObject } from './cache-by-object.ts';
import type { ProxyConfig } from './config.ts';
import { findEntranceHolders, lostEntrances, serviceKey, type EntranceHolders } from './external-ips.ts';
import { cidrsIn } from './family.ts';
import {
  serviceModel,
  type ServiceModel,
  type ServiceView,
  type SharedPort,
  type UdpServicePort,
} from './service-model.ts';
import { poolAddressesOf } from './service-ports.ts';

/** The way in which this node must treat traffic. Everything is sorted, so that equal input gives equal output. */
export interface ProxyModel {
  readonly config: ProxyConfig;
  /** A Service remains the same object until it, its endpoints or `config` change. */
  readonly services: readonly ServiceModel[];
  /** CIDR ranges of cluster IPs. Traffic to unused addresses and ports in these ranges is rejected. */
  readonly serviceCidrs: readonly string[];
  /** Load balancer addresses from the pool, and the announced one of the API. Traffic to their unused ports is rejected. */
  readonly poolAddresses: readonly string[];
  /** Undefined until the policies are known. The kernel then keeps the policies that it has. */
  readonly policies: PolicyModel | undefined;
  readonly udpPorts: readonly UdpServicePort[];
  readonly sharedPorts: readonly SharedPort[];
}

/** The objects that the model depends on besides Services and EndpointSlices. */
export interface ModelContext {
  /** Undefined until the policies are known. */
  readonly policies?: PolicyView | undefined;
  /** CIDR ranges of cluster IPs, of any family. */
  readonly serviceCidrs?: readonly string[] | undefined;
}

export type ModelBuilder = (views: readonly ServiceView[], context?: ModelContext) => ProxyModel;

/** Returns a function that computes the model. It computes only the parts whose objects have changed. */
export function createModelBuilder(config: ProxyConfig): ModelBuilder {
  const ofApi = config.apiEndpoint === undefined ? [] : [config.apiEndpoint.address];
  const own = config.ownAddresses ?? [];
  /** The keys are the namespace/name of each Service, in sorted order. */
  let cache = new Map<string, CachedService>();
  let holders: EntranceHolders = new Map();
  let policyView: PolicyView | undefined;
  let policies: PolicyModel | undefined;
  return (views, context = {}) => {
    if (context.policies !== policyView) policies = context.policies && policyModel(context.policies, config);
    policyView = context.policies;
    const objects = views.map(({ service }) => service);
    holders = findEntranceHolders(objects, own, holders, config.family);
    cache = updateCache(cache, views, holders, config);
    const services = Array.from(cache.values(), ({ model }) => model);
    return {
      config,
      services,
      serviceCidrs: cidrsIn(config.family, context.serviceCidrs ?? []).toSorted(),
      // A pool that contains an address of this node by mistake must not disconnect the node.
      poolAddresses: [...new Set(gather(objects, (service) => poolAddressesOf(service, config.family))), ...ofApi]
        .filter((ip) => !own.includes(ip))
        .toSorted(),
      policies,
      udpPorts: gather(services, ({ udpPorts }) => udpPorts),
      sharedPorts: gather(services, ({ sharedPorts }) => sharedPorts),
    };
  };
}

interface CachedService {
  readonly view: ServiceView;
  readonly lost: readonly string[];
  readonly model: ServiceModel;
}

/** The keys are sorted again only if a Service was added or deleted. */
function updateCache(
  cache: Map<string, CachedService>,
  views: readonly ServiceView[],
  holders: EntranceHolders,
  config: ProxyConfig,
): Map<string, CachedService> {
  let hasSameKeys = cache.size === views.length;
  for (const view of views) {
    const key = cachedKey(view.service);
    const old = cache.get(key);
    hasSameKeys &&= old !== undefined;
    const lost = lostEntrances(view.service, holders, config.family);
    if (old === undefined || !isSameView(old.view, view) || !isSameList(old.lost, lost))
      cache.set(key, { view, lost, model: serviceModel(view, config, new Set(lost)) });
  }
  if (hasSameKeys) return cache;
  const keys = views.map(({ service }) => cachedKey(service)).toSorted();
  return new Map(keys.map((key) => [key, cache.get(key) as CachedService]));
}

/** Building and hashing the keys again would take most of the time of a small change among many Services. */
const cachedKey = cacheByObject(serviceKey);

function isSameView(a: ServiceView, b: ServiceView): boolean {
  return a === b || (a.service === b.service && isSameList(a.slices, b.slices));
}

function isSameList<T>(a: readonly T[], b: readonly T[]): boolean {
  return a.length === b.length && a.every((item, index) => item === b[index]);
}

/** Like flatMap, which is several times slower if most lists are empty. */
function gather<T, U>(all: readonly T[], pick: (one: T) => readonly U[]): U[] {
  const gathered: U[] = [];
  for (const one of all) for (const item of pick(one)) gathered.push(item);
  return gathered;
}
