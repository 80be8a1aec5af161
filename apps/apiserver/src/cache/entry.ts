import { isAscii } from 'node:buffer';
import { internalError, parseExactJson, StatusError, type KubeObject } from '@wherry/apimachinery';
import { unpooled } from '@wherry/basics';
import type { KeyValue } from '@wherry/store';
import type { CopyableBytes } from './body-piece.ts';
import { MemoryLimit, type ReleasableObject } from './memory-limit.ts';

/**
 * The storage format of a resource. Every stored object begins with the same bytes, `head`: kind, apiVersion and the
 * start of metadata. The resourceVersion is inserted after them when the object is read, because it is only known after
 * the commit.
 */
export interface StorageEncoding {
  /** Prefix of the keys in the store, such as `/registry/pods/`. */
  readonly keyPrefix: string;
  /** First bytes of each object, such as `{"kind":"Pod","apiVersion":"v1","metadata":{`. */
  readonly head: Buffer;
  readonly kind: string;
  readonly apiVersion: string;
  /** Converts a stored value to the current schema. Only set for resources whose schema can change. */
  readonly renew?: ((value: Buffer) => ConvertedValue) | undefined;
}

export interface ConvertedValue {
  /** The converted value. It begins with the `head` of `encoding`. */
  readonly bytes: Buffer;
  /**
   * The storage format of the value. It differs from the format of the cache if the value cannot be converted from its
   * stored version.
   */
  readonly encoding: StorageEncoding;
}

export function createStorageEncoding(
  storageName: string,
  kind: string,
  apiVersion: string,
  { renew }: { renew?: (value: Buffer) => ConvertedValue } = {},
): StorageEncoding {
  const head = unpooled(`{"kind":${JSON.stringify(kind)},"apiVersion":${JSON.stringify(apiVersion)},"metadata":{`);
  return { keyPrefix: `/registry/${storageName}/`, head, kind, apiVersion, renew };
}

/**
 * Limits the memory of parsed objects, which need several times the memory of their bytes. Objects in use are kept
 * longest.
 */
export const parsedObjects: MemoryLimit = new MemoryLimit(16 * 1024 * 1024);
/** Estimated memory of a parsed object, in addition to the length of its bytes. */
const objectBytes = 512;

/**
 * A cached object at one revision. Its JSON is encoded once and used in all responses. It is parsed only when needed.
 * The bytes are stored as a string with one character for each byte, because a Buffer needs more memory than a small
 * object.
 */
export class Entry implements ReleasableObject, CopyableBytes {
  /** `namespace/name`, or the name of a cluster-scoped object. */
  readonly key: string;
  readonly revision: number;
  readonly encoding: StorageEncoding;
  readonly #bytes: string;
  readonly #ascii: boolean;
  /** True if the parsed object was used since the last search for unused objects. */
  used = false;
  /** The values of the fields that the cache keeps (see CacheIndex). Undefined until they are first needed. */
  fields: Readonly<Record<string, string>> | undefined;
  #kept = false;
  #object: KubeObject | undefined;
  #metadataEnd = 0;

  constructor(key: string, revision: number, wire: Buffer, encoding: StorageEncoding, object?: KubeObject) {
    this.key = key;
    this.revision = revision;
    this.encoding = encoding;
    this.#bytes = wire.toString('latin1');
    this.#ascii = isAscii(wire);
    this.#object = object;
  }

  /** A copy of the object's JSON. */
  get wire(): Buffer {
    return Buffer.from(this.#bytes, 'latin1');
  }

  get byteLength(): number {
    return this.#bytes.length;
  }

  /** The size of the value in the store, which has no resourceVersion. */
  get storedLength(): number {
    return this.#bytes.length - versionField(this.revision).length;
  }

  /**
   * The parsed object. It is shared, so callers must not change it. A later access can return another copy, because
   * unused objects are released and parsed again.
   */
  get object(): KubeObject {
    this.used = true;
    if (this.#object === undefined) {
      this.#object = parseExactJson(this.#text(this.#bytes)) as KubeObject;
      if (this.#kept) parsedObjects.add(this);
    }
    return this.#object;
  }

  /**
   * Copies the object's JSON to a buffer. In lists of thousands of objects, creating a Buffer for each would take most
   * of the time.
   */
  copyTo(target: Buffer, at: number): void {
    target.write(this.#bytes, at, 'latin1');
  }

  /** Returns the object's JSON without its first `count` bytes. Nothing is copied yet. */
  skip(count: number): CopyableBytes {
    const bytes = this.#bytes;
    return { byteLength: bytes.length - count, copyTo: (target, at) => target.write(bytes.slice(count), at, 'latin1') };
  }

  /** The `metadata` of the object as JSON. */
  get metadata(): Buffer {
    return Buffer.from(this.#metadataBytes(), 'latin1');
  }

  /** The labels of the object. They are read without parsing the whole object. */
  get labels(): Readonly<Record<string, string>> | undefined {
    if (this.#object !== undefined) return this.#object.metadata.labels;
    return (JSON.parse(this.#text(this.#metadataBytes())) as KubeObject['metadata']).labels;
  }

  /** Estimated memory of the parsed object. */
  get size(): number {
    return this.#bytes.length + objectBytes;
  }

  /**
   * Must be called when the entry is added to a cache. From then on, the parsed object is released if it is not used.
   */
  keep(): void {
    if (this.#kept) return;
    this.#kept = true;
    if (this.#object !== undefined) parsedObjects.add(this);
  }

  release(): void {
    this.#object = undefined;
  }

  /** Returns the same object with another resourceVersion. DELETED events contain the revision of the deletion. */
  at(revision: number): Entry {
    const from = this.encoding.head.length + versionField(this.revision).length;
    const rest = Buffer.from(this.#bytes.slice(from), 'latin1');
    return new Entry(this.key, revision, splice(this.encoding.head, revision, rest), this.encoding);
  }

  #metadataBytes(): string {
    const from = this.encoding.head.length - 1;
    if (this.#metadataEnd === 0) this.#metadataEnd = endOfObject(this.#bytes, from);
    return this.#bytes.slice(from, this.#metadataEnd);
  }

  #text(bytes: string): string {
    return this.#ascii ? bytes : Buffer.from(bytes, 'latin1').toString();
  }
}

/** Orders entries with different keys. */
export function byKey(a: Entry, b: Entry): number {
  return a.key < b.key ? -1 : 1;
}

/** An object in the storage format, without a resourceVersion, and its bytes. */
export interface EncodedObject {
  readonly object: KubeObject;
  readonly value: Uint8Array;
}

/** The writes in progress, by their key in the store. The store passes only a copy of the bytes to the caches. */
const pendingWrites = new Map<string, EncodedObject>();

/** Encodes an object in the storage format, without a resourceVersion. */
export function encodeForStorage(encoding: StorageEncoding, object: KubeObject): Uint8Array {
  return toStorageFormat(encoding, object).value;
}

/** Like encodeForStorage, but also returns the encoded object. It shares its parts with the argument. */
export function toStorageFormat(encoding: StorageEncoding, object: KubeObject): EncodedObject {
  const { kind: _kind, apiVersion: _apiVersion, metadata, ...rest } = object;
  const { resourceVersion: _resourceVersion, ...meta } = metadata;
  const ordered = { kind: encoding.kind, apiVersion: encoding.apiVersion, metadata: meta, ...rest } as KubeObject;
  return { object: ordered, value: Buffer.from(JSON.stringify(ordered)) };
}

/**
 * Registers a write in progress, for objectOfPendingWrite. Callers must not change the object afterwards, because a
 * cache may keep it.
 * @param write undefined when the write has ended
 */
export function registerPendingWrite(fullKey: string, write: EncodedObject | undefined): void {
  if (write === undefined) pendingWrites.delete(fullKey);
  else pendingWrites.set(fullKey, write);
}

/** Returns the object for these bytes if this process is writing them. The cache then need not parse them. */
export function objectOfPendingWrite(fullKey: string, value: Uint8Array): KubeObject | undefined {
  const write = pendingWrites.get(fullKey);
  return write !== undefined && Buffer.compare(write.value, value) === 0 ? write.object : undefined;
}

/** The error for an object whose stored value cannot be decrypted, with upstream's message. */
export class UnreadableObjectError extends StatusError {
  /** @param key the key in the store */
  constructor(key: string, why: string) {
    super(internalError(`unable to transform key ${JSON.stringify(key)}: ${why}`).status);
  }
}

/**
 * Creates the cache entry for a value from the store.
 * @throws {StatusError} if the value cannot be decrypted
 */
export function entryFromKeyValue(kv: KeyValue, encoding: StorageEncoding): Entry {
  if (kv.unreadable !== undefined) throw new UnreadableObjectError(kv.key, kv.unreadable);
  return entryFromStorage(kv.key.slice(encoding.keyPrefix.length), kv.modRevision, kv.value, encoding);
}

/**
 * Creates the cache entry for an encoded object.
 * @param key `namespace/name`, or the name of a cluster-scoped object
 * @param revision the revision of the write; 0 for a dry run
 * @param known the parsed object, if the caller has it
 */
export function entryFromStorage(
  key: string,
  revision: number,
  value: Uint8Array,
  encoding: StorageEncoding,
  known?: KubeObject,
): Entry {
  let bytes = Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  let object = known;
  let own = encoding;
  if (encoding.renew && (object === undefined || !startsWith(bytes, encoding.head))) {
    ({ bytes, encoding: own } = encoding.renew(bytes));
    object = undefined;
  }
  const wire = splice(own.head, revision, bytes.subarray(own.head.length));
  // Only this entry uses the object, because each encoded value is written only once.
  if (object !== undefined && revision !== 0) object.metadata.resourceVersion = String(revision);
  return new Entry(key, revision, wire, own, object);
}

function startsWith(bytes: Buffer, head: Buffer): boolean {
  return bytes.length >= head.length && bytes.compare(head, 0, head.length, 0, head.length) === 0;
}

/** Returns the JSON of the resourceVersion. Dry runs have the revision 0 and no resourceVersion. */
function versionField(revision: number): string {
  return revision === 0 ? '' : `"resourceVersion":"${revision}",`;
}

function splice(head: Buffer, revision: number, rest: Buffer): Buffer {
  const field = versionField(revision);
  const wire = Buffer.allocUnsafe(head.length + field.length + rest.length);
  head.copy(wire, 0);
  wire.write(field, head.length, 'latin1');
  rest.copy(wire, head.length + field.length);
  return wire;
}

const quote = 0x22;
const backslash = 0x5c;
const open = 0x7b;
const close = 0x7d;

/**
 * Returns the index after the JSON object that starts at `from`.
 * @param json valid JSON, as text or with one character for each byte
 */
function endOfObject(json: string, from: number): number {
  let depth = 0;
  for (let at = from; at < json.length; at++) {
    const char = json.charCodeAt(at);
    if (char === quote) at = endOfString(json, at);
    else if (char === open) depth++;
    else if (char === close && --depth === 0) return at + 1;
  }
  return json.length;
}

/** Returns the index of the closing quote of the string that starts at `start`. */
function endOfString(json: string, start: number): number {
  let end = json.indexOf('"', start + 1);
  while (isEscaped(json, end)) end = json.indexOf('"', end + 1);
  return end;
}

function isEscaped(json: string, at: number): boolean {
  let backslashes = 0;
  while (json.charCodeAt(at - 1 - backslashes) === backslash) backslashes++;
  return backslashes % 2 === 1;
}
