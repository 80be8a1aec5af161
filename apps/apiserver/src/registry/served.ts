import type { Resource, Scale } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { Entry } from '../cache/entry.ts';
import type { WatchCache } from '../cache/watch-cache.ts';
import type { Strategy } from './strategy.ts';

/** Converts between a served version and the storage version. */
export interface Conversion {
  toStorage(object: KubeObject): KubeObject;
  fromStorage(object: KubeObject): KubeObject;
}

/**
 * Converts custom resources with a conversion webhook, which takes time and may fail. Entries of the cache have the
 * stored version, so they must be converted before they are used.
 */
export interface WebhookConverter {
  /** Converts entries of the cache, each from the version in which it was stored, to the served version. */
  convertEntries(entries: readonly Entry[]): Promise<readonly Entry[]>;
  /** Converts an object of any version to the served version. */
  convert(object: KubeObject): Promise<KubeObject>;
  toStorage(object: KubeObject): Promise<KubeObject>;
}

/** A served version of a resource: its definition, its cache and its strategy. */
export interface Served {
  readonly resource: Resource;
  readonly cache: WatchCache;
  readonly strategy: Strategy;
  readonly conversion: Conversion | undefined;
  /** Replaces `conversion` for custom resources with a conversion webhook. */
  readonly converter?: WebhookConverter | undefined;
  /** All versions of a custom resource by apiVersion, including those that are not served. */
  readonly versions?: ReadonlyMap<string, Served> | undefined;
  /** Set for custom resources with the subresource `scale`. Built-in kinds use `spec.replicas`. */
  readonly scale?: ScaleMapping | undefined;
}

/** Maps the objects of a kind to autoscaling/v1 Scale. */
export interface ScaleMapping {
  /** The path of the field that has the number of replicas, such as `spec.replicas`. */
  readonly path: readonly string[];
  scaleOf(object: KubeObject): Scale;
  setReplicas(object: KubeObject, replicas: number): void;
}

export function cacheKey(served: Served, namespace: string, name: string): string {
  return served.resource.namespaced ? `${namespace}/${name}` : name;
}

export function storageKey(served: Served, key: string): string {
  return served.cache.encoding.keyPrefix + key;
}

export async function convertEntry(converter: WebhookConverter, entry: Entry): Promise<Entry> {
  return (await converter.convertEntries([entry]))[0]!;
}

/** Returns the object of a cache entry in the served version. It is shared, so it must not be changed. */
export function servedObject(served: Served, entry: Entry): KubeObject {
  return served.conversion ? served.conversion.fromStorage(entry.object) : entry.object;
}
