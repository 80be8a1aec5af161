import { createHash } from 'node:crypto';
import { withCondition, type CustomResourceDefinition } from '@wherry/api';
import { deepEqual, isNotFound } from '@wherry/apimachinery';
import { runWorkers, WorkQueue, type QueueObserver } from '@wherry/client/work-queue';
import type { Logger } from '@wherry/daemon';
import { apiserverUser } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Entry } from '../cache/entry.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import { apiServiceName, reconcileApiService } from '../controllers/api-services.ts';
import { formatMetaTime } from '../registry/object-meta.ts';
import type { Served } from '../registry/served.ts';
import { customResourceCleanupFinalizer } from '../registry/strategies/custom-resource-definition.ts';
import { updateObject } from '../writes/update.ts';
import { msUntilEstablished, isConditionTrue } from '../schemas/definition/conditions.ts';
import { AcceptedNames } from './accepted-names.ts';
import { deleteAllInstances } from './cleanup.ts';
import { DefinitionSource } from './definition-source.ts';
import { statusWithAcceptedNames } from './names.ts';
import type { ServedDefinition } from './serve.ts';

const definitions = 'apiextensions.k8s.io/v1/customresourcedefinitions';
const retryMs = 1_000;
/** Number of definitions that are reconciled in parallel. The store commits their writes together. */
const workers = 8;

type Definition = CustomResourceDefinition;
type Status = Definition['status'];
type Result = { requeueAfterMs?: number | undefined };

interface Opened extends ServedDefinition {
  /** A hash of the parts of the definition that the served resources depend on. */
  version: string;
  source: DefinitionSource;
}

/**
 * Serves custom resources as their CustomResourceDefinitions specify, and reports the result in the definitions'
 * conditions. An event only adds the definition's name to a work queue, so its cost does not depend on how many
 * definitions exist.
 */
export class CustomResourceController {
  readonly #registry: ServerRegistry;
  readonly #definitions: Served;
  readonly #log: Logger;
  readonly #stopping: AbortSignal;
  readonly #several: () => Promise<boolean>;
  /** Prefixes of the keys of built-in resources in the store. A definition cannot replace a built-in resource. */
  readonly #builtIn: ReadonlySet<string>;
  readonly #opened = new Map<string, Opened>();
  readonly #cleaning = new Set<string>();
  readonly #names = new AcceptedNames();
  /** The names of changed definitions that `#names` does not reflect yet. */
  readonly #unread = new Set<string>();
  /**
   * Definitions whose accepted names are being written to the store. `#names` already has them, but the cache does not.
   */
  readonly #accepting = new Set<string>();
  #started = false;
  readonly #queue: WorkQueue;
  /** APIServices to create or delete, by name. */
  readonly #apiServices: WorkQueue;

  /**
   * Create this before the caches are filled.
   * @param several returns whether other apiservers serve the same cluster
   * @param observeQueue returns the observer of a work queue, for metrics
   */
  constructor(
    registry: ServerRegistry,
    log: Logger,
    stopping: AbortSignal,
    several: () => Promise<boolean>,
    observeQueue?: (name: string) => QueueObserver,
  ) {
    this.#queue = new WorkQueue({ observer: observeQueue?.('crd_naming_condition_controller') });
    this.#apiServices = new WorkQueue({ observer: observeQueue?.('autoregister') });
    this.#registry = registry;
    this.#several = several;
    this.#definitions = registry.served.get(definitions)!;
    this.#builtIn = new Set([...registry.served.values()].map(({ cache }) => cache.encoding.keyPrefix));
    this.#log = log;
    this.#stopping = stopping;
    this.#definitions.cache.observe({
      // Each definition has a cache, and its schemas are parsed and compiled.
      keptBytes: (entriesBytes) => 4 * entriesBytes,
      // Definitions that were deleted while the watch was disconnected cause no event, so all served ones are checked.
      reset: () => this.#wake(this.#opened.keys()),
      changed: (name) => this.#wake([name]),
    });
    registry.served.observe((groupVersion) => this.#apiServices.add(apiServiceName(groupVersion)));
  }

  /** Resolves when all established definitions are served. */
  async start(): Promise<void> {
    this.#started = true;
    const names = [...this.#unread];
    const serveNext = async (): Promise<void> => {
      for (let name = names.pop(); name !== undefined; name = names.pop()) {
        const entry = this.#readNames(name);
        const definition = entry?.object as Definition | undefined;
        if (definition === undefined) continue;
        if (isAccepted(definition)) {
          await this.#open(entry!).catch((error: unknown) => {
            // The caller retries start(), which must find the definition again.
            this.#unread.add(name!);
            throw error;
          });
        }
        if (!isSettled(definition)) this.#queue.add(name);
        if (isTimeSliceOver()) await nextTimeSlice();
      }
    };
    await Promise.all(Array.from({ length: workers }, serveNext));
    this.#run(this.#queue, 'custom resource definition not reconciled', (name) => this.#reconcile(name));
    this.#run(this.#apiServices, 'APIService not reconciled', (name) =>
      reconcileApiService(this.#registry, name, this.#registry.now()).then(() => ({})),
    );
  }

  #wake(names: Iterable<string>): void {
    for (const name of names) {
      this.#unread.add(name);
      if (this.#started) this.#queue.add(name);
    }
  }

  /** Processes a queue until the server stops, and retries failed keys. */
  #run(queue: WorkQueue, failed: string, reconcile: (name: string) => Promise<Result>): void {
    const attempt = async (name: string): Promise<Result> => {
      try {
        // Yield to the event loop between two keys.
        await nextTimeSlice();
        return await reconcile(name);
      } catch (error) {
        if (!this.#stopping.aborted) this.#log.error({ err: error, name }, failed);
        return { requeueAfterMs: retryMs };
      }
    };
    void runWorkers(queue, workers, attempt, this.#stopping, () => undefined).finally(() => queue.shutDown());
  }

  async #reconcile(name: string): Promise<Result> {
    // While the caches are refilled, a definition that is missing has not been deleted.
    if (!this.#registry.hub.ready) return { requeueAfterMs: retryMs };
    const entry = await this.#settle(name);
    if (entry === undefined) {
      this.#close(name);
      return {};
    }
    const definition = entry.object as Definition;
    const accepted = isAccepted(definition);
    if (accepted) await this.#open(entry);
    if (definition.metadata.deletionTimestamp !== undefined) this.#clean(definition);
    else if (accepted && this.#opened.has(name) && !isConditionTrue(definition, 'Established')) {
      const waitMs = (await this.#several()) ? msUntilEstablished(definition, Date.now()) : 0;
      if (waitMs > 0) return { requeueAfterMs: waitMs };
      await this.#establish(name);
    }
    return {};
  }

  /** Accepts the definition's names or reports the conflict in its status. @returns the updated definition */
  async #settle(name: string): Promise<Entry | undefined> {
    const entry = this.#readNames(name);
    const definition = entry?.object as Definition | undefined;
    if (definition === undefined || deepEqual(definition.spec.names, definition.status?.acceptedNames)) return entry;
    // Read all changed definitions first, so that `#names` is up to date.
    for (const other of this.#unread) {
      if (!this.#accepting.has(other)) this.#readNames(other);
      if (isTimeSliceOver()) await nextTimeSlice();
      if (!this.#registry.hub.ready) throw new Error('the watch caches are being refilled');
    }
    if (statusWithAcceptedNames(definition, this.#names.takenFrom(definition), '') === undefined) return entry;
    this.#accepting.add(name);
    try {
      return await this.#updateStatus(name, (current, now) => {
        const status = statusWithAcceptedNames(current, this.#names.takenFrom(current), now);
        // Reserve the names before the write is committed.
        if (status !== undefined) this.#hold({ ...current, status });
        return status;
      });
    } finally {
      this.#accepting.delete(name);
      // Read the stored names again, whether or not the write succeeded.
      this.#unread.add(name);
    }
  }

  #readNames(name: string): Entry | undefined {
    const entry = this.#definitions.cache.get(name);
    if (!this.#unread.delete(name)) return entry;
    if (entry === undefined) this.#wakeWaiting(this.#names.delete(name));
    else this.#hold(entry.object as Definition);
    return entry;
  }

  #hold(definition: Definition): void {
    this.#wakeWaiting(this.#names.set(definition));
  }

  #wakeWaiting(names: readonly string[]): void {
    for (const name of names) this.#queue.add(name);
  }

  #establish(name: string): Promise<Entry | undefined> {
    return this.#updateStatus(name, ({ status }, now) => ({
      ...status,
      conditions: withCondition(
        status?.conditions,
        {
          type: 'Established',
          status: 'True',
          reason: 'InitialNamesAccepted',
          message: 'the initial names have been accepted',
        },
        now,
      ),
    }));
  }

  async #updateStatus(
    name: string,
    next: (definition: Definition, now: string) => Status | undefined,
    finalize = false,
  ): Promise<Entry | undefined> {
    const now = this.#registry.now();
    const options = { user: apiserverUser, now, dryRun: false, subresource: 'status', raw: true };
    try {
      const entry = await updateObject(this.#registry, this.#definitions, name, name, options, (old) => {
        const definition = old as Definition;
        const status = next(definition, formatMetaTime(now)) ?? definition.status;
        const finalizers = definition.metadata.finalizers?.filter(
          (each) => !finalize || each !== customResourceCleanupFinalizer,
        );
        return { ...definition, metadata: { ...definition.metadata, finalizers }, status };
      });
      await this.#registry.hub.waitFor(entry.revision);
      return entry;
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }

  /** Serves a definition, or serves it again after a change. Watches end then, and clients start new ones. */
  async #open(entry: Entry): Promise<void> {
    const definition = entry.object as Definition;
    const { name } = definition.metadata;
    const before = this.#opened.get(name);
    const version = versionOf(definition);
    if (before?.version === version) {
      before.source.follow(entry);
      return;
    }
    // The regular expression and CEL engines need memory, so they are loaded with the first definition.
    const { serveDefinition } = await import('./serve.ts');
    const source = new DefinitionSource(this.#definitions.cache, entry);
    let opened: Opened;
    try {
      opened = { ...serveDefinition(this.#registry, definition, source), version, source };
    } catch (error) {
      this.#log.error({ err: error, definition: name }, 'custom resource not served');
      return;
    }
    if (this.#builtIn.has(opened.cache.encoding.keyPrefix)) return;
    const { hub, served } = this.#registry;
    await hub.open(opened.storageName, opened.cache);
    this.#opened.set(name, opened);
    for (const [id, each] of opened.served) served.set(id, each);
    for (const id of before?.served.keys() ?? []) if (!opened.served.has(id)) served.delete(id);
  }

  #close(name: string): void {
    const opened = this.#opened.get(name);
    if (opened === undefined) return;
    this.#opened.delete(name);
    for (const id of opened.served.keys()) this.#registry.served.delete(id);
    this.#registry.hub.remove(opened.storageName);
  }

  /** Deletes all objects of a definition in the background, because objects with finalizers can take long. */
  #clean({ metadata: { name, finalizers }, spec }: Definition): void {
    if (this.#cleaning.has(name) || !finalizers?.includes(customResourceCleanupFinalizer)) return;
    this.#cleaning.add(name);
    // Discovery shows the verbs of a resource, which change when its definition is being deleted.
    for (const version of spec.versions) this.#registry.served.touch(`${spec.group}/${version.name}`);
    this.#removeAll(name)
      .catch((error: unknown) => {
        if (this.#stopping.aborted) return;
        this.#log.error(
          { err: error, definition: name },
          'objects of a deleted custom resource definition not removed',
        );
        this.#queue.addAfter(name, retryMs);
      })
      .finally(() => this.#cleaning.delete(name));
  }

  async #removeAll(name: string): Promise<void> {
    const opened = this.#opened.get(name);
    if (opened) {
      await this.#terminating(name, 'True', 'InstanceDeletionInProgress', 'CustomResource deletion is in progress');
      await deleteAllInstances(this.#registry, opened.stored, this.#stopping);
    }
    if (this.#stopping.aborted) return;
    await this.#terminating(name, 'False', 'InstanceDeletionCompleted', 'removed all instances', true);
  }

  #terminating(name: string, status: string, reason: string, message: string, finalize = false) {
    const condition = { type: 'Terminating', status, reason, message };
    return this.#updateStatus(
      name,
      (definition, now) => ({
        ...definition.status,
        conditions: withCondition(definition.status?.conditions, condition, now),
      }),
      finalize,
    );
  }
}

function isAccepted(definition: Definition): boolean {
  return isConditionTrue(definition, 'NamesAccepted') || isConditionTrue(definition, 'Established');
}

/** Whether the definition needs no further work until it changes. */
function isSettled(definition: Definition): boolean {
  const { metadata, spec, status } = definition;
  const isLeaving = metadata.deletionTimestamp !== undefined;
  return !isLeaving && isConditionTrue(definition, 'Established') && deepEqual(spec.names, status?.acceptedNames);
}

/**
 * Returns a hash of what the served resources depend on. The generation cannot be used for this: deletion increments it
 * too, and watches must continue during deletion.
 */
function versionOf({ metadata, spec, status }: Definition): string {
  const served = JSON.stringify([metadata.uid, spec, status?.acceptedNames]);
  return createHash('sha256').update(served).digest('base64');
}
