import type { Pod } from '@wherry/api';
import { deepEqual, isNotFound, logLevelOf } from '@wherry/apimachinery';
import {
  customResource,
  EventRecorder,
  keyOf,
  runWorkers,
  WorkQueue,
  type Clock,
  type QueueObserver,
  type RestClient,
} from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { autoscalers, usesDefaultRecommender, type Autoscaler, type Problem } from '../core/autoscaler.ts';
import type { PodMetrics } from '../core/history.ts';
import { reconcile } from '../core/reconcile.ts';
import type { Settings } from '../core/settings.ts';
import { checkTargets, type CheckedAutoscaler } from '../core/targets.ts';
import { groupByOwners, workloadKey, type NamespaceView } from '../core/workloads.ts';
import type { ClusterCache } from './cluster-cache.ts';
import { HistoryStore } from './history-store.ts';
import { updatePods } from './update-pods.ts';

export interface ControllerOptions {
  readonly client: RestClient;
  readonly cache: ClusterCache;
  readonly settings: Settings;
  readonly clock: Clock;
  readonly log: Logger;
  readonly observer?: QueueObserver;
}

const workers = 4;
/** Time after which a warning is reported again. Events are kept for an hour. */
const repeatWarningMs = 30 * 60_000;
const podMetrics = customResource<PodMetrics>({
  group: 'metrics.k8s.io',
  version: 'v1beta1',
  kind: 'PodMetrics',
  plural: 'pods',
});

/** Runs the rounds of all autoscalers until the signal aborts. The cache must have synced. */
export function runController(options: ControllerOptions, signal: AbortSignal): Promise<void> {
  return new Controller(options, signal).run();
}

/** The state of an autoscaler that the controller keeps between rounds. */
interface Memory {
  readonly store: HistoryStore;
  /** The autoscaler in the last round. */
  autoscaler: Autoscaler;
  refused: ReadonlySet<string | undefined>;
  /** These pods count as refused for one round only, because a later recommendation may fit on their nodes. */
  tooLarge: ReadonlySet<string | undefined>;
  /** The time of the last event of each current warning. */
  warnedAtMs: ReadonlyMap<string, number>;
}

interface Round {
  readonly view: NamespaceView;
  readonly podsByOwner: ReadonlyMap<string, readonly Pod[]>;
  /** Whether the interval has passed. Otherwise a spec has changed, and only the status is written. */
  readonly isDue: boolean;
  readonly metrics: ReadonlyMap<string, PodMetrics>;
  readonly warnings: readonly Problem[];
}

/** The keys of the queue are namespaces, so that one request reads the metrics for all of their autoscalers. */
class Controller {
  readonly #options: ControllerOptions;
  readonly #signal: AbortSignal;
  readonly #events: EventRecorder;
  /** The time of each namespace's next round, and the memory of each of its autoscalers by uid. */
  readonly #namespaces = new Map<string, { dueMs: number; readonly memories: Map<string | undefined, Memory> }>();

  constructor(options: ControllerOptions, signal: AbortSignal) {
    const { client, clock, log } = options;
    this.#options = options;
    this.#signal = signal;
    this.#events = new EventRecorder(client, 'vpa-updater', {
      now: () => clock.epochMs(),
      onError: (error) => log.warn({ err: error }, 'an event could not be written'),
    });
  }

  async run(): Promise<void> {
    const { cache, clock, log, observer } = this.#options;
    const queue = new WorkQueue({ clock, observer });
    const enqueue = ({ metadata }: Autoscaler): void => queue.add(metadata.namespace ?? '');
    cache.autoscalers.addHandler({
      onAdd: enqueue,
      onUpdate: (old, autoscaler) => old.metadata.generation === autoscaler.metadata.generation || enqueue(autoscaler),
      onDelete: enqueue,
    });
    const onError = (namespace: string, error: unknown): void => log.error({ err: error, namespace }, 'round failed');
    try {
      await runWorkers(queue, workers, (namespace) => this.#runRound(namespace), this.#signal, onError);
    } finally {
      queue.shutDown();
      await this.#events.flush();
    }
  }

  async #runRound(namespace: string): Promise<{ requeueAfterMs: number } | undefined> {
    const { cache, clock, log, settings } = this.#options;
    const view = cache.view(namespace);
    if (view.autoscalers.length === 0) return void this.#namespaces.delete(namespace);
    const state = this.#namespaces.get(namespace) ?? { dueMs: -Infinity, memories: new Map() };
    this.#namespaces.set(namespace, state);
    const uids = new Set(view.autoscalers.map(({ metadata }) => metadata.uid));
    for (const uid of state.memories.keys()) if (!uids.has(uid)) state.memories.delete(uid);
    const isDue = clock.monotonicMs() >= state.dueMs;
    if (isDue) state.dueMs = clock.monotonicMs() + settings.recommenderInterval;
    const needsMetrics = isDue && view.autoscalers.some(usesDefaultRecommender);
    const usage = needsMetrics ? await this.#readMetrics(namespace) : { metrics: new Map(), warnings: [] };
    const round = { view, isDue, podsByOwner: groupByOwners(cache.podsIn(namespace), view), ...usage };
    for (const checked of checkTargets(view)) {
      // One autoscaler must not stop the others. The next round is its retry.
      await this.#sync(checked, round, state.memories).catch((error: unknown) => {
        this.#signal.throwIfAborted();
        if (!isNotFound(error))
          log[logLevelOf(error)]({ err: error, autoscaler: keyOf(checked.autoscaler) }, 'sync failed');
      });
    }
    return { requeueAfterMs: Math.max(1, state.dueMs - clock.monotonicMs()) };
  }

  /** Without metrics, a round still counts OOM kills and applies the recommendations that it has. */
  async #readMetrics(namespace: string): Promise<Pick<Round, 'metrics' | 'warnings'>> {
    try {
      const { items } = await this.#options.client.resource(podMetrics).list({ namespace, signal: this.#signal });
      return { metrics: new Map((items ?? []).map((item) => [item.metadata.name, item])), warnings: [] };
    } catch (error) {
      this.#signal.throwIfAborted();
      const message = `Cannot read the metrics API (metrics.k8s.io): ${(error as Error).message}`;
      return { metrics: new Map(), warnings: [{ reason: 'FailedGetResourceMetric', message }] };
    }
  }

  async #sync(checked: CheckedAutoscaler, round: Round, memories: Map<string | undefined, Memory>): Promise<void> {
    const { client, clock, settings } = this.#options;
    const { autoscaler } = checked;
    const { name, namespace, uid, generation } = autoscaler.metadata;
    const signal = this.#signal;
    const nowMs = clock.epochMs();
    const memory = memories.get(uid) ?? {
      store: await HistoryStore.load(client, autoscaler, nowMs, signal),
      autoscaler,
      refused: new Set(),
      tooLarge: new Set(),
      warnedAtMs: new Map(),
    };
    memories.set(uid, memory);
    const { store, autoscaler: old } = memory;
    const target = workloadKey(autoscaler.spec.targetRef);
    if (target !== workloadKey(old.spec.targetRef)) store.history = new Map();
    const pods = round.podsByOwner.get(target) ?? [];
    // Another policy may give a valid resize.
    const uids = new Set(old.metadata.generation === generation ? pods.map(({ metadata }) => metadata.uid) : []);
    const refused = uids.intersection(memory.refused);
    memory.autoscaler = autoscaler;
    memory.refused = refused;
    const plan = reconcile(
      { ...round, checked, pods, history: store.history, refused: refused.union(memory.tooLarge), settings },
      nowMs,
    );
    store.history = plan.history;
    this.#warn(autoscaler, memory, [...round.warnings, ...plan.warnings]);
    if (plan.status !== undefined) {
      const patch = { metadata: { uid }, status: plan.status };
      if (!deepEqual(plan.status, autoscaler.status))
        await client
          .resource(autoscalers)
          .patch(name, patch, { type: 'merge', subresource: 'status', namespace, signal });
      await store.save(autoscaler, plan, nowMs, signal).catch((error: Error) => {
        signal.throwIfAborted();
        this.#events.event(autoscaler, 'Warning', 'FailedCheckpoint', `Cannot save the history: ${error.message}`);
      });
    }
    // The interval gives the cache time to show the evictions of the last round.
    if (!round.isDue) return;
    const { invalid, tooLarge } = await updatePods(autoscaler, plan.updates, { client, events: this.#events, signal });
    memory.refused = refused.union(invalid);
    memory.tooLarge = tooLarge;
  }

  #warn(autoscaler: Autoscaler, memory: Memory, warnings: readonly Problem[]): void {
    const nowMs = this.#options.clock.monotonicMs();
    const warnedAtMs = new Map<string, number>();
    for (const { reason, message } of warnings) {
      const lastMs = memory.warnedAtMs.get(message) ?? -Infinity;
      const isRecent = nowMs - lastMs < repeatWarningMs;
      if (!isRecent) this.#events.event(autoscaler, 'Warning', reason, message);
      warnedAtMs.set(message, isRecent ? lastMs : nowMs);
    }
    memory.warnedAtMs = warnedAtMs;
  }
}
