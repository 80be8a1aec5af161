/**
 * Compares two values for `sort`. Strings are ordered by UTF-16 code units, so that, unlike with `localeCompare`, the
 * order is the same on every host.
 */
export function ascending<T extends string | number | bigint>(a: T, b: T): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}
