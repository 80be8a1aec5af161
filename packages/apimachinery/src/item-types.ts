import { isMap } from './json.ts';

/**
 * Adds apiVersion and kind to the items of a list such as a PodList, where a server omits them. Returns any other value
 * unchanged.
 */
export function withItemTypes<T>(value: T): T {
  const { apiVersion, kind, items } = (value ?? {}) as Record<string, unknown>;
  if (typeof kind !== 'string' || !/.List$/.test(kind) || !Array.isArray(items)) return value;
  const type = { apiVersion, kind: kind.slice(0, -'List'.length) };
  return { ...value, items: items.map((item: unknown) => (isMap(item) ? { ...type, ...item } : item)) };
}
