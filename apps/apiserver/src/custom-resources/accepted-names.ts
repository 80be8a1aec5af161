import type { CustomResourceDefinition, CustomResourceDefinitionNames } from '@wherry/api';

/** Looks up names that other definitions of the same group use. */
export interface TakenNameLookup {
  /** Whether another definition uses the name as its plural, singular or short name. */
  resource(name: string): boolean;
  /** Whether another definition uses the name as its kind or list kind. */
  kind(name: string): boolean;
}

/**
 * An index of accepted names by group. It also records which definitions asked for a name that was taken, so that only
 * these are reconciled when the name becomes free.
 */
export class AcceptedNames {
  readonly #held = new Map<string, ReadonlySet<string>>();
  readonly #holders = new Map<string, Set<string>>();
  readonly #waiting = new Map<string, Set<string>>();

  /** Sets the accepted names of a definition. Returns the definitions that asked for a name which is now free. */
  set({ metadata: { name }, spec: { group }, status }: CustomResourceDefinition): string[] {
    const before = this.#held.get(name) ?? [];
    const keys = keysOf(group, status?.acceptedNames);
    this.#held.set(name, keys);
    for (const key of keys) add(this.#holders, key, name);
    return this.#release(
      name,
      [...before].filter((key) => !keys.has(key)),
    );
  }

  /** Removes the accepted names of a definition. Returns the definitions that asked for a name which is now free. */
  delete(name: string): string[] {
    const before = this.#held.get(name) ?? [];
    this.#held.delete(name);
    return this.#release(name, [...before]);
  }

  /**
   * Returns which names `definition` cannot use. If a name that is looked up here is taken, the definition is
   * reconciled when the name becomes free.
   */
  takenFrom({ metadata: { name }, spec: { group } }: CustomResourceDefinition): TakenNameLookup {
    const isTaken = (key: string): boolean => {
      const holders = this.#holders.get(key);
      if (holders === undefined || (holders.size === 1 && holders.has(name))) return false;
      add(this.#waiting, key, name);
      return true;
    };
    return {
      resource: (wanted) => isTaken(resourceKey(group, wanted)),
      kind: (wanted) => isTaken(kindKey(group, wanted)),
    };
  }

  #release(name: string, keys: readonly string[]): string[] {
    const woken = new Set<string>();
    for (const key of keys) {
      remove(this.#holders, key, name);
      for (const waiting of this.#waiting.get(key) ?? []) woken.add(waiting);
      this.#waiting.delete(key);
    }
    woken.delete(name);
    return [...woken];
  }
}

const resourceKey = (group: string, name: string): string => `${group} resource ${name}`;
const kindKey = (group: string, name: string): string => `${group} kind ${name}`;

function keysOf(group: string, names: CustomResourceDefinitionNames | undefined): Set<string> {
  const keys = new Set<string>();
  if (names === undefined) return keys;
  for (const name of [names.plural, names.singular, ...(names.shortNames ?? [])])
    if (name) keys.add(resourceKey(group, name));
  for (const kind of [names.kind, names.listKind]) if (kind) keys.add(kindKey(group, kind));
  return keys;
}

function add(map: Map<string, Set<string>>, key: string, name: string): void {
  const names = map.get(key);
  if (names) names.add(name);
  else map.set(key, new Set([name]));
}

function remove(map: Map<string, Set<string>>, key: string, name: string): void {
  const names = map.get(key);
  names?.delete(name);
  if (names?.size === 0) map.delete(key);
}
