import { ascending } from '@wherry/basics/compare';
import {
  type DecodedMessage,
  type MessageInput,
  type keyValue,
  type rangeRequest,
  type rangeResponse,
  SortOrder,
  SortTarget,
} from '../etcd-proto/index.ts';
import type { RangeRequest, RangeResult } from '../interface/etcd-store.ts';
import type { KeyValue } from '../interface/storage.ts';

type Request = DecodedMessage<typeof rangeRequest>;
type Answer = Omit<MessageInput<typeof rangeResponse>, 'header'>;

/**
 * Converts a range request to a request for the store. If the result must be filtered or sorted first, the store cannot
 * apply the limit. As in etcd, only the first `limit` + 1 keys are sorted if the request has a sort target but no sort
 * order.
 */
export function toStoreRange(request: Request): RangeRequest {
  const extraKeys = isSorted(request) ? 1 : 0;
  const limit = needsAllKeys(request) || request.limit <= 0 ? 0 : request.limit + extraKeys;
  return {
    key: request.key,
    rangeEnd: request.rangeEnd,
    revision: Math.max(request.revision, 0),
    limit,
    countOnly: request.countOnly,
  };
}

/**
 * Converts the result of the store to the response to `request`, as in etcd's txn.executeRange. `count` includes keys
 * that the filters exclude.
 */
export function toRangeResponse(request: Request, { kvs, count, more }: RangeResult): Answer {
  if (request.countOnly) return { count };
  if (!needsAllKeys(request) && !isSorted(request))
    return { kvs: request.keysOnly ? kvs.map(withoutValue) : kvs, count, more };
  let wanted = kvs.filter((kv) => matchesFilters(request, kv));
  if (isSorted(request)) sortKeys(wanted, request);
  const cut = request.limit > 0 && wanted.length > request.limit;
  if (cut) wanted = wanted.slice(0, request.limit);
  return { kvs: request.keysOnly ? wanted.map(withoutValue) : wanted, count, more: cut };
}

/** The number of keys that are encoded without a pause. */
const sliceKeys = 1000;

/** Splits a response with many keys into parts that are encoded separately: its other fields first, then the keys. */
export function sliceRange(
  response: MessageInput<typeof rangeResponse>,
): Iterable<MessageInput<typeof rangeResponse>> | undefined {
  const { kvs = [], ...rest } = response;
  if (kvs.length <= sliceKeys) return undefined;
  return (function* () {
    yield rest;
    for (let i = 0; i < kvs.length; i += sliceKeys) yield { kvs: kvs.slice(i, i + sliceKeys) };
  })();
}

function needsAllKeys(request: Request): boolean {
  return (
    (isSorted(request) && request.sortOrder !== SortOrder.none) ||
    request.minModRevision !== 0 ||
    request.maxModRevision !== 0 ||
    request.minCreateRevision !== 0 ||
    request.maxCreateRevision !== 0
  );
}

/** Whether the requested order differs from that of the store. */
function isSorted({ sortTarget, sortOrder }: Request): boolean {
  return sortTarget !== SortTarget.key || sortOrder === SortOrder.descend;
}

function matchesFilters(request: Request, { modRevision, createRevision }: KeyValue): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return (
    (minModRevision === 0 || modRevision >= minModRevision) &&
    (maxModRevision === 0 || modRevision <= maxModRevision) &&
    (minCreateRevision === 0 || createRevision >= minCreateRevision) &&
    (maxCreateRevision === 0 || createRevision <= maxCreateRevision)
  );
}

type Comparator = (a: KeyValue, b: KeyValue) => number;

const comparators: Record<number, Comparator> = {
  [SortTarget.key]: (a, b) => ascending(a.key, b.key),
  [SortTarget.version]: (a, b) => a.version - b.version,
  [SortTarget.create]: (a, b) => a.createRevision - b.createRevision,
  [SortTarget.mod]: (a, b) => a.modRevision - b.modRevision,
  [SortTarget.value]: (a, b) => Buffer.compare(a.value, b.value),
};

/** Sorts keys by the requested target. Without a requested order, they are sorted in ascending order. */
function sortKeys(kvs: KeyValue[], { sortOrder, sortTarget }: Request): void {
  const order = comparators[sortTarget];
  if (order === undefined) return;
  kvs.sort(sortOrder === SortOrder.descend ? (a, b) => order(b, a) : order);
}

const noValue = new Uint8Array(0);

function withoutValue(kv: KeyValue): MessageInput<typeof keyValue> {
  return { ...kv, value: noValue };
}
