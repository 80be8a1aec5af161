import type { KubeObject } from '@wherry/apimachinery';
import {
  persistentVolumeClaims,
  persistentVolumes,
  storageClasses,
  storageClassOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Resource,
  type StorageClass,
} from '@wherry/api';
import { Informer, keyOf, type RestClient } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { bindVolumes } from './bind-volumes.ts';
import type { VolumeStorage, VolumeAssignments } from '../plugins/volume-binding.ts';

/** Caches the claims, volumes and storage classes of the cluster. */
export class ClusterStorage implements VolumeStorage {
  readonly #client: RestClient;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #classes: Informer<StorageClass>;
  readonly #listeners = new Set<(claim?: string) => void>();

  constructor(client: RestClient, log: Logger) {
    this.#client = client;
    const onError = (error: unknown, delayMs: number): void => log.warn({ err: error, delayMs }, 'watch failed');
    const informer = <T extends KubeObject>(
      resource: Resource<T>,
      keyed: boolean,
      className?: (object: T) => string,
    ) => {
      const indexers = className === undefined ? {} : { class: (object: T) => [className(object)] };
      const one = new Informer(client, resource, { indexers, onError });
      const notify = (object: T): void => {
        for (const listener of this.#listeners) listener(keyed ? keyOf(object) : undefined);
      };
      one.addHandler({ onAdd: notify, onUpdate: (_, object) => notify(object), onDelete: notify });
      return one;
    };
    this.#claims = informer(persistentVolumeClaims, true);
    this.#volumes = informer(persistentVolumes, false, storageClassOf);
    this.#classes = informer(storageClasses, false);
  }

  get informers() {
    return [this.#claims, this.#volumes, this.#classes] as const;
  }

  /**
   * Calls the listener after each change. `claim` is the key of the changed claim. It is undefined for changes of
   * volumes and classes, which may affect any claim. @returns a function that removes the listener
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

  bind(wanted: VolumeAssignments, nodeName: string, timeoutMs: number, signal: AbortSignal): Promise<void> {
    return bindVolumes(this, this.#client, { wanted, nodeName, timeoutMs, signal });
  }
}
