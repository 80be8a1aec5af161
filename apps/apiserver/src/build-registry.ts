import { apiVersionOf, ipAddresses, resources, serviceCidrs, type Pod, type Resource } from '@wherry/api';
import type { Logger } from '@wherry/daemon';
import type { Storage } from '@wherry/store';
import {
  Authenticator,
  type AuthenticationOptions,
  type ExternalAuthentication,
} from './access/authentication/authenticator.ts';
import { isRemovedUser } from './access/authentication/removed-users.ts';
import { createAuthorization } from './access/authorization/authorization.ts';
import type { AuthorizerLink } from './access/authorization/authorizer-chain.ts';
import type { Access } from './access/external/open-access.ts';
import { AdmissionDurations } from './admission/durations.ts';
import type { AdmissionManifests } from './admission/manifests/open-manifests.ts';
import type { AdmissionPlugin, ServerRegistry } from './admission/plugin.ts';
import { selectAdmissionPlugins } from './admission/plugins.ts';
import { createStorageEncoding } from './cache/entry.ts';
import { CacheHub } from './cache/hub.ts';
import { WatchCache, type CacheIndex } from './cache/watch-cache.ts';
import { RevisionTimestamps, type RevisionTimestampsOptions } from './cache/revision-timestamps/revision-timestamps.ts';
import { definitionRules } from './schemas/definition/rules.ts';
import { completeAuthenticationOptions, defaults, type ApiserverOptions } from './options.ts';
import { EventLeases } from './registry/event-leases.ts';
import type { Conversion } from './registry/served.ts';
import { ServedResources } from './registry/served-resources.ts';
import { WriteRetries } from './registry/write-retries.ts';
import { ServiceAllocator, type PortRange } from './registry/services/allocator.ts';
import { ClusterIps } from './registry/services/cluster-ips.ts';
import type { ServiceRanges } from './registry/services/ip-range.ts';
import { clusterIpRanges } from './registry/services/service-cidrs.ts';
import { autoscalingV1Conversion } from './registry/strategies/autoscaler.ts';
import { eventsV1Conversion } from './registry/strategies/event-conversion.ts';
import { createStrategies } from './registry/strategies/strategies.ts';
import { Capacity, type CapacityOptions } from './storage/capacity/capacity.ts';
import type { ApiserverTracing } from './tracing/apiserver-tracing.ts';

/**
 * Creates the registry: the served resources with their watch caches, admission plugins and authorizers. The caches are
 * empty until `hub.start()` is called.
 */
export function registryFromOptions(
  options: ApiserverOptions,
  serviceIps: ServiceRanges,
  access: Access,
  admissionManifests: AdmissionManifests | undefined,
  tracing: ApiserverTracing | undefined,
): ServerRegistry {
  const { log } = options;
  return buildRegistry({
    storage: options.storage,
    isSimulatedAddress: options.isSimulatedAddress,
    rejectsOutdatedManagers: options.rejectsOutdatedManagers,
    minRequestTimeoutSeconds: options.minRequestTimeoutSeconds ?? defaults.minRequestTimeoutSeconds,
    capacity: options.capacity,
    history: { retentionMs: options.compactionRetentionMs, recentMs: options.compactionIntervalMs || Infinity },
    serviceIps,
    nodePorts: parsePortRange(options.serviceNodePortRange),
    eventTtlSeconds: options.eventTtlSeconds,
    authentication: { ...completeAuthenticationOptions(options), ...access.authentication },
    enableAdmissionPlugins: options.enableAdmissionPlugins,
    disableAdmissionPlugins: options.disableAdmissionPlugins,
    warningsForObject: options.warningsForObject,
    admissionManifests,
    authorizers: access.authorizers,
    now: options.now,
    tracing,
    log,
    onError: (error) => log.error({ err: error }, 'watch cache lost its connection'),
  });
}

/** Parses a port range. @throws {Error} if the text does not have the form FIRST-LAST */
export function parsePortRange(text: string): PortRange {
  const [first, last] = text.split('-').map(Number);
  if (first === undefined || last === undefined || !(first > 0) || !(last >= first) || last > 65_535) {
    throw new Error(`not a port range: ${text}`);
  }
  return { first, last };
}

interface RegistryOptions {
  storage: Storage;
  capacity: CapacityOptions | undefined;
  history: Pick<RevisionTimestampsOptions, 'retentionMs' | 'recentMs'>;
  serviceIps: ServiceRanges;
  nodePorts: PortRange;
  eventTtlSeconds: number;
  authentication: AuthenticationOptions & ExternalAuthentication;
  enableAdmissionPlugins: readonly string[];
  disableAdmissionPlugins: readonly string[];
  warningsForObject: ApiserverOptions['warningsForObject'];
  admissionManifests: AdmissionManifests | undefined;
  authorizers: readonly AuthorizerLink[];
  /**
   * The clock in milliseconds since the epoch; default: the system's clock. Certificates always use the system's clock.
   */
  now: (() => number) | undefined;
  tracing: ApiserverTracing | undefined;
  isSimulatedAddress: ApiserverOptions['isSimulatedAddress'];
  rejectsOutdatedManagers: boolean | undefined;
  minRequestTimeoutSeconds: number;
  log: Logger;
  /** Called when the watch caches lose their connection to the store. They reconnect by themselves. */
  onError(error: unknown): void;
}

/** Events of the groups core and events.k8s.io are all stored as core/v1. */
const eventStorage = { name: 'events', kind: 'Event', apiVersion: 'v1' };
/** Kubelets select pods by their node, and schedulers by their phase. */
const podsByNode: CacheIndex = {
  field: 'spec.nodeName',
  fieldsOf: ({ spec, status }: Pod) => ({ 'spec.nodeName': spec.nodeName ?? '', 'status.phase': status?.phase ?? '' }),
};

/** Conversions of the kinds that are stored in another group or version, by `group/version/kind`. */
const conversions: Readonly<Record<string, Conversion>> = {
  'events.k8s.io/v1/Event': eventsV1Conversion,
  'autoscaling/v1/HorizontalPodAutoscaler': autoscalingV1Conversion,
};

function buildRegistry(options: RegistryOptions): ServerRegistry {
  const hub = new CacheHub(options.storage, options.onError);
  const { now: nowMs = Date.now } = options;
  const now = (): Date => new Date(nowMs());
  const revisionTimestamps = new RevisionTimestamps({ hub, now: nowMs, ...options.history });
  hub.observe(revisionTimestamps);
  if (options.tracing) hub.observe(options.tracing);
  const caches = new Map<string, WatchCache>();
  const addresses = new ClusterIps(cacheOf(ipAddresses as Resource, hub, caches), now);
  const ranges = clusterIpRanges(options.serviceIps, cacheOf(serviceCidrs as Resource, hub, caches));
  const strategies = createStrategies({
    allocator: new ServiceAllocator(hub, ranges, addresses, options.nodePorts),
    families: options.serviceIps.map(({ family }) => family),
  });
  const served = new ServedResources();
  for (const each of resources as readonly Resource[]) {
    const resource = each.kind === 'CustomResourceDefinition' ? { ...each, rules: definitionRules } : each;
    const cache = cacheOf(resource, hub, caches);
    const conversion = conversions[`${resource.group}/${resource.version}/${resource.kind}`];
    const strategy = strategies.get(`${resource.group}/${resource.plural}`) ?? {};
    served.set(`${resource.group}/${resource.version}/${resource.plural}`, { resource, cache, strategy, conversion });
  }
  const eventLeases = new EventLeases(options.storage, options.eventTtlSeconds);
  const lookUpKey = (id: string, key: string) => served.get(id)?.cache.get(key)?.object;
  const authenticator = new Authenticator(options.authentication, lookUpKey, Date.now, nowMs);
  const authorization = createAuthorization(options.authorizers, served, (user) => isRemovedUser(user, lookUpKey));
  const { isSimulatedAddress } = options;
  const list = (id: string) => (served.get(id)?.cache.list() ?? []).map(({ object }) => object);
  return {
    hub,
    served,
    admission: [...selectAdmissionPlugins(options), ...warningPlugins(options)],
    admissionManifests: options.admissionManifests,
    admissionDurations: new AdmissionDurations(),
    eventLeases,
    retries: new WriteRetries(),
    capacity: options.capacity && new Capacity(options.capacity, options.storage, () => hub.memoryBytes, options.log),
    revisionTimestamps,
    tracing: options.tracing,
    isSimulatedAddress: isSimulatedAddress && ((address) => isSimulatedAddress(address, list)),
    rejectsOutdatedManagers: options.rejectsOutdatedManagers,
    minRequestTimeoutSeconds: options.minRequestTimeoutSeconds,
    authenticator,
    ...authorization,
    log: options.log,
    now,
  };
}

/**
 * Returns the watch cache of a resource, and creates it if necessary. Resources with the same stored objects share a
 * cache.
 */
function cacheOf(resource: Resource, hub: CacheHub, caches: Map<string, WatchCache>): WatchCache {
  const { name, kind, apiVersion } = storageOf(resource);
  const known = caches.get(name);
  if (known !== undefined) return known;
  const cache = new WatchCache(createStorageEncoding(name, kind, apiVersion), name === 'pods' ? podsByNode : undefined);
  caches.set(name, cache);
  if (resource.stored !== false) hub.add(name, cache);
  return cache;
}

export function storageOf(resource: Resource): { name: string; kind: string; apiVersion: string } {
  if (resource.kind === 'Event') return eventStorage;
  const name = resource.group === '' ? resource.plural : `${resource.plural}.${resource.group}`;
  return { name, kind: resource.kind, apiVersion: apiVersionOf(resource) };
}

function warningPlugins({ warningsForObject }: RegistryOptions): AdmissionPlugin[] {
  if (warningsForObject === undefined) return [];
  const validate: AdmissionPlugin['validate'] = ({ served: { resource }, subresource, object, warn }) => {
    if (object === undefined || subresource !== '') return;
    for (const text of warningsForObject(`${resource.group}/${resource.plural}`, object)) warn?.(text);
  };
  return [{ name: 'ObjectWarnings', validate }];
}
