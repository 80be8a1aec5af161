import {
  badRequest,
  matchesFields,
  matchesLabelRequirements,
  parseFieldSelector,
  parseLabelSelector,
  type FieldRequirement,
  type LabelRequirement,
} from '@wherry/apimachinery';
import { byKey, type Entry } from '../cache/entry.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import { indexBucket, keyBucket, namespaceBucket } from '../cache/watch-cache.ts';
import { cacheKey, servedObject, type Served } from '../registry/served.ts';
import type { RequestContext } from '../request/context.ts';

/** The objects that a list or a watch selects. */
export interface Selection {
  readonly namespace: string | undefined;
  /** Returns whether an entry matches the selectors. Undefined if there are none. */
  readonly matches: ((entry: Entry) => boolean) | undefined;
  /** The key of the selected object, if the selectors allow only one. */
  readonly key: string | undefined;
  /** The selected value in the cache's index, such as the name of a node for pods. */
  readonly indexed: string | undefined;
  /** A selected label and its possible values. */
  readonly labelled: { label: string; values: readonly string[] } | undefined;
  readonly bucket: string;
}

const fewEntries = 1_000;
/** Number of entries to filter before checking whether other requests need a turn on the event loop. */
const stepEntries = 8;

/**
 * Parses the selectors of a request.
 * @throws {StatusError} 400 if a selector is invalid or has an unsupported field
 */
export function parseSelection(context: RequestContext, served: Served): Selection {
  const namespace = served.resource.namespaced && context.info.namespace !== '' ? context.info.namespace : undefined;
  if (context.query.get('shardSelector'))
    context.warnings.push('shardSelector: Wherry ignores this option and selects the objects of all shards');
  const labelText = context.query.get('labelSelector') ?? '';
  const fieldText = context.query.get('fieldSelector') ?? '';
  const labels = labelText === '' ? [] : parseLabelSelector(labelText);
  const fields = fieldText === '' ? [] : parseFieldSelector(fieldText);
  checkFields(served, fields);
  selectNamed(context.info.name, fields);
  const name = exact(fields, 'metadata.name');
  const key =
    name !== undefined && (namespace !== undefined || !served.resource.namespaced)
      ? cacheKey(served, namespace ?? '', name)
      : undefined;
  const indexed = served.cache.index ? exact(fields, served.cache.index.field) : undefined;
  return {
    namespace,
    matches: matcher(served, labels, fields, namespace),
    key,
    indexed,
    labelled: labelledBy(labels),
    bucket: bucketOf(key, indexed, namespace),
  };
}

/** Returns the smallest group of events that contains all events of a selection. */
function bucketOf(key: string | undefined, indexed: string | undefined, namespace: string | undefined): string {
  if (key !== undefined) return keyBucket(key);
  if (indexed !== undefined) return indexBucket(indexed);
  return namespace === undefined ? '' : namespaceBucket(namespace);
}

/**
 * Returns the selected entries in the order of their keys. The list is a snapshot, and the event loop can run while it
 * is filtered.
 */
export function selectEntries(served: Served, selection: Selection): Promise<Entry[]> {
  return filter(served, selection, candidates(served, selection, ''), Infinity);
}

/**
 * Like selectEntries, but returns at most `limit` entries, from `startKey` on. Entries after them are not filtered, so
 * `count` includes them only if there are no selectors. The cache must remember the revision.
 */
export async function selectPage(
  served: Served,
  selection: Selection,
  { revision, startKey }: { readonly revision: number; readonly startKey: string },
  limit: number,
): Promise<{ items: Entry[]; count: number }> {
  const past = served.cache.lastChange > revision ? pastCandidates(served, selection, startKey, revision) : undefined;
  if (selection.matches) {
    const items = await filter(served, selection, past ?? candidates(served, selection, startKey), limit);
    return { items, count: items.length };
  }
  const { items, count } = past
    ? { items: past.slice(0, limit), count: past.length }
    : served.cache.page(selection.namespace, startKey, limit);
  return { items: await filter(served, selection, items, limit), count };
}

async function filter({ converter }: Served, { matches }: Selection, found: Entry[], limit: number): Promise<Entry[]> {
  const all = converter ? [...(await converter.convertEntries(found))] : found;
  if (!matches) return all;
  const selected: Entry[] = [];
  for (let i = 0; i < all.length && selected.length < limit; i++) {
    const entry = all[i]!;
    if (matches(entry)) selected.push(entry);
    if (i % stepEntries === stepEntries - 1 && isTimeSliceOver()) await nextTimeSlice();
  }
  return selected;
}

/** Returns the entries from `startKey` on that may match the selectors. */
function candidates(served: Served, selection: Selection, startKey: string): Entry[] {
  const indexed = fromIndex(served, selection)?.filter(({ key }) => key >= startKey);
  return indexed ?? served.cache.page(selection.namespace, startKey, Infinity).items;
}

/** Like candidates, but returns the entries of an earlier revision. */
function pastCandidates(served: Served, selection: Selection, startKey: string, revision: number): Entry[] {
  const prefix = selection.namespace === undefined ? '' : `${selection.namespace}/`;
  const replaced = served.cache.replacedSince(revision).filter(({ key }) => key >= startKey && key.startsWith(prefix));
  const unchanged = candidates(served, selection, startKey).filter((entry) => entry.revision <= revision);
  return unchanged.concat(replaced).sort(byKey);
}

/** Returns fewer entries than all, if an index excludes the others. */
function fromIndex({ cache, converter }: Served, selection: Selection): Entry[] | undefined {
  const { key, indexed, labelled, namespace } = selection;
  if (key !== undefined) {
    const entry = cache.get(key);
    return entry ? [entry] : [];
  }
  if (indexed !== undefined) return cache.listByIndex(indexed, namespace);
  // Filtering a few entries is faster than the index, which covers all namespaces. A conversion webhook could change
  // the indexed labels.
  if (labelled === undefined || cache.page(namespace, '', 0).count < fewEntries || converter) return undefined;
  return cache.listByLabel(labelled.label, labelled.values);
}

function labelledBy(labels: readonly LabelRequirement[]): Selection['labelled'] {
  const found = labels.find(({ op }) => op === 'in' || op === '=' || op === '==');
  return found && { label: found.key, values: found.values };
}

/** Returns a function that checks the selectors, or undefined if there are none. */
function matcher(
  served: Served,
  labels: readonly LabelRequirement[],
  fields: readonly FieldRequirement[],
  namespace: string | undefined,
): Selection['matches'] {
  if (labels.length === 0 && fields.length === 0) return undefined;
  const prefix = namespace === undefined ? '' : `${namespace}/`;
  return (entry) => {
    // An index can return entries of other namespaces.
    if (!entry.key.startsWith(prefix)) return false;
    if (labels.length > 0 && !matchesLabelRequirements(labels, entry.labels)) return false;
    return matchesFields(fields, (field) => valueOf(served, entry, field));
  };
}

/** Returns the value of a field. Parsing all objects of a large cache takes seconds, so the usual fields avoid it. */
function valueOf(served: Served, entry: Entry, field: string): string | undefined {
  const { key } = entry;
  const nameStart = served.resource.namespaced ? key.indexOf('/') + 1 : 0;
  if (field === 'metadata.name') return key.slice(nameStart);
  if (field === 'metadata.namespace') return key.slice(0, nameStart - 1);
  return served.cache.keptField(entry, field) ?? served.resource.selectableFields[field]?.(servedObject(served, entry));
}

/**
 * Restricts a selector to the object that the URL names, as in /api/v1/watch/namespaces/a/secrets/b. The request is
 * authorized only for this object. For other lists and watches, the name comes from the selector itself.
 * @throws {StatusError} 400 if the selector is for other objects
 */
function selectNamed(name: string, fields: FieldRequirement[]): void {
  if (name === '' || exact(fields, 'metadata.name') === name) return;
  if (fields.length > 0) throw badRequest("fieldSelector metadata.name doesn't match requested name");
  fields.push({ field: 'metadata.name', op: '=', value: name });
}

function checkFields(served: Served, fields: readonly FieldRequirement[]): void {
  for (const { field } of fields) {
    if (field === 'metadata.name' || (field === 'metadata.namespace' && served.resource.namespaced)) continue;
    if (Object.hasOwn(served.resource.selectableFields, field)) continue;
    // As in upstream, kinds without own fields have another message.
    throw badRequest(
      served.resource.custom || Object.keys(served.resource.selectableFields).some((name) => !isCommonField(name))
        ? `field label not supported: ${field}`
        : `${JSON.stringify(field)} is not a known field selector: only "metadata.name", "metadata.namespace"`,
    );
  }
}

function isCommonField(name: string): boolean {
  return name === 'metadata.name' || name === 'metadata.namespace';
}

function exact(fields: readonly FieldRequirement[], field: string): string | undefined {
  return fields.find((requirement) => requirement.field === field && requirement.op === '=')?.value;
}
