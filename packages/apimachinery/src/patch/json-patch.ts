import { clone, deepEqual, isMap, setOwn, type JsonMap } from '../json.ts';
import { checkDepth, maxJsonDepth } from '../decoding/depth.ts';
import { badRequest, requestTooLarge, StatusError, unprocessable } from '../status.ts';

export interface JsonPatchOperation {
  op: string;
  path: string;
  from?: string;
  value?: unknown;
}

/** A valid patch that cannot be applied to the document (status 422). */
export class PatchError extends StatusError {
  /** The description of the error, without the prefix that the message of the response has. */
  readonly detail: string;
  constructor(detail: string) {
    super(unprocessable(detail).status);
    this.detail = detail;
  }
}

/** A `test` operation of the patch failed. */
export class PatchTestError extends PatchError {}

/**
 * Limits for one patch (CVE-2019-1002100): the number of operations, and the bytes of JSON that all `copy` operations
 * may add.
 */
const maxOperations = 10_000;
const maxCopiedBytes = 3 * 1024 * 1024;
/** Adding or removing an item of a list shifts all later items. This is the limit for all operations together. */
const maxShiftedItems = 50_000_000;

/**
 * Applies a JSON patch (RFC 6902) to a copy of the document.
 * @throws StatusError 400 (invalid patch), 413 (too large) or 422 (not applicable), with upstream's messages
 */
export function jsonPatch(document: unknown, operations: unknown): unknown {
  checkDepth(operations);
  const list = checkOperations(operations);
  const state: PatchState = { document: clone(document), copied: 0, shifted: 0 };
  for (const operation of list) applyOperation(state, operation);
  checkDepth(state.document);
  return state.document;
}

interface PatchState {
  document: unknown;
  copied: number;
  shifted: number;
}

function checkOperations(operations: unknown): JsonPatchOperation[] {
  if (!Array.isArray(operations)) throw badRequest('error decoding patch: a JSON patch must be an array of operations');
  if (operations.length > maxOperations) {
    throw requestTooLarge(
      `The allowed maximum operations in a JSON patch is ${maxOperations}, got ${operations.length}`,
    );
  }
  for (const operation of operations as unknown[]) {
    if (!isMap(operation) || typeof operation['op'] !== 'string') {
      throw badRequest('error decoding patch: each operation of a JSON patch must have an op');
    }
  }
  return operations as JsonPatchOperation[];
}

function applyOperation(state: PatchState, operation: JsonPatchOperation): void {
  const { op } = operation;
  const path = parsePointer(operation.path, op);
  switch (op) {
    case 'add':
      return addValue(state, path, clone(operationValue(operation)), op);
    case 'remove':
      removeValue(state, path, op);
      return;
    case 'replace':
      return replaceValue(state, path, clone(operationValue(operation)));
    case 'move':
      return moveValue(state, parsePointer(operation.from, op), path);
    case 'copy':
      return copyValue(state, parsePointer(operation.from, op), path);
    case 'test':
      return testValue(state, path, operation);
    default:
      throw new PatchError(`Unexpected kind: ${op}`);
  }
}

interface JsonPointer {
  text: string;
  keys: string[];
}

function parsePointer(text: unknown, op: string): JsonPointer {
  if (typeof text !== 'string') throw new PatchError(`${op} operation failed to decode path: missing field`);
  if (text === '') return { text, keys: [] };
  if (!text.startsWith('/')) throw missingPathError(op, text);
  const keys = text
    .slice(1)
    .split('/')
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
  if (keys.length > maxJsonDepth) throw badRequest('exceeded max depth');
  return { text, keys };
}

function operationValue(operation: JsonPatchOperation): unknown {
  return operation.value ?? null;
}

/** Returns the object or list that contains the last key of a path, and that key. */
function parentOf(state: PatchState, path: JsonPointer, op: string): { parent: unknown[] | JsonMap; key: string } {
  let parent: unknown = state.document;
  for (const key of path.keys.slice(0, -1)) parent = readChild(parent, key, path, op);
  if (!Array.isArray(parent) && !isMap(parent)) throw missingPathError(op, path.text);
  return { parent, key: path.keys.at(-1) ?? '' };
}

function readChild(container: unknown, key: string, path: JsonPointer, op: string): unknown {
  if (Array.isArray(container)) return container[parseIndex(key, container.length - 1, path, op)] as unknown;
  if (!isMap(container) || !Object.hasOwn(container, key)) throw missingPathError(op, path.text);
  return container[key];
}

function readValue(state: PatchState, path: JsonPointer, op: string): unknown {
  return path.keys.reduce<unknown>((container, key) => readChild(container, key, path, op), state.document);
}

function addValue(state: PatchState, path: JsonPointer, value: unknown, op: string): void {
  if (path.keys.length === 0) {
    state.document = value;
    return;
  }
  const { parent, key } = parentOf(state, path, op);
  if (!Array.isArray(parent)) setOwn(parent, key, value);
  else if (key === '-') parent.push(value);
  else splice(state, parent, parseIndex(key, parent.length, path, op), 0, value);
}

function splice(state: PatchState, list: unknown[], index: number, removed: number, ...added: unknown[]): void {
  state.shifted += list.length - index;
  if (state.shifted > maxShiftedItems)
    throw requestTooLarge(`the operations of the JSON patch shift more than ${maxShiftedItems} list items`);
  list.splice(index, removed, ...added);
}

function removeValue(state: PatchState, path: JsonPointer, op: string): unknown {
  if (path.keys.length === 0) throw missingPathError(op, path.text);
  const { parent, key } = parentOf(state, path, op);
  if (!Array.isArray(parent) && !Object.hasOwn(parent, key)) {
    throw new PatchError(
      `error in ${op} for path: '${path.text}': Unable to remove nonexistent key: ${key}: missing value`,
    );
  }
  const value = readChild(parent, key, path, op);
  if (Array.isArray(parent)) splice(state, parent, Number(key), 1);
  else delete parent[key];
  return value;
}

function replaceValue(state: PatchState, path: JsonPointer, value: unknown): void {
  if (path.keys.length === 0) {
    state.document = value;
    return;
  }
  const { parent, key } = parentOf(state, path, 'replace');
  // Upstream's `replace` operation adds a missing key, although RFC 6902 requires an error.
  if (!Array.isArray(parent)) setOwn(parent, key, value);
  else if (isIndex(key, parent.length - 1)) parent[Number(key)] = value;
  else throw new PatchError(`replace operation does not apply: doc is missing key: ${path.text}: missing value`);
}

function moveValue(state: PatchState, from: JsonPointer, to: JsonPointer): void {
  if (to.text.startsWith(`${from.text}/`)) throw missingPathError('move', to.text);
  addValue(state, to, removeValue(state, from, 'move'), 'move');
}

function copyValue(state: PatchState, from: JsonPointer, to: JsonPointer): void {
  const value = readValue(state, from, 'copy');
  // Repeated copies of a value into itself increase the depth each time.
  checkDepth(value, maxJsonDepth - to.keys.length);
  state.copied += JSON.stringify(value)?.length ?? 0;
  if (state.copied > maxCopiedBytes) {
    throw requestTooLarge(
      `Unable to complete the copy, the accumulated size increase of copy is ${state.copied}, exceeding the limit ${maxCopiedBytes}`,
    );
  }
  addValue(state, to, clone(value), 'copy');
}

function testValue(state: PatchState, path: JsonPointer, operation: JsonPatchOperation): void {
  const expected = operationValue(operation);
  let actual: unknown;
  try {
    actual = readValue(state, path, 'test');
  } catch (error) {
    // A test for null succeeds if the value is absent.
    if (expected === null) return;
    const { parent } = parentOf(state, path, 'test');
    if (Array.isArray(parent)) throw error;
  }
  if (!deepEqual(actual, expected)) throw new PatchTestError(`testing value ${path.text} failed: test failed`);
}

function parseIndex(key: string, max: number, path: JsonPointer, op: string): number {
  if (isIndex(key, max)) return Number(key);
  const detail = `Unable to access invalid index: ${key}: invalid index referenced`;
  throw new PatchError(`error in ${op} for path: '${path.text}': ${detail}`);
}

function isIndex(key: string, max: number): boolean {
  return /^(0|[1-9][0-9]{0,9})$/.test(key) && Number(key) <= max;
}

function missingPathError(op: string, path: string): Error {
  return new PatchError(`${op} operation does not apply: doc is missing path: "${path}": missing value`);
}
