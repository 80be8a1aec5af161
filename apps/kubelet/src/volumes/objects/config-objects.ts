import { configMaps, secrets, type ConfigMap, type Secret, type Volume } from '@wherry/api';
import { isNotFound } from '@wherry/apimachinery';
import { Informer, type RestClient } from '@wherry/client';
import type { Logger } from '../../logger.ts';

export interface ObjectReferences {
  readonly configMaps: ReadonlySet<string>;
  readonly secrets: ReadonlySet<string>;
}

export interface FetchedObjects {
  configMap(name: string): ConfigMap | undefined;
  secret(name: string): Secret | undefined;
}

interface WatchedObject {
  readonly informer: Informer<ConfigMap> | Informer<Secret>;
  readonly stop: AbortController;
  readonly users: Set<string>;
}

/**
 * Maximum number of ConfigMaps and Secrets to watch, because each needs its own watch. Changes of all others reach the
 * volumes later.
 */
const maxWatches = 2_000;

/** Reads the ConfigMaps and Secrets that the pods of this node use, and watches those in volumes. */
export class ConfigObjectManager {
  readonly #client: RestClient;
  readonly #log: Logger;
  readonly #onChange: (podUid: string) => void;
  readonly #watched = new Map<string, WatchedObject>();

  constructor(client: RestClient, log: Logger, onChange: (podUid: string) => void) {
    this.#client = client;
    this.#log = log;
    this.#onChange = onChange;
  }

  /**
   * Fetches several objects in parallel. The result for an object that does not exist is undefined.
   * @throws {Error} if the apiserver does not respond
   */
  async fetch(namespace: string, references: ObjectReferences): Promise<FetchedObjects> {
    const maps = new Map<string, ConfigMap | undefined>();
    const found = new Map<string, Secret | undefined>();
    await Promise.all([
      ...[...references.configMaps].map(async (name) => maps.set(name, await this.#configMap(namespace, name))),
      ...[...references.secrets].map(async (name) => found.set(name, await this.#secret(namespace, name))),
    ]);
    return { configMap: (name) => maps.get(name), secret: (name) => found.get(name) };
  }

  /** Calls `onChange` for the pod whenever one of these objects changes, until unwatch(). */
  watch(podUid: string, namespace: string, references: ObjectReferences): void {
    for (const name of references.configMaps) this.#watchObject(podUid, 'configmaps', namespace, name);
    for (const name of references.secrets) this.#watchObject(podUid, 'secrets', namespace, name);
  }

  unwatch(podUid: string): void {
    for (const [key, watched] of this.#watched) {
      if (!watched.users.delete(podUid) || watched.users.size > 0) continue;
      watched.stop.abort();
      this.#watched.delete(key);
    }
  }

  async #configMap(namespace: string, name: string): Promise<ConfigMap | undefined> {
    const cached = this.#cached<ConfigMap>('configmaps', namespace, name);
    return cached ?? orUndefined(this.#client.resource(configMaps).get(name, { namespace }));
  }

  async #secret(namespace: string, name: string): Promise<Secret | undefined> {
    const cached = this.#cached<Secret>('secrets', namespace, name);
    return cached ?? orUndefined(this.#client.resource(secrets).get(name, { namespace }));
  }

  #cached<T>(kind: string, namespace: string, name: string): T | undefined {
    return this.#watched.get(`${kind}/${namespace}/${name}`)?.informer.store.get(`${namespace}/${name}`) as
      | T
      | undefined;
  }

  #watchObject(podUid: string, kind: 'configmaps' | 'secrets', namespace: string, name: string): void {
    const key = `${kind}/${namespace}/${name}`;
    const cached = this.#watched.get(key);
    if (cached !== undefined) {
      cached.users.add(podUid);
      return;
    }
    if (this.#watched.size >= maxWatches) {
      this.#log.warn({ key, limit: maxWatches }, 'too many watches, so changes of this object update volumes late');
      return;
    }
    const options = { namespace, fieldSelector: `metadata.name=${name}` };
    const users = new Set([podUid]);
    const notifyPods = (): void => {
      for (const user of users) this.#onChange(user);
    };
    const handler = { onUpdate: notifyPods, onDelete: notifyPods, onAdd: notifyPods };
    const stop = new AbortController();
    const informer =
      kind === 'configmaps'
        ? new Informer(this.#client, configMaps, options)
        : new Informer(this.#client, secrets, options);
    informer.addHandler(handler);
    this.#watched.set(key, { informer, stop, users });
    informer.run(stop.signal).catch((error: unknown) => this.#log.error({ key, err: error }, 'watch ended'));
  }
}

async function orUndefined<T>(get: Promise<T>): Promise<T | undefined> {
  try {
    return await get;
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

/** Returns the names of the ConfigMaps and Secrets in the volumes. */
export function findVolumeReferences(volumes: readonly Volume[]): { configMaps: Set<string>; secrets: Set<string> } {
  const configMaps = new Set<string>();
  const secrets = new Set<string>();
  for (const volume of volumes) {
    if (volume.configMap?.name) configMaps.add(volume.configMap.name);
    if (volume.secret?.secretName) secrets.add(volume.secret.secretName);
    for (const source of volume.projected?.sources ?? []) {
      if (source.configMap?.name) configMaps.add(source.configMap.name);
      if (source.secret?.name) secrets.add(source.secret.name);
    }
  }
  return { configMaps, secrets };
}
