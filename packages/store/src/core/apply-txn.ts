import { isSingleKey } from '../interface/byte-string.ts';
import type { EtcdCompare, EtcdOperation, EtcdTxnRequest, KeyRange, RangeRequest } from '../interface/etcd-store.ts';
import {
  type AppliedCommand,
  type ApplyContext,
  type KeyChange,
  compactedResponse,
  errorResponse,
  futureRevisionResponse,
  keyNotFoundResponse,
  type KeyRef,
  leaseNotFoundResponse,
  type CommandResponse,
  type ResultRef,
  appliedWithoutChanges,
} from './command.ts';
import { newestLiveVersion, type KeyVersion } from './key-index.ts';
import { addVersion, countLiveKeys, liveKeys, liveLease, type State, visitLiveKeys } from './state.ts';

/**
 * The maximum number of keys that a transaction may read or change. A larger transaction would delay all other
 * requests.
 */
const maxKeysPerTxn = 100_000;

const emptyValue = new Uint8Array(0);

type PutOperation = EtcdOperation & { type: 'put' };

/** The branch that a transaction takes, with the branches of its nested transactions in the order of the operations. */
interface BranchPath {
  succeeded: boolean;
  operations: EtcdOperation[];
  nested: BranchPath[];
}

export function applyTxn(state: State, request: EtcdTxnRequest, context: ApplyContext): AppliedCommand {
  const touched: KeyCount = { keys: 0 };
  const path = chooseBranches(state, request, context, touched);
  const refusal = findError(state, path, touched) ?? findSizeError(touched);
  if (refusal !== undefined) return appliedWithoutChanges(refusal);

  const changes: KeyChange[] = [];
  const results = runOperations(state, path, changes, context);
  if (changes.length > 0) state.revision++;
  return {
    ...appliedWithoutChanges({ type: 'txn', succeeded: path.succeeded, revision: state.revision, results }),
    changes,
  };
}

/** Whether any branch of the transaction contains a put. */
export function containsPut({ success, failure }: EtcdTxnRequest): boolean {
  const puts = (operation: EtcdOperation): boolean =>
    operation.type === 'put' || (operation.type === 'txn' && containsPut(operation));
  return success.some(puts) || failure.some(puts);
}

/** Evaluates all compares, nested ones too, on the state before the whole transaction, as etcd does. */
function chooseBranches(state: State, request: EtcdTxnRequest, context: ApplyContext, touched: KeyCount): BranchPath {
  const succeeded = request.compares.every((compare) => compareHolds(state, compare, context, touched));
  const operations = succeeded ? request.success : request.failure;
  const nested: BranchPath[] = [];
  for (const operation of operations)
    if (operation.type === 'txn') nested.push(chooseBranches(state, operation, context, touched));
  return { succeeded, operations, nested };
}

/**
 * Returns the error of a transaction, if it has one. All operations are checked before the first change, so that a
 * rejected transaction changes nothing.
 */
function findError(state: State, { operations, nested }: BranchPath, touched: KeyCount): CommandResponse | undefined {
  let within = 0;
  for (const operation of operations) {
    const refusal =
      operation.type === 'txn'
        ? findError(state, nested[within++] as BranchPath, touched)
        : findOperationError(state, operation, touched);
    if (refusal !== undefined) return refusal;
    if (touched.keys > maxKeysPerTxn) return findSizeError(touched);
  }
  return undefined;
}

function findSizeError(touched: KeyCount): CommandResponse | undefined {
  if (touched.keys <= maxKeysPerTxn) return undefined;
  return errorResponse('too-large', `transaction touches more than ${maxKeysPerTxn} keys`);
}

function findOperationError(
  state: State,
  operation: Exclude<EtcdOperation, { type: 'txn' }>,
  touched: KeyCount,
): CommandResponse | undefined {
  touched.keys++;
  switch (operation.type) {
    case 'put':
      return findPutError(state, operation);
    case 'delete':
      if (!isSingleKey(operation)) touched.keys += countLiveKeys(state, operation, maxKeysPerTxn + 1);
      return undefined;
    case 'range':
      return findRangeError(state, operation, touched);
  }
}

function findPutError(
  state: State,
  { key, lease, ignoreValue, ignoreLease }: PutOperation,
): CommandResponse | undefined {
  if (lease && liveLease(state, lease) === undefined) return leaseNotFoundResponse;
  const mustExist = ignoreValue === true || ignoreLease === true;
  return mustExist && newestLiveVersion(state.index.get(key)) === undefined ? keyNotFoundResponse : undefined;
}

function findRangeError(state: State, operation: RangeRequest, touched: KeyCount): CommandResponse | undefined {
  const { revision = 0, limit = 0, countOnly } = operation;
  if (revision > state.revision) return futureRevisionResponse;
  if (revision > 0 && revision < state.compactedRevision) return compactedResponse;
  if (countOnly === true || isSingleKey(operation)) return undefined;
  const most = maxKeysPerTxn + 1;
  touched.keys += limit > 0 && limit < most ? limit : countLiveKeys(state, operation, most);
  return undefined;
}

/** Runs the operations in order. Each operation sees the changes of earlier operations in the same transaction. */
function runOperations(state: State, path: BranchPath, changes: KeyChange[], context: ApplyContext): ResultRef[] {
  let within = 0;
  return path.operations.map((operation) => {
    if (operation.type !== 'txn') return runOperation(state, operation, changes, context);
    const nested = path.nested[within++] as BranchPath;
    return { type: 'txn', succeeded: nested.succeeded, results: runOperations(state, nested, changes, context) };
  });
}

function runOperation(
  state: State,
  operation: Exclude<EtcdOperation, { type: 'txn' }>,
  changes: KeyChange[],
  context: ApplyContext,
): ResultRef {
  switch (operation.type) {
    case 'put':
      return { type: 'put', previous: applyPut(state, operation, changes, context) };
    case 'delete':
      return { type: 'delete', previous: applyDelete(state, operation, changes) };
    case 'range':
      // The changes of this transaction belong to the next revision.
      return {
        type: 'range',
        ...applyRange(state, operation, changes.length > 0 ? state.revision + 1 : state.revision),
      };
  }
}

function applyPut(
  state: State,
  operation: PutOperation,
  changes: KeyChange[],
  context: ApplyContext,
): KeyRef | undefined {
  const { key, ignoreValue, ignoreLease } = operation;
  const previous = newestLiveVersion(state.index.get(key));
  const value =
    ignoreValue === true && previous !== undefined ? currentValue(state, previous, changes, context) : operation.value;
  const lease = ignoreLease === true && previous !== undefined ? previous.lease : (operation.lease ?? 0);
  const mod = state.revision + 1;
  const version: KeyVersion = {
    mod,
    sub: changes.length,
    create: previous === undefined ? mod : previous.create,
    version: previous === undefined ? 1 : previous.version + 1,
    lease,
    bytes: 0,
    checksum: 0,
  };
  addVersion(state, key, version);
  changes.push({ key, version, previous, value });
  return previous === undefined ? undefined : { key, version: previous };
}

function currentValue(state: State, version: KeyVersion, changes: KeyChange[], context: ApplyContext): Uint8Array {
  // The value is not in a record yet if this transaction has written it.
  if (version.mod > state.revision) return (changes[version.sub] as KeyChange).value;
  return context.readValue(version);
}

function applyDelete(state: State, operation: KeyRange, changes: KeyChange[]): KeyRef[] {
  const removed: KeyRef[] = [];
  for (const key of isSingleKey(operation) ? [operation.key] : liveKeys(state, operation)) {
    const previous = removeKey(state, key, changes);
    if (previous !== undefined) removed.push({ key, version: previous });
  }
  return removed;
}

/** Deletes the key in the next revision if it exists, and returns its previous version. */
export function removeKey(state: State, key: string, changes: KeyChange[]): KeyVersion | undefined {
  const previous = newestLiveVersion(state.index.get(key));
  if (previous === undefined) return undefined;
  const mod = state.revision + 1;
  const version: KeyVersion = { mod, sub: changes.length, create: 0, version: 0, lease: 0, bytes: 0, checksum: 0 };
  addVersion(state, key, version);
  changes.push({ key, version, previous, value: emptyValue });
  return previous;
}

function applyRange(
  state: State,
  request: RangeRequest,
  current: number,
): { kvs: KeyRef[]; count: number; more: boolean } {
  const { limit = 0, countOnly } = request;
  const revision = request.revision !== undefined && request.revision > 0 ? request.revision : current;
  const pageSize = limit > 0 ? limit : Number.POSITIVE_INFINITY;
  const most = countOnly === true ? 0 : pageSize;
  const kvs: KeyRef[] = [];
  let count = 0;
  visitLiveKeys(state, request, revision, (key, version) => {
    count++;
    if (kvs.length < most) kvs.push({ key, version });
    return true;
  });
  return { kvs, count, more: countOnly !== true && count > kvs.length };
}

/** Counts the keys that a transaction reads or changes. */
export interface KeyCount {
  keys: number;
}

/**
 * Whether the comparison holds for all keys of the range. In an empty range, numbers are compared with 0, and a
 * comparison of values is false.
 */
export function compareHolds(state: State, compare: EtcdCompare, context: ApplyContext, touched: KeyCount): boolean {
  let found = false;
  let all = true;
  visitLiveKeys(state, compare, Number.POSITIVE_INFINITY, (_key, version) => {
    found = true;
    touched.keys++;
    all = versionMatches(compare, version, context);
    return all;
  });
  if (found) return all;
  return compare.target !== 'value' && compareDifference(compare.op, 0 - compare.value);
}

function versionMatches(compare: EtcdCompare, version: KeyVersion, context: ApplyContext): boolean {
  if (compare.target === 'value') {
    return compareDifference(compare.op, Buffer.compare(context.readValue(version), compare.value));
  }
  return compareDifference(compare.op, comparedNumber(version, compare.target) - compare.value);
}

function compareDifference(op: EtcdCompare['op'], difference: number): boolean {
  switch (op) {
    case '=':
      return difference === 0;
    case '!=':
      return difference !== 0;
    case '<':
      return difference < 0;
    case '>':
      return difference > 0;
  }
}

function comparedNumber(version: KeyVersion, target: Exclude<EtcdCompare['target'], 'value'>): number {
  switch (target) {
    case 'createRevision':
      return version.create;
    case 'modRevision':
      return version.mod;
    case 'version':
      return version.version;
    case 'lease':
      return version.lease;
  }
}
