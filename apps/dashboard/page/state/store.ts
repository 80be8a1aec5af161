import { useEffect, useState } from 'preact/hooks';

/** A value to which views subscribe, so that they are rendered again when it changes. */
export interface Store<T> {
  get(): T;
  set(value: T): void;
  subscribe(listener: () => void): () => void;
}

export function createStore<T>(initial: T): Store<T> {
  let value = initial;
  const listeners = new Set<() => void>();
  return {
    get: () => value,
    set(next) {
      if (Object.is(next, value)) return;
      value = next;
      for (const listener of listeners) listener();
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}

/** Returns the value of a store, and renders the view again when it changes. */
export function useStore<T>(store: Store<T>): T {
  const [, render] = useState({});
  const value = store.get();
  useEffect(() => {
    const unsubscribe = store.subscribe(() => render({}));
    // The value may have changed between the first render and this effect.
    if (!Object.is(value, store.get())) render({});
    return unsubscribe;
  }, [store]);
  return value;
}
