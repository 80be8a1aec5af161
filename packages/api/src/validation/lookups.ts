/** Lookups in lists of an object. They index a list once, so that checking each item of another list takes linear time. */

const byName = new WeakMap<readonly unknown[], Map<string, unknown>>();
/** Searching a list of this length is faster than indexing it. */
const shortLength = 16;

/** Returns the first item with a name. The list must not be changed in place after the first call. */
export function findByName<T extends { readonly name: string }>(
  list: readonly T[] | undefined,
  name: string,
): T | undefined {
  if (list === undefined || list.length <= shortLength) return list?.find((item) => item.name === name);
  if (!byName.has(list)) byName.set(list, new Map(list.toReversed().map((item) => [item.name, item])));
  return byName.get(list)!.get(name) as T | undefined;
}

/** Returns the indexes of the values that equal an earlier one. */
export function repeatedIndexes(values: readonly string[]): ReadonlySet<number> {
  const seen = new Set<string>();
  const repeated = new Set<number>();
  for (const [index, value] of values.entries()) {
    if (seen.has(value)) repeated.add(index);
    seen.add(value);
  }
  return repeated;
}
