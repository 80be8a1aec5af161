import type { KubeObject } from '@wherry/apimachinery';
import {
  namespaces,
  nodes,
  podDisruptionBudgets,
  pods,
  replicaSets,
  replicationControllers,
  services,
  statefulSets,
  type Pod,
  type Resource,
} from '@wherry/api';
import { dropManagedFields } from '@wherry/apimachinery/metadata-fields';
import { pause } from '@wherry/basics';
import {
  defaultPageSize,
  Informer,
  keyOf,
  listInPages,
  type Handler,
  type InformerOptions,
  type RestClient,
} from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { WorkloadController } from '@wherry/scheduling';
import type { ClusterStorage } from './binding/cluster-storage.ts';
import type { Scheduler } from './scheduler.ts';

const activePods = { fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' };
const catchUpPollMs = 200;
const catchUpRetryMs = 2_000;

export interface SchedulerInformers {
  readonly hasSynced: boolean;
  /** Returns all pods that have not ended, including those of other schedulers. */
  pods(): Pod[];
  run(signal: AbortSignal): Promise<void>;
  waitForSync(signal: AbortSignal): Promise<void>;
  /** Waits for the bindings of the last leader. The watch of a standby can be far behind, as after a lost connection. */
  catchUp(signal: AbortSignal): Promise<void>;
}

/**
 * Creates the informers that keep the data of a scheduler up to date: nodes, pods, and the objects that its plugins
 * read. `storage` provides the informers for volumes and claims.
 */
export function createSchedulerInformers(
  client: RestClient,
  scheduler: Scheduler,
  log: Logger,
  storage?: ClusterStorage,
): SchedulerInformers {
  const onError = (error: unknown, delayMs: number): void => log.warn({ err: error, delayMs }, 'watch failed');
  const follow = <T extends KubeObject>(
    resource: Resource<T>,
    handler: Handler<T>,
    options: InformerOptions<T> = {},
  ): Informer<T> => {
    const common = { transform: dropManagedFields, sharesEqualParts: true, startsWithNewest: true, onError };
    const informer = new Informer(client, resource, { ...common, ...options });
    informer.addHandler(handler);
    return informer;
  };
  const podInformer = follow(pods, podHandler(scheduler), activePods);
  const informers = [
    follow(nodes, {
      onAdd: (node) => scheduler.changes.setNode(undefined, node),
      onUpdate: (old, node) => scheduler.changes.setNode(old, node),
      onDelete: (node) => scheduler.changes.removeNode(node),
    }),
    podInformer,
    ...informersForPlugins(follow, scheduler),
    ...(storage?.informers ?? []),
  ];
  storage?.onChange((claim) => scheduler.changes.storageChanged(claim));
  return {
    get hasSynced() {
      return informers.every((informer) => informer.hasSynced);
    },
    pods: () => podInformer.store.list(),
    catchUp: (signal) => catchUp(client, podInformer, log, signal),
    async run(signal) {
      await Promise.all(informers.map((informer) => informer.run(signal)));
    },
    async waitForSync(signal) {
      await Promise.all(informers.map((informer) => informer.waitForSync(signal)));
    },
  };
}

type Follow = <T extends KubeObject>(
  resource: Resource<T>,
  handler: Handler<T>,
  options: InformerOptions<T>,
) => Informer<T>;

/** Creates the informers for objects that plugins read, but whose changes do not retry pods. */
function informersForPlugins(follow: Follow, { state }: Scheduler) {
  const keep = <T extends KubeObject>(
    resource: Resource<T>,
    set: (object: T) => void,
    remove: (object: T) => void,
    options: InformerOptions<T> = {},
  ): Informer<T> =>
    follow(resource, { onAdd: set, onUpdate: (_old, object) => set(object), onDelete: remove }, options);
  const { workloads } = state;
  const keepController = <T extends WorkloadController>(resource: Resource<T>): Informer<T> =>
    keep(
      resource,
      (controller) => workloads.setController(controller),
      (controller) => workloads.removeController(controller),
      { transform: onlySelector },
    );
  return [
    keep(
      namespaces,
      ({ metadata }) => state.namespaces.set(metadata.name, metadata.labels),
      ({ metadata }) => state.namespaces.delete(metadata.name),
    ),
    keep(
      podDisruptionBudgets,
      (budget) => state.disruptionBudgets.set(keyOf(budget), budget),
      (budget) => state.disruptionBudgets.delete(keyOf(budget)),
    ),
    keep(
      services,
      (service) => workloads.setService(service),
      (service) => workloads.removeService(service),
    ),
    keepController(replicaSets),
    keepController(replicationControllers),
    keepController(statefulSets),
  ];
}

function podHandler(scheduler: Scheduler): Handler<Pod> {
  return {
    onAdd: (pod) => scheduler.changes.setPod(undefined, pod),
    onUpdate: (old, pod) => scheduler.changes.setPod(old, pod),
    onDelete: (pod) => scheduler.changes.removePod(pod),
  };
}

/** Waits for the newest version of any pod. The version of the list itself would arrive only with the next bookmark. */
async function catchUp(client: RestClient, informer: Informer<Pod>, log: Logger, signal: AbortSignal): Promise<void> {
  const options = { ...activePods, metadataOnly: true, limit: defaultPageSize, signal };
  const onlyVersion = ({ metadata: { name, resourceVersion } }: Pod) =>
    ({ metadata: { name, resourceVersion } }) as Pod;
  while (!signal.aborted) {
    try {
      const { items } = await listInPages(client.resource(pods), options, onlyVersion);
      const newest = items.reduce((max, { metadata }) => Math.max(max, Number(metadata.resourceVersion)), 0);
      while (!signal.aborted && Number(informer.lastResourceVersion) < newest) await pause(catchUpPollMs, signal);
      return;
    } catch (error) {
      if (!signal.aborted) log.warn({ err: error }, 'pods not listed');
      await pause(catchUpRetryMs, signal);
    }
  }
}

function onlySelector<T extends WorkloadController>(controller: T): T {
  const { name, namespace, uid, resourceVersion } = controller.metadata;
  const { selector } = controller.spec;
  return { kind: controller.kind, metadata: { name, namespace, uid, resourceVersion }, spec: { selector } } as T;
}
