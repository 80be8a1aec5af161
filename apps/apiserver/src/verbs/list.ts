import { badRequest, statusError, type ListMeta } from '@wherry/apimachinery';
import { StorageError, type ListResult, type Storage } from '@wherry/store';
import { entryFromKeyValue, type Entry } from '../cache/entry.ts';
import { isTurnOver, nextTurn } from '../cache/turns.ts';
import { selectReadView } from '../encoding/views/select-view.ts';
import type { Registry } from '../registry/registry.ts';
import type { Served } from '../registry/served.ts';
import type { Answer, RequestContext } from '../request/context.ts';
import { integerParameter } from '../request/query-values.ts';
import { checkListOptions } from './check-options.ts';
import { requestedRevision, waitForRevision } from './resource-version.ts';
import { selectPage, parseSelection, type Selection } from './selection.ts';

interface Page {
  entries: Entry[];
  revision: number;
  next?: string | undefined;
  remaining?: number | undefined;
}

export async function list(context: RequestContext, registry: Registry, served: Served): Promise<Answer> {
  const view = await selectReadView(context, served, 'list');
  const { entries, meta } = await listEntries(context, registry, served);
  const { body, length } = await view.list(entries, meta);
  return { status: 200, contentType: view.contentType, body, length };
}

/** Returns the objects that the selectors, the page and the resource version of a request select. */
export async function listEntries(
  context: RequestContext,
  registry: Registry,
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
    if (!selection.matches && selection.key === undefined && page.remaining !== undefined)
      meta.remainingItemCount = page.remaining;
  }
  return { entries: page.entries, meta };
}

async function readPage(
  context: RequestContext,
  registry: Registry,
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
  if (token !== '') return continued(registry, served, selection, limit, decodeContinue(token));
  if (match === 'Exact') {
    await waitForRevision(hub, requested);
    // Nothing has changed since that revision, so the cache has the same objects.
    if (served.cache.lastChange <= requested!)
      return fromCache(served, selection, limit, { revision: requested!, startKey: '' });
    return atRevision(registry, served, selection, limit, { revision: requested!, startKey: '' });
  }
  await waitForRevision(hub, requested);
  return fromCache(served, selection, limit, { revision: hub.revision, startKey: '' });
}

/**
 * Returns the next page: from the cache if nothing has changed since the first page, otherwise from the store's
 * history.
 */
async function continued(
  registry: Registry,
  served: Served,
  selection: Selection,
  limit: number,
  token: Continue,
): Promise<Page> {
  const { hub } = registry;
  const { cache } = served;
  if (token.revision >= 0 && cache.lastChange > token.revision)
    return atRevision(registry, served, selection, limit, token);
  await hub.sync();
  if (token.revision >= 0 && cache.lastChange > token.revision)
    return atRevision(registry, served, selection, limit, token);
  const revision = token.revision < 0 ? hub.revision : token.revision;
  return fromCache(served, selection, limit, { revision, startKey: token.startKey });
}

/** Reads a page from the cache, which must have the objects of the token's revision. */
async function fromCache(served: Served, selection: Selection, limit: number, token: Continue): Promise<Page> {
  const { revision, startKey } = token;
  const { items, count } = await selectPage(served, selection, startKey, limit === 0 ? Infinity : limit + 1);
  if (limit === 0 || count <= limit) return { entries: items, revision };
  const next = encodeContinue({ revision, startKey: items.pop()!.key });
  return { entries: items, revision, next, remaining: count - limit };
}

const STORE_PAGE = 500;

async function atRevision(
  registry: Registry,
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
  let total: number | undefined;
  for (;;) {
    const { revision } = token;
    const reading =
      selection.key === undefined
        ? storage.list(prefix, { revision, limit: STORE_PAGE, ...(startKey === undefined ? {} : { startKey }) })
        : readOne(storage, encoding.keyPrefix + selection.key, revision);
    const page = await reading.catch((error: unknown) => Promise.reject(expiredList(error, token)));
    total ??= page.count;
    const converted =
      served.converter &&
      (await served.converter.convertEntries(page.items.map((kv) => entryFromKeyValue(kv, encoding))));
    for (const [i, kv] of page.items.entries()) {
      if (isTurnOver()) await nextTurn();
      const key = kv.key.slice(encoding.keyPrefix.length);
      const entry = converted?.[i] ?? entryFromKeyValue(kv, encoding);
      if (selection.matches && !selection.matches(entry)) continue;
      if (limit > 0 && entries.length === limit) {
        const next = encodeContinue({ revision: token.revision, startKey: key });
        return { entries, revision: token.revision, next, remaining: total - entries.length };
      }
      entries.push(entry);
    }
    const last = page.items.at(-1);
    if (!page.more || last === undefined) return { entries, revision: token.revision };
    startKey = `${last.key}\0`;
  }
}

/** Reads a single object in the form of a list. */
async function readOne(storage: Storage, key: string, revision: number): Promise<ListResult> {
  const { kv } = await storage.get(key, { revision });
  const items = kv === undefined ? [] : [kv];
  return { items, revision, more: false, count: items.length };
}

/**
 * Returns the error for a list at a revision that was compacted. It contains a token with which the client can
 * continue, although the list is then inconsistent. Other errors are returned unchanged.
 */
function expiredList(error: unknown, token: Continue): unknown {
  if (!(error instanceof StorageError) || error.code !== 'compacted') return error;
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
}

/** Encodes a continue token, which is opaque to clients. The format is upstream's, so that errors are the same. */
function encodeContinue(token: Continue): string {
  return Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv: token.revision, start: token.startKey })).toString(
    'base64url',
  );
}

/**
 * Decodes a continue token.
 * @throws {StatusError} 400 if it is invalid
 */
function decodeContinue(text: string): Continue {
  let value: { v?: unknown; rv?: unknown; start?: unknown };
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
  const { rv, start } = value;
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
  return { revision: rv, startKey: start };
}
