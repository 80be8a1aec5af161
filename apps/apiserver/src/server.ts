import { tracing } from '@wherry/basics';
import { queueMetrics } from '@wherry/daemon/metrics';
import { setTimeout as sleep } from 'node:timers/promises';
import { openAccess } from './access/external/open-access.ts';
import { checkAdvertiseAddress, listenAddress, localUrl } from './addresses.ts';
import { openAdmissionManifests } from './admission/manifests/open-manifests.ts';
import type { ServerRegistry } from './admission/plugin.ts';
import { registryFromOptions } from './build-registry.ts';
import { updatePolicyTypeChecks } from './controllers/admission-policy-status.ts';
import { createMissingIpAddresses } from './controllers/cluster-ips.ts';
import { LiveApiservers } from './controllers/live-apiservers.ts';
import { addStartupChecks, SystemObjects } from './controllers/system-objects.ts';
import { addApiServiceMetrics } from './aggregation/availability-metrics.ts';
import { CustomResourceController } from './custom-resources/controller.ts';
import { maintainStore } from './maintain-store.ts';
import type { ApiserverOptions } from './options.ts';
import type { App } from './pipeline/app.ts';
import { listen, type Listener } from './pipeline/listen.ts';
import { ApiserverMetrics } from './pipeline/metrics.ts';
import { parseServiceRanges } from './registry/services/ip-range.ts';
import { createRequestHandlers, createRequestLimits, gaugeSources } from './request-handlers.ts';
import { shrinkCaches } from './shrink-caches.ts';
import { retryWhileUnavailable, runAfterWrites, runAtStart, runPeriodically } from './storage/background-tasks.ts';
import { HistoryEraser } from './storage/history-eraser.ts';
import type { Connection } from './trace/format.ts';
import type { ApiserverTracing } from './tracing/apiserver-tracing.ts';

export interface Apiserver {
  readonly url: string;
  readonly port: number;
  /** Number of requests being processed, without watches and other streams. */
  readonly requestsInFlight: number;
  /** Whether any group and version has this kind. */
  serves(kind: string): boolean;
  /** Reports a connection of a simulated network in the trace. Does nothing while the trace has no reader. */
  traceConnection(connection: Connection): void;
  /** Ends watches, lets requests finish and closes the connections. The caller closes the storage. */
  close(): Promise<void>;
}

/** Interval at which the apiserver restores its system objects. */
const reconcileMs = 10_000;
/** How long the last save of the write times may delay the shutdown, if the store does not respond. */
const lastRecordMs = 1_000;

/** Starts an apiserver on an open storage. Resolves when it is ready. */
export async function startApiserver(options: ApiserverOptions): Promise<Apiserver> {
  const { log, storage } = options;
  const serviceIps = parseServiceRanges(options.serviceClusterIpRange);
  checkAdvertiseAddress(options.advertiseAddress, serviceIps[0]);
  const manifests = await openAdmissionManifests(options.admissionConfig, options);
  const access = await openAccess(options);
  const rbac = access.authorizers.includes('RBAC');
  const registry = registryFromOptions(options, serviceIps, access, manifests, await loadTracing());
  const eraser = new HistoryEraser(storage, options.capacity?.member);
  const shutdown = new AbortController();
  const stopping = shutdown.signal;

  const metrics = new ApiserverMetrics(options.metrics, registry.served);
  const limits = createRequestLimits(options, registry);
  metrics.addGauges(gaugeSources(registry, limits));
  addApiServiceMetrics(options.metrics, registry);
  const done = addStartupChecks(options, registry, rbac, stopping);

  let port = options.securePort;
  const handlers = createRequestHandlers({ options, registry, eraser, metrics, limits, port: () => port, stopping });
  const { app, aggregator, streaming } = handlers;
  let apiservers: LiveApiservers | undefined;
  // The list is read from the store for each call, because another apiserver may have started a moment ago.
  const several = async (): Promise<boolean> => apiservers === undefined || (await apiservers.list()).length > 1;
  const customResources = new CustomResourceController(registry, log, stopping, several, queueMetrics(options.metrics));

  await loadFromStore(options, registry, stopping);
  void registry.authenticator.prepare();
  access.keepUpdated(registry, stopping);
  manifests?.keepUpdated(stopping);
  await retryWhileUnavailable('custom-resources', log, stopping, () => customResources.start());
  await aggregator.reconcile();
  const listener = await openListener(app, options);
  port = listener.port;

  apiservers = new LiveApiservers(storage, { ip: options.advertiseAddress, port });
  const systemObjects = new SystemObjects({ registry, serviceIps, apiservers, log });
  await systemObjects.create(rbac, done, stopping);
  runPeriodically(reconcileMs, 'kubernetes-service', log, stopping, async () => {
    await systemObjects.reconcile();
    await aggregator.reconcile();
  });
  runAfterWrites(registry.hub, 'admission-policies', log, stopping, () =>
    updatePolicyTypeChecks(registry, registry.now()),
  );
  maintainStore(options, registry, eraser, stopping);
  shrinkCaches(registry.hub, log, stopping);
  log.info({ address: options.bindAddress, port }, 'serving');

  return {
    url: localUrl(options.bindAddress, port),
    port,
    get requestsInFlight() {
      return limits.inFlight.reading + limits.inFlight.mutating;
    },
    serves: (kind) => registry.served.values().some(({ resource }) => resource.kind === kind),
    traceConnection: (connection) => handlers.tracer.connection(connection),
    async close() {
      shutdown.abort();
      await systemObjects.leave();
      await handlers.idle(options.shutdownGraceMs);
      await recordLastWrites(registry, log);
      registry.hub.close();
      await listener.close(options.shutdownGraceMs);
      await streaming.close();
      access.close();
    },
  };
}

/** Fills the watch caches, and runs the tasks that need them before the first request. */
async function loadFromStore(
  options: ApiserverOptions,
  registry: ServerRegistry,
  stopping: AbortSignal,
): Promise<void> {
  const { log } = options;
  const { capacity } = registry;
  options.storeReachable?.((reachable) => {
    log.warn({ reachable }, reachable ? 'the store has a leader again' : 'the store has no leader');
    registry.hub.setReachable(reachable);
  });

  await retryWhileUnavailable('watch-caches', log, stopping, () => registry.hub.start());
  if (capacity) await runAtStart('capacity', log, stopping, () => capacity.update());
  // This must be complete before the port opens, so that no Service gets an address that is in use.
  await runAtStart('cluster-ips', log, stopping, () => createMissingIpAddresses(registry, registry.now()));
}

async function recordLastWrites({ revisionTimestamps }: ServerRegistry, log: ApiserverOptions['log']): Promise<void> {
  const recorded = revisionTimestamps
    .record()
    .catch((error: unknown) => log.warn({ err: error }, 'the times of the last writes were not recorded'));
  await Promise.race([recorded, sleep(lastRecordMs, undefined, { ref: false })]);
}

async function openListener(app: App, options: ApiserverOptions): Promise<Listener> {
  const { securePort: port, permitPortSharing: reusePort = false } = options;
  if (options.listen === undefined) return listen(app, { host: listenAddress(options), port, reusePort });
  await app.ready();
  return options.listen((request, response) => app.server.emit('request', request, response));
}

async function loadTracing(): Promise<ApiserverTracing | undefined> {
  const { tracer } = tracing;
  if (tracer === undefined) return undefined;
  const { ApiserverTracing } = await import('./tracing/apiserver-tracing.ts');
  return new ApiserverTracing(tracer);
}
