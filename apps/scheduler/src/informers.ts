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
  type Resource,
} from '@wherry/api';
import { dropManagedFields } from '@wherry/apimachinery/metadata-fields';
import { Informer, keyOf, type Handler, type InformerOptions, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { ClusterStorage } from './binding/cluster-storage.ts';
import type { WorkloadController } from './state/workload-selectors.ts';
import type { Scheduler } from './scheduler.ts';

export interface SchedulerInformers {
  readonly hasSynced: boolean;
  run(signal: AbortSignal): Promise<void>;
  waitForSync(signal: AbortSignal): Promise<void>;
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
    const common = { transform: dropManagedFields, sharesEqualParts: true, onError };
    const informer = new Informer(client, resource, { ...common, ...options });
    informer.addHandler(handler);
    return informer;
  };
  /** Creates an informer for objects that plugins read, but whose changes do not retry pods. */
  const keep = <T extends KubeObject>(
    resource: Resource<T>,
    set: (object: T) => void,
    remove: (object: T) => void,
    options: InformerOptions<T> = {},
  ): Informer<T> =>
    follow(resource, { onAdd: set, onUpdate: (_old, object) => set(object), onDelete: remove }, options);

  const { state } = scheduler;
  const { workloads } = state;
  const keepController = <T extends WorkloadController>(resource: Resource<T>): Informer<T> =>
    keep(
      resource,
      (controller) => workloads.setController(controller),
      (controller) => workloads.removeController(controller),
      { transform: onlySelector },
    );
  const informers = [
    follow(nodes, {
      onAdd: (node) => scheduler.setNode(undefined, node),
      onUpdate: (old, node) => scheduler.setNode(old, node),
      onDelete: (node) => scheduler.removeNode(node),
    }),
    follow(
      pods,
      {
        onAdd: (pod) => scheduler.setPod(undefined, pod),
        onUpdate: (old, pod) => scheduler.setPod(old, pod),
        onDelete: (pod) => scheduler.removePod(pod),
      },
      { fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' },
    ),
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
    ...(storage?.informers ?? []),
  ];
  storage?.onChange((claim) => scheduler.storageChanged(claim));
  return {
    get hasSynced() {
      return informers.every((informer) => informer.hasSynced);
    },
    async run(signal) {
      await Promise.all(informers.map((informer) => informer.run(signal)));
    },
    async waitForSync(signal) {
      await Promise.all(informers.map((informer) => informer.waitForSync(signal)));
    },
  };
}

function onlySelector<T extends WorkloadController>(controller: T): T {
  const { name, namespace, uid, resourceVersion } = controller.metadata;
  const { selector } = controller.spec;
  return { kind: controller.kind, metadata: { name, namespace, uid, resourceVersion }, spec: { selector } } as T;
}
