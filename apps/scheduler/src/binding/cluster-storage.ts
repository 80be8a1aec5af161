import { matchesLabelSelector, type KubeObject } from '@wherry/apimachinery';
import {
  csiDrivers,
  csiNodes,
  csiStorageCapacities,
  persistentVolumeClaims,
  persistentVolumes,
  storageClasses,
  storageClassOf,
  volumeAttachments,
  type CSIDriver,
  type CSINode,
  type CSIStorageCapacity,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Resource,
  type StorageClass,
  type VolumeAttachment,
} from '@wherry/api';
import { Informer, keyOf, systemClock, type Clock, type Indexers, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import type { VolumeAssignments, VolumeStorage } from '@wherry/scheduling';
import { bindVolumes, type WatchedVolumeStorage } from './bind-volumes.ts';

/** Caches the claims, volumes and storage classes of the cluster, and the objects of its CSI drivers. */
export class ClusterStorage implements VolumeStorage, WatchedVolumeStorage {
  readonly clock: Clock;
  waitingPods = 0;
  readonly #client: RestClient;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #classes: Informer<StorageClass>;
  readonly #drivers: Informer<CSIDriver>;
  readonly #csiNodes: Informer<CSINode>;
  readonly #capacities: Informer<CSIStorageCapacity>;
  readonly #attachments: Informer<VolumeAttachment>;
  readonly #listeners = new Set<(claim?: string) => void>();

  constructor(client: RestClient, log: Logger, clock: Clock = systemClock) {
    this.clock = clock;
    this.#client = client;
    const onError = (error: unknown, delayMs: number): void => log.warn({ err: error, delayMs }, 'watch failed');
    const notify = (claim?: string): void => {
      for (const listener of this.#listeners) listener(claim);
    };
    const informer = <T extends KubeObject>(resource: Resource<T>, indexers: Indexers<T> = {}): Informer<T> => {
      const one = new Informer(client, resource, { indexers, startsWithNewest: true, onError });
      const changed = (object: T): void =>
        notify(resource.kind === 'PersistentVolumeClaim' ? keyOf(object) : undefined);
      one.addHandler({ onAdd: changed, onUpdate: (_, object) => changed(object), onDelete: changed });
      return one;
    };
    this.#claims = informer(persistentVolumeClaims);
    this.#volumes = informer(persistentVolumes, { class: (volume) => [storageClassOf(volume)] });
    this.#classes = informer(storageClasses);
    this.#drivers = informer(csiDrivers);
    this.#csiNodes = informer(csiNodes);
    this.#capacities = informer(csiStorageCapacities, { topology: (capacity) => [topologyKeyOf(capacity)] });
    this.#attachments = new Informer(client, volumeAttachments, {
      indexers: { node: ({ spec }) => [spec.nodeName] },
      startsWithNewest: true,
      onError,
    });
    // Only the end of an attachment can make room for a pod.
    this.#attachments.addHandler({ onDelete: () => notify() });
  }

  get informers() {
    return [
      this.#claims,
      this.#volumes,
      this.#classes,
      this.#drivers,
      this.#csiNodes,
      this.#capacities,
      this.#attachments,
    ] as const;
  }

  /**
   * Calls the listener after each change. `claim` is the key of the changed claim. It is undefined for changes of
   * the other kinds, which may affect any claim. @returns a function that removes the listener
   */
  onChange(listener: (claim?: string) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  claim(key: string): PersistentVolumeClaim | undefined {
    return this.#claims.store.get(key);
  }
  volume(name: string): PersistentVolume | undefined {
    return this.#volumes.store.get(name);
  }
  volumesOf(className: string): readonly PersistentVolume[] {
    return this.#volumes.store.byIndex('class', className);
  }
  storageClass(name: string): StorageClass | undefined {
    return this.#classes.store.get(name);
  }
  csiDriver(name: string): CSIDriver | undefined {
    return this.#drivers.store.get(name);
  }
  csiNode(name: string): CSINode | undefined {
    return this.#csiNodes.store.get(name);
  }
  attachmentsOn(nodeName: string): readonly VolumeAttachment[] {
    return this.#attachments.store.byIndex('node', nodeName);
  }
  capacitiesOf(className: string, { metadata: { labels = {} } }: Node): readonly CSIStorageCapacity[] {
    return [[], ...Object.entries(labels)]
      .flatMap((label) => this.#capacities.store.byIndex('topology', [className, ...label].join(' ')))
      .filter(({ nodeTopology }) => matchesLabelSelector(nodeTopology, labels));
  }

  bind(wanted: VolumeAssignments, timeoutMs: number, signal: AbortSignal): Promise<void> {
    return bindVolumes(this, this.#client, { wanted, timeoutMs, signal });
  }
}

/**
 * Returns the class of a capacity and one label that it requires, if there is one. Local storage has a capacity for
 * each node, and without this index each node would be compared with all of them.
 */
function topologyKeyOf({ storageClassName, nodeTopology }: CSIStorageCapacity): string {
  const [label = []] = Object.entries(nodeTopology?.matchLabels ?? {});
  return [storageClassName, ...label].join(' ');
}
