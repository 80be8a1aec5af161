/** A changed field. `before` is undefined if the field was added, and `after` is undefined if it was removed. */
export interface FieldChange {
  /** The path of the field, such as `spec.containers[app].image`. */
  readonly path: string;
  readonly before: unknown;
  readonly after: unknown;
}

type Fields = Readonly<Record<string, unknown>>;

/** Fields that change with every write, or that only repeat the values of other fields. */
const ignoredFields = new Set([
  'metadata.resourceVersion',
  'metadata.generation',
  'metadata.managedFields',
  'metadata.annotations[kubectl.kubernetes.io/last-applied-configuration]',
]);
/**
 * Fields of the status that are not compared, because they change with every heartbeat or together with other fields.
 */
const ignoredInStatus = new Set([
  'lastHeartbeatTime',
  'lastProbeTime',
  'lastTransitionTime',
  'lastUpdateTime',
  'observedGeneration',
]);

/** Returns the fields that differ, in the order of the objects. */
export function fieldChanges(before: unknown, after: unknown): FieldChange[] {
  return compare(before, after, '');
}

function compare(before: unknown, after: unknown, path: string): FieldChange[] {
  if (ignoredFields.has(path) || Object.is(before, after)) return [];
  const old = childrenOf(before);
  const now = childrenOf(after);
  const names = new Set([...Object.keys(old ?? {}), ...Object.keys(now ?? {})]);
  if (old === undefined || now === undefined || names.size === 0)
    return JSON.stringify(before) === JSON.stringify(after) ? [] : [{ path, before, after }];
  const isList = Array.isArray(before ?? after);
  return [...names]
    .filter((name) => !path.startsWith('status') || !ignoredInStatus.has(name))
    .flatMap((name) => compare(valueOf(old, name), valueOf(now, name), pathOf(path, name, isList)));
}

/**
 * Returns the fields of an object, or the items of a list by their names. A missing value has no fields. Returns
 * undefined for values that are compared as a whole, such as lists of strings.
 */
function childrenOf(value: unknown): Fields | undefined {
  if (value === undefined) return {};
  if (typeof value !== 'object' || value === null) return undefined;
  return Array.isArray(value) ? itemsByName(value) : (value as Fields);
}

/** Returns the value of a field. Inherited properties such as `constructor` do not count. */
function valueOf(fields: Fields, name: string): unknown {
  return Object.hasOwn(fields, name) ? fields[name] : undefined;
}

const itemKeys = ['name', 'type', 'key', 'uid', 'ip', 'containerPort', 'port'];

function itemsByName(items: readonly unknown[]): Fields | undefined {
  for (const key of itemKeys) {
    const names = items.map((item) => (typeof item === 'object' && item !== null ? (item as Fields)[key] : undefined));
    if (
      names.every((name) => typeof name === 'string' || typeof name === 'number') &&
      new Set(names).size === items.length
    )
      return Object.fromEntries(items.map((item, i) => [String(names[i]), item]));
  }
  return undefined;
}

function pathOf(parent: string, name: string, isItem: boolean): string {
  if (isItem || !/^[\w-]+$/.test(name)) return `${parent}[${name}]`;
  return parent === '' ? name : `${parent}.${name}`;
}
