import type { KubeObject, WatchEvent } from '@wherry/apimachinery';
import { keyOf } from './object-key.ts';

export type Indexers<T> = Readonly<Record<string, (object: T) => readonly string[]>>;

/** A change of the store. */
export type Delta<T> =
  | { readonly type: 'add'; readonly object: T }
  | { readonly type: 'update'; readonly old: T; readonly object: T }
  | { readonly type: 'delete'; readonly object: T };

/** The objects of an informer, by key and by index. All users share them: never modify an object. */
export class ObjectStore<T extends KubeObject> {
  readonly #objects = new Map<string, T>();
  readonly #indexers: Indexers<T>;
  /** Many values of an index have only one object, which is smaller than a set. */
  readonly #indices = new Map<string, Map<string, T | Set<T>>>();

  constructor(indexers: Indexers<T> = {}) {
    this.#indexers = indexers;
    for (const name of Object.keys(indexers)) this.#indices.set(name, new Map());
  }

  get size(): number {
    return this.#objects.size;
  }
  get(key: string): T | undefined {
    return this.#objects.get(key);
  }
  list(): T[] {
    return [...this.#objects.values()];
  }
  values(): IterableIterator<T> {
    return this.#objects.values();
  }

  byIndex(name: string, value: string): T[] {
    const found = this.#indexNamed(name).get(value);
    if (found === undefined) return [];
    return found instanceof Set ? [...found] : [found];
  }

  /** Returns the length of the result of `byIndex`, without copying the objects. */
  countByIndex(name: string, value: string): number {
    const found = this.#indexNamed(name).get(value);
    if (found === undefined) return 0;
    return found instanceof Set ? found.size : 1;
  }

  /** Replaces the content of the store. Objects with an unchanged uid and resourceVersion produce no delta. */
  replace(objects: readonly T[]): Delta<T>[] {
    const deltas: Delta<T>[] = [];
    const seen = new Set<string>();
    for (const object of objects) {
      const key = keyOf(object);
      seen.add(key);
      const delta = this.#set(key, object);
      if (delta !== undefined) deltas.push(delta);
    }
    for (const key of this.#objects.keys()) {
      if (seen.has(key)) continue;
      const delta = this.#remove(key, undefined);
      if (delta !== undefined) deltas.push(delta);
    }
    return deltas;
  }

  /** Applies a watch event to the store. @returns the resulting change, or undefined if there is none */
  apply(event: WatchEvent<T>): Delta<T> | undefined {
    const key = keyOf(event.object);
    if (event.type === 'DELETED') return this.#remove(key, event.object);
    if (event.type === 'ADDED' || event.type === 'MODIFIED') return this.#set(key, event.object);
    return undefined;
  }

  #set(key: string, object: T): Delta<T> | undefined {
    const old = this.#objects.get(key);
    if (old === undefined) {
      this.#objects.set(key, object);
      this.#index(object);
      return { type: 'add', object };
    }
    const { resourceVersion: version, uid } = object.metadata;
    if (version !== undefined && version === old.metadata.resourceVersion && uid === old.metadata.uid) return undefined;
    this.#objects.set(key, object);
    this.#unindex(old);
    this.#index(object);
    return { type: 'update', old, object };
  }

  #remove(key: string, last: T | undefined): Delta<T> | undefined {
    const old = this.#objects.get(key);
    if (old === undefined) return undefined;
    this.#objects.delete(key);
    this.#unindex(old);
    return { type: 'delete', object: last ?? old };
  }

  #indexNamed(name: string): Map<string, T | Set<T>> {
    const index = this.#indices.get(name);
    if (index === undefined) throw new Error(`no index ${JSON.stringify(name)}`);
    return index;
  }

  #index(object: T): void {
    for (const [name, index] of this.#indices) {
      for (const value of this.#indexers[name]!(object)) {
        const found = index.get(value);
        if (found instanceof Set) found.add(object);
        else index.set(value, found === undefined ? object : new Set([found, object]));
      }
    }
  }

  #unindex(object: T): void {
    for (const [name, index] of this.#indices) {
      for (const value of this.#indexers[name]!(object)) {
        const found = index.get(value);
        if (found === object || (found instanceof Set && found.delete(object) && found.size === 0)) index.delete(value);
      }
    }
  }
}
