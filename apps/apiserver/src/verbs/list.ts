import { badRequest, statusError, type ListMeta, type StatusError } from '@wherry/apimachinery';
import { StorageError, type KeyValue, type ListResult, type Storage } from '@wherry/store';
import type { ServerRegistry } from '../admission/plugin.ts';
import { entryFromKeyValue, type Entry } from '../cache/entry.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import { selectReadView } from '../encoding/views/select-view.ts';
import type { Served } from '../registry/served.ts';
import type { Answer, RequestContext } from '../request/context.ts';
import { integerParameter } from '../request/query-values.ts';
import { checkListOptions } from './check-options.ts';
import { oldestReadable, unreadablePastError } from './past.ts';
import { requestedRevision, waitForRevision } from './resource-version.ts';
import { selectPage, parseSelection, type Selection } from './selection.ts';

const maxPageBytes = 32 * 1024 * 1024;

interface Page {
  entries: Entry[];
  revision: number;
  next?: string | undefined;
  remaining?: number | undefined;
}

export async function list(context: RequestContext, registry: ServerRegistry, served: Served): Promise<Answer> {
  const view = await selectReadView(context, served, 'list');
  const { entries, meta } = await listEntries(context, registry, served);
  const { body, length } = await view.list(entries, meta);
  return { status: 200, contentType: view.contentType, body, length };
}

/** Returns the objects that the selectors, the page and the resource version of a request select. */
export async function listEntries(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
): Promise<{ entries: Entry[]; meta: ListMeta }> {
  const selection = parseSelection(context, served);
  const limit = Math.max(0, integerParameter(context.query, 'limit') ?? 0);
  integerParameter(context.query, 'timeoutSeconds');
  const token = context.query.get('continue') ?? '';
  const page = await readPage(context, registry, served, selection, limit, token);
  const meta: ListMeta = { resourceVersion: String(page.revision) };
  if (page.next !== undefined) {
    meta.continue = page.next;
    if (page.remaining !== undefined) meta.remainingItemCount = page.remaining;
  }
  return { entries: page.entries, meta };
}

async function readPage(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
  selection: Selection,
  limit: number,
  token: string,
): Promise<Page> {
  const { hub } = registry;
  const { query } = context;
  const match = query.get('resourceVersionMatch') ?? '';
  const requested = requestedRevision(context);
  checkListOptions(query);
  if (token !== '' && requested !== undefined && requested !== 0)
    throw badRequest('specifying resource version is not allowed when using continue');
  if (token !== '') {
    const next = decodeContinue(token);
    if (next.revision >= 0) {
      if ((next.listedAt ?? next.revision) < (await registry.revisionTimestamps.oldestRecent()))
        throw expiredList(next);
      await checkReadable(context, registry, next);
    }
    return continued(registry, served, selection, limit, next);
  }
  await waitForRevision(hub, requested);
  const old = context.faults && (await readOldState(context, registry, served, selection));
  if (old !== undefined) return old;
  if (match !== 'Exact') return fromCache(served, selection, limit, { revision: hub.revision, startKey: '' });
  const first = { revision: requested!, startKey: '', listedAt: hub.revision };
  await checkReadable(context, registry, first);
  // If nothing has changed since that revision, the cache has the same objects. Otherwise the store decides whether the
  // revision is too old.
  if (served.cache.lastChange <= first.revision) return fromCache(served, selection, limit, first);
  return fromStore(registry, served, selection, limit, first);
}

/** Returns the objects of an earlier revision, if an injected fault asks for the answer of a cache that is behind. */
export async function readOldState(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
  selection: Selection,
): Promise<Page | undefined> {
  const { faults } = context;
  if (!faults?.injector.isArmed || requestedRevision(context) !== 0) return undefined;
  const newest = registry.hub.revision;
  const wanted = faults.injector.revisionToList?.(faults.request, newest) ?? newest;
  if (wanted >= newest) return undefined;
  // The client must be able to watch from this revision.
  const revision = Math.max(wanted, await registry.revisionTimestamps.oldestRecent());
  // Upstream's cache ignores the limit of such a list too.
  return served.cache.remembers(revision)
    ? fromCache(served, selection, 0, { revision, startKey: '' })
    : fromStore(registry, served, selection, 0, { revision, startKey: '' });
}

/** Throws 410 if the user may not read that revision. Tokens are checked too, because a client can make them up. */
async function checkReadable(context: RequestContext, registry: ServerRegistry, token: Continue): Promise<void> {
  if (token.revision < (await oldestReadable(context, registry, token.revision))) throw expiredList(token);
}

/** Returns the next page of a list. Another apiserver may have returned the first one, at a newer revision. */
async function continued(
  registry: ServerRegistry,
  served: Served,
  selection: Selection,
  limit: number,
  token: Continue,
): Promise<Page> {
  const { hub } = registry;
  if (token.revision < 0 || token.revision > hub.revision) await hub.sync();
  const revision = token.revision < 0 ? hub.revision : token.revision;
  return served.cache.remembers(revision)
    ? fromCache(served, selection, limit, { ...token, revision })
    : fromStore(registry, served, selection, limit, token);
}

/** Reads a page from the cache, which must remember the token's revision. */
async function fromCache(served: Served, selection: Selection, limit: number, token: Continue): Promise<Page> {
  const { revision } = token;
  const { items, count } = await selectPage(served, selection, token, limit === 0 ? Infinity : limit + 1);
  let length = 0;
  for (let bytes = 0; length < items.length && !isPageFull(limit, length, bytes); length++)
    bytes += items[length]!.byteLength;
  if (length === count) return { entries: items, revision };
  return pageBefore(items[length]!.key, items.slice(0, length), count, selection, token);
}

/** Returns a page that is not the last one. @param count the number of objects from the start of this page on */
function pageBefore(startKey: string, entries: Entry[], count: number, selection: Selection, token: Continue): Page {
  // As in upstream, the objects that match selectors are not counted.
  const remaining = selection.matches ? undefined : count - entries.length;
  return { entries, revision: token.revision, next: encodeContinue({ ...token, startKey, remaining }), remaining };
}

/** A client that sets a limit may get fewer objects, so that it never has to hold a page of hundreds of megabytes. */
function isPageFull(limit: number, entries: number, bytes: number): boolean {
  return limit > 0 && (entries >= limit || bytes >= maxPageBytes);
}

const storePage = 500;
const storePageBytes = 8 * 1024 * 1024;

async function fromStore(
  registry: ServerRegistry,
  served: Served,
  selection: Selection,
  limit: number,
  token: Continue,
): Promise<Page> {
  const { encoding } = served.cache;
  const { storage } = registry.hub;
  const prefix =
    selection.namespace === undefined ? encoding.keyPrefix : `${encoding.keyPrefix}${selection.namespace}/`;
  const entries: Entry[] = [];
  let startKey = token.startKey === '' ? undefined : encoding.keyPrefix + token.startKey;
  // Counting takes as long as a scan of all keys, so only the first page of a list does it.
  let total = selection.matches ? 0 : token.remaining;
  let bytes = 0;
  for (;;) {
    const { revision } = token;
    const options = { revision, limit: storePage, maxBytes: storePageBytes, skipCount: total !== undefined };
    const reading =
      selection.key === undefined
        ? storage.list(prefix, startKey === undefined ? options : { ...options, startKey })
        : readOne(storage, encoding.keyPrefix + selection.key, revision);
    const page = await reading.catch((error: unknown) => {
      throw error instanceof StorageError && error.code === 'compacted' ? expiredList(token) : error;
    });
    total ??= page.count;
    const converted = await served.converter?.convertEntries(page.items.map((kv) => pastEntry(served, kv)));
    for (const [i, kv] of page.items.entries()) {
      if (isTimeSliceOver()) await nextTimeSlice();
      const key = kv.key.slice(encoding.keyPrefix.length);
      const entry = converted?.[i] ?? pastEntry(served, kv);
      if (selection.matches && !selection.matches(entry)) continue;
      if (isPageFull(limit, entries.length, bytes)) return pageBefore(key, entries, total, selection, token);
      entries.push(entry);
      bytes += entry.byteLength;
    }
    const last = page.items.at(-1);
    if (!page.more || last === undefined) return { entries, revision: token.revision };
    startKey = `${last.key}\0`;
  }
}

/** Returns the entry of a stored value. Objects that have not changed since are shared with the cache. */
function pastEntry({ cache }: Served, kv: KeyValue): Entry {
  const key = kv.key.slice(cache.encoding.keyPrefix.length);
  if (kv.unreadable === undefined) return cache.entryAt(key, kv.modRevision) ?? entryFromKeyValue(kv, cache.encoding);
  // This throws 500 if the present value of the object cannot be decrypted either.
  cache.get(key);
  throw unreadablePastError();
}

/** Reads a single object in the form of a list. */
async function readOne(storage: Storage, key: string, revision: number): Promise<ListResult> {
  const { kv } = await storage.get(key, { revision });
  const items = kv === undefined ? [] : [kv];
  return { items, revision, more: false, count: items.length };
}

/**
 * Returns the error for a list at a revision that is too old. It contains a token with which the client can
 * continue, although the list is then inconsistent.
 */
function expiredList(token: Continue): StatusError {
  if (token.startKey === '')
    return statusError(410, 'Expired', 'The resourceVersion for the provided list is too old.');
  const message =
    'The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.';
  const expiredError = statusError(410, 'Expired', message);
  expiredError.status.metadata = { continue: encodeContinue({ revision: -1, startKey: token.startKey }) };
  return expiredError;
}

interface Continue {
  /** The revision of the whole list; -1 for the current one. */
  revision: number;
  /** The key of the first object on the next page, without the resource's prefix. */
  startKey: string;
  /** The newest revision when the first page was read, for a list at a past revision. The token ages from then on. */
  listedAt?: number | undefined;
  /** The number of objects from `startKey` on, if the list has no selectors. */
  remaining?: number | undefined;
}

/** Encodes a continue token, which is opaque to clients. The format is upstream's, so that errors are the same. */
function encodeContinue({ revision: rv, startKey: start, listedAt, remaining }: Continue): string {
  return Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv, start, listedAt, remaining })).toString('base64url');
}

/**
 * Decodes a continue token.
 * @throws {StatusError} 400 if it is invalid
 */
function decodeContinue(text: string): Continue {
  let value: { v?: unknown; rv?: unknown; start?: unknown; listedAt?: unknown; remaining?: unknown };
  try {
    value = JSON.parse(Buffer.from(text, 'base64url').toString()) as typeof value;
  } catch {
    throw badRequest('invalid continue token: continue key is not valid: illegal base64 data or malformed content');
  }
  if (value === null || typeof value !== 'object' || value.v !== 'meta.k8s.io/v1') {
    throw badRequest(
      'invalid continue token: continue key is not valid: server does not recognize this encoded version',
    );
  }
  const { rv, start, listedAt, remaining } = value;
  if (typeof rv !== 'number' || !Number.isSafeInteger(rv) || rv === 0) {
    throw badRequest(
      'invalid continue token: continue key is not valid: incorrect encoded start resourceVersion (version meta.k8s.io/v1)',
    );
  }
  if (typeof start !== 'string' || start === '' || start.includes('..')) {
    throw badRequest(
      'invalid continue token: continue key is not valid: encoded start key empty or invalid (version meta.k8s.io/v1)',
    );
  }
  const ifInteger = (field: unknown): number | undefined => (Number.isSafeInteger(field) ? Number(field) : undefined);
  return { revision: rv, startKey: start, listedAt: ifInteger(listedAt), remaining: ifInteger(remaining) };
}
