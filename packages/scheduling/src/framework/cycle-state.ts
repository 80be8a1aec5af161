/** Identifies a value that a plugin stores at one extension point and reads at a later one. */
export interface StateKey<T> {
  readonly name: string;
  readonly example?: T;
}
export function createStateKey<T>(name: string): StateKey<T> {
  return { name };
}

/** The values that plugins store during one attempt to schedule a pod. */
export class CycleState {
  readonly #values = new Map<StateKey<unknown>, unknown>();
  read<T>(key: StateKey<T>): T | undefined {
    return this.#values.get(key) as T | undefined;
  }
  write<T>(key: StateKey<T>, value: T): void {
    this.#values.set(key, value);
  }
}
