import type { KubeObject } from '@wherry/apimachinery';
import { customResourceDefinitions, resources, type CustomResourceDefinition, type Resource } from '@wherry/api';
import { pause } from '@wherry/basics';
import { EventRecorder, systemClock, type Clock, type QueueObserver, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import type { Controller, LiveReader } from './runner/controller.ts';
import { StepError } from './runner/execute.ts';
import { Informers } from './runner/informers.ts';
import { createLiveReader } from './runner/live.ts';
import { resourceName } from './runner/resource-name.ts';
import { ControllerRunner } from './runner/runner.ts';

export interface ControllersOptions {
  readonly client: RestClient;
  readonly controllers: readonly Controller[];
  readonly log: Logger;
  readonly observeQueue?: ((controller: string) => QueueObserver) | undefined;
  /** Has the controllers' own metrics while their caches are open. */
  readonly metrics?: Registry | undefined;
  /** The clock for timers and timestamps. Defaults to the clock of the system. */
  readonly clock?: Clock | undefined;
}

const discoveryPeriodMs = 30_000;
const discoveryRetryMs = 1_000;
/**
 * Minimum time between two discoveries. Many CustomResourceDefinitions are often created at once, and need only one.
 */
const minGapMs = 500;
const maxGapMs = 10_000;
/**
 * The pause after a discovery is this multiple of its duration, so that discovery runs for at most a tenth of the time.
 */
const gapFactor = 10;

/** Runs controllers until the signal aborts, and can be called again then. Calls `ready` when all caches have synced. */
export type RunControllers = (working: AbortSignal, ready?: () => void) => Promise<void>;

/** Runs the controllers with shared informers until the signal aborts. Calls `ready` when all caches have synced. */
export function runControllers(options: ControllersOptions, signal: AbortSignal, ready?: () => void): Promise<void> {
  return openControllers(options, signal)(signal, ready);
}

/** Fills the caches of the controllers, and keeps them and the queues up to date until the signal aborts. */
export function openControllers(options: ControllersOptions, signal: AbortSignal): RunControllers {
  const { client, log, clock = systemClock } = options;
  // Discovery lists the preferred version first. The order is reversed because the last entry for a name remains in the
  // map.
  const known = new Map<string, Resource>(resources.toReversed().map((resource) => [resourceName(resource), resource]));
  const live = createLiveReader(client, known);
  const informers = new Informers({
    client,
    onError: (resource, error, delayMs) => log.warn({ resource, err: error, delayMs }, 'cannot list or watch'),
    onMissing: (resource) => log.info({ resource }, 'controllers of a resource wait until the apiserver serves it'),
  });
  const recorders = new Recorders(client, log, options.clock);
  const metrics = options.metrics && new Registry();
  const runners = options.controllers.map(
    (controller) =>
      new ControllerRunner(controller, {
        client,
        informers,
        live,
        resources: known,
        say: (component, { about, type, reason, message }) =>
          recorders.of(component).event(about, type, reason, message),
        observeQueue: options.observeQueue,
        metrics,
        onError: (controller, key, error) => logFailure(log, controller, key, error),
        clock,
      }),
  );
  if (metrics && options.metrics) publishMetrics(metrics, options.metrics, signal);
  const synced = Promise.withResolvers<void>();
  const watching = watchInputs(live, runners, informers, log, signal, synced.resolve);
  // A run also rejects with this error, but there may be none.
  watching.catch((error: unknown) => log.error({ err: error }, 'caches stopped'));
  signal.addEventListener('abort', () => runners.forEach((runner) => runner.close()));
  return async (working, ready) => {
    const stop = AbortSignal.any([working, signal]);
    const stopped = new Promise<void>((resolve) =>
      stop.aborted ? resolve() : stop.addEventListener('abort', () => resolve()),
    );
    await Promise.race([synced.promise, watching, stopped]);
    if (stop.aborted) return;
    log.info({ controllers: options.controllers.map(({ name }) => name) }, 'controllers started');
    ready?.();
    const runs = runners.map((runner) => runWhenServed(runner, informers, stop));
    await Promise.all([...runs, Promise.race([watching, stopped])]);
    if (signal.aborted) await watching;
    await recorders.flush();
  };
}

/** Runs a controller as soon as its inputs are listed. During an upgrade, the apiserver may not serve them yet. */
async function runWhenServed(runner: ControllerRunner, informers: Informers, stop: AbortSignal): Promise<void> {
  const inputs = runner.controller.inputs.map(({ resource }) => informers.of(resource));
  try {
    for (const informer of inputs) if (!informer.hasSynced) await informer.waitForSync(stop);
  } catch (error) {
    if (error === stop.reason) return;
    throw error;
  }
  await runner.run(stop);
}

/** Adds metrics to the daemon's registry until the signal aborts. A former leader must not report its old caches. */
function publishMetrics(own: Registry, daemon: Registry, signal: AbortSignal): void {
  if (signal.aborted) return;
  const names = own.getMetricsAsArray().map(({ name }) => name);
  for (const name of names) daemon.registerMetric(own.getSingleMetric(name)!);
  signal.addEventListener('abort', () => names.forEach((name) => daemon.removeSingleMetric(name)));
}

/** Runs the informers and the discovery until the signal aborts. */
async function watchInputs(
  live: LiveReader,
  runners: readonly ControllerRunner[],
  informers: Informers,
  log: Logger,
  signal: AbortSignal,
  synced: () => void,
): Promise<void> {
  const discovering = runners.filter(({ controller }) => controller.inputsOf !== undefined);
  const definitions = new Definitions();
  try {
    if (discovering.length > 0) {
      informers.addHandler(customResourceDefinitions, definitions);
      await discoverOnce(live, discovering, informers, log, signal);
    }
    await informers.start(signal);
    synced();
    const rediscovering =
      discovering.length > 0 ? rediscover(live, discovering, informers, definitions, log, signal) : undefined;
    await Promise.all([informers.stopped(), rediscovering]);
  } catch (error) {
    if (error !== signal.reason) throw error;
  }
}

/** The event recorders of the controllers, one for each component. */
class Recorders {
  readonly #client: RestClient;
  readonly #log: Logger;
  readonly #now: (() => number) | undefined;
  readonly #recorders = new Map<string, EventRecorder>();

  constructor(client: RestClient, log: Logger, clock: Clock | undefined) {
    this.#client = client;
    this.#log = log;
    this.#now = clock && (() => clock.epochMs());
  }

  of(component: string): EventRecorder {
    let one = this.#recorders.get(component);
    if (one === undefined) {
      const onError = (error: unknown): void => this.#log.warn({ component, err: error }, 'event not written');
      one = new EventRecorder(this.#client, component, { onError, now: this.#now });
      this.#recorders.set(component, one);
    }
    return one;
  }

  async flush(): Promise<void> {
    await Promise.all([...this.#recorders.values()].map((one) => one.flush()));
  }
}

/**
 * Repeats the discovery of the served resources: after changes of CustomResourceDefinitions, and periodically for
 * aggregated API servers.
 */
async function rediscover(
  live: LiveReader,
  runners: readonly ControllerRunner[],
  informers: Informers,
  definitions: Definitions,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  for (let gapMs = minGapMs; ; ) {
    await definitions.changed(discoveryPeriodMs, signal);
    await pause(gapMs, signal);
    if (signal.aborted) return;
    definitions.seen();
    const started = performance.now();
    await discoverOnce(live, runners, informers, log, signal);
    gapMs = Math.min(maxGapMs, Math.max(minGapMs, gapFactor * (performance.now() - started)));
  }
}

/**
 * Detects changes of CustomResourceDefinitions that change the served resources. It is a handler for their informer.
 */
class Definitions {
  #changed = false;
  #bell = new AbortController();

  onAdd(): void {
    this.#ring();
  }
  onUpdate(old: KubeObject, object: KubeObject): void {
    if (servedBy(old) !== servedBy(object)) this.#ring();
  }
  onDelete(): void {
    this.#ring();
  }

  /** Resolves after a change since the last call of `seen`, after `timeoutMs`, or when the signal aborts. */
  async changed(timeoutMs: number, signal: AbortSignal): Promise<void> {
    if (!this.#changed) await pause(timeoutMs, AbortSignal.any([signal, this.#bell.signal]));
  }

  /** Marks all changes up to now as processed. */
  seen(): void {
    this.#changed = false;
    this.#bell = new AbortController();
  }

  #ring(): void {
    this.#changed = true;
    this.#bell.abort();
  }
}

function servedBy(object: KubeObject): string {
  const { metadata, status } = object as CustomResourceDefinition;
  const established = status?.conditions?.find(({ type }) => type === 'Established')?.status;
  return `${metadata.generation} ${established}`;
}

/** Logs a failed reconcile. A failed step is an expected error. Other errors may be bugs, so their stack is logged. */
function logFailure(log: Logger, controller: string, key: string, error: unknown): void {
  if (error instanceof StepError) log[error.logLevel]({ controller, key, ...error.failure }, 'step failed');
  else log.warn({ controller, key, err: error }, 'reconcile failed');
}

/**
 * Discovers the served resources, and passes them to the runners and informers. Retries until it succeeds, because the
 * controllers need it to start their watches.
 */
async function discoverOnce(
  live: LiveReader,
  runners: readonly ControllerRunner[],
  informers: Informers,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      const discovered = await live.discover();
      for (const failure of discovered.failures) log.warn(failure, 'discovery failed for a group');
      for (const runner of runners) runner.discovered(discovered);
      informers.discovered(discovered);
      return;
    } catch (error) {
      log.warn({ err: error }, 'discovery failed');
      await pause(discoveryRetryMs, signal);
    }
  }
}
