import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinHostPort } from '@wherry/basics';
import { cachedFlowControlConfiguration, FlowControl } from './access/flow-control/flow-control.ts';
import { InFlightLimiter } from './access/flow-control/in-flight-limiter.ts';
import type { ServerRegistry } from './admission/plugin.ts';
import { Discovery, createOpenApiLoader } from './discovery/discovery.ts';
import { GroupVersions } from './discovery/group-versions.ts';
import { Aggregator } from './aggregation/aggregator.ts';
import { acceptedClientCas, type ApiserverOptions } from './options.ts';
import type { App } from './pipeline/app.ts';
import { createApp } from './pipeline/listen.ts';
import type { ApiserverMetrics, GaugeSources } from './pipeline/metrics.ts';
import { RequestLog } from './pipeline/request-log.ts';
import { auditIdOf } from './pipeline/request-state.ts';
import { addRoutes } from './pipeline/routes.ts';
import { addStages } from './pipeline/stages.ts';
import { findServed, type Registry } from './registry/registry.ts';
import { DisconnectSignals } from './request/disconnect-signals.ts';
import type { HistoryEraser } from './storage/history-eraser.ts';
import { isStreamingRequest, StreamingHandlers } from './streaming/streaming.ts';
import { isWatchOverWebSocket, watchOverWebSocket } from './streaming/watch-over-web-socket.ts';
import { Tracer } from './trace/tracer.ts';
import { createSubresources } from './verbs/subresources/subresources.ts';

/** The handlers for the different kinds of requests. */
interface RequestHandlers {
  /** Answers all requests except upgrades. */
  readonly app: App;
  /** Answers upgrades: exec, attach, port-forward and proxied WebSockets. */
  readonly streaming: StreamingHandlers;
  /** Forwards requests for the groups of aggregated API servers. */
  readonly aggregator: Aggregator;
  readonly tracer: Tracer;
  /** Resolves when no request is being processed any more, or after `waitMs`. */
  idle(waitMs: number): Promise<void>;
}

interface RequestHandlerOptions {
  readonly options: ApiserverOptions;
  readonly registry: ServerRegistry;
  readonly eraser: HistoryEraser;
  readonly metrics: ApiserverMetrics;
  readonly limits: RequestLimits;
  /** Returns the port of the server. It is known only after the server has started to listen. */
  readonly port: () => number;
  readonly stopping: AbortSignal;
}

export function createRequestHandlers(given: RequestHandlerOptions): RequestHandlers {
  const { options, registry, eraser, metrics, limits, port, stopping } = given;
  const requestLog = new RequestLog(options.log, metrics);
  const streaming = new StreamingHandlers({
    identity: options.kubelet,
    allowLoopback: options.allowLoopbackNodes,
    withoutKubelets: options.withoutKubelets,
    openBackend: options.openBackend,
    openSimulated: options.openSimulated,
    simulatedLogsPort: options.simulatedLogsPort,
    stopping,
    auditor: options.auditor,
    requestLog,
  });
  const subresources = createSubresources(streaming.handlers);
  const aggregator = new Aggregator({
    registry,
    connect: () => streaming.connect(),
    identity: options.proxyClient,
    allowLoopback: options.allowLoopbackNodes,
    log: options.log,
    stopping,
  });
  const groups = new GroupVersions(registry.served, aggregator);
  const advertised = (): string => joinHostPort(options.advertiseAddress, port());
  const tracer = new Tracer({
    kindOf: (group, version, resource) => findServed(registry, group, version, resource)?.resource.kind,
    isKind: (kind) => registry.served.values().some(({ resource }) => resource.kind === kind),
    advertised,
    isStoreLeader: options.isStoreLeader,
    now: options.now,
  });
  const app = createAppWithUpgrades(given, { streaming, aggregator }, requestLog);
  const unanswered = new Set<Promise<void>>();
  addStages(app, {
    registry,
    aggregator,
    inFlight: limits.inFlight,
    flowControl: limits.fair ? limits.flowControl : undefined,
    auditor: options.auditor,
    tracer,
    log: requestLog,
    signals: new DisconnectSignals(stopping),
    unanswered,
    requestTimeoutMs: options.requestTimeoutMs,
    faults: options.faults,
    warningFor: options.warningFor,
  });
  addRoutes(app, {
    registry,
    subresources,
    aggregator,
    health: options.health,
    log: options.log,
    discovery: new Discovery(groups, subresources),
    openApi: createOpenApiLoader(groups),
    metrics: async () => ({ status: 200, contentType: options.metrics.contentType, body: await metrics.text() }),
    advertised,
    serviceAccounts: options.authentication?.serviceAccounts,
    tracer,
    revisionTimestamps: registry.revisionTimestamps,
    eraser,
    storeIdentity: options.storeIdentity,
    waitForNewDefinitions: options.waitForNewDefinitions ?? false,
  });
  return { app, streaming, aggregator, tracer, idle: (waitMs) => waitForAnswers(unanswered, waitMs) };
}

function createAppWithUpgrades(
  { options, registry }: RequestHandlerOptions,
  { streaming, aggregator }: Pick<RequestHandlers, 'streaming' | 'aggregator'>,
  requestLog: RequestLog,
): App {
  const isStream = (request: IncomingMessage): boolean =>
    isStreamingRequest(request) || aggregator.find(request.url ?? '') !== undefined;
  const app = createApp({
    cert: options.tlsCert,
    key: options.tlsKey,
    clientCa: acceptedClientCas(options),
    requestTimeoutMs: options.requestTimeoutMs,
    takesUpgrade: (request) => isStream(request) || isWatchOverWebSocket(request),
  });
  app.server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    if (!isStream(request)) return watchOverWebSocket(request, socket, head, (...given) => app.routing(...given));
    streaming.upgrade(registry, request, socket, head, auditIdOf(request), aggregator).catch((error: unknown) => {
      requestLog.failed('UPGRADE', request.url ?? '', error);
      socket.destroy();
    });
  });
  return app;
}

async function waitForAnswers(unanswered: ReadonlySet<Promise<void>>, waitMs: number): Promise<void> {
  const all = Promise.all(unanswered);
  await Promise.race([all, sleep(waitMs, undefined, { ref: false })]);
}

interface RequestLimits {
  readonly inFlight: InFlightLimiter;
  readonly flowControl: FlowControl;
  /** Whether requests are queued by priority and fairness. Otherwise only the limits of `inFlight` apply. */
  readonly fair: boolean;
}

export function createRequestLimits(options: ApiserverOptions, registry: Registry): RequestLimits {
  const { maxRequestsInFlight, maxMutatingRequestsInFlight, enablePriorityAndFairness: fair } = options;
  const inFlight = new InFlightLimiter(
    fair ? { reading: 0, mutating: 0 } : { reading: maxRequestsInFlight, mutating: maxMutatingRequestsInFlight },
  );
  const flowControl = new FlowControl(cachedFlowControlConfiguration(registry), {
    totalSeats: maxRequestsInFlight + maxMutatingRequestsInFlight,
    // As in upstream, a request may wait for a quarter of its timeout.
    maxWaitMs: options.requestTimeoutMs / 4,
  });
  return { inFlight, flowControl, fair };
}

/** Returns functions that read the current numbers of requests, watches and objects, for each scrape of /metrics. */
export function gaugeSources(registry: ServerRegistry, { inFlight, flowControl }: RequestLimits): GaugeSources {
  return {
    inFlight,
    certificateLifetimes: registry.authenticator.certificateLifetimes,
    admission: registry.admissionDurations,
    levels: () => flowControl.levels(),
    *watchers() {
      for (const { resource, cache } of registry.served.values()) {
        yield { group: resource.group, version: resource.version, kind: resource.kind, count: cache.watcherCount };
      }
    },
    *objects() {
      for (const { resource, cache } of registry.served.values()) {
        // The Events of events.k8s.io are those of the core group.
        if (resource.stored === false || resource.group === 'events.k8s.io') continue;
        yield { group: resource.group, resource: resource.plural, count: cache.size };
      }
    },
  };
}
