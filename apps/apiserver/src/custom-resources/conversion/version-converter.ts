import { apiVersionOf, type Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { encodeForStorage, entryFromStorage, type StorageEncoding, type Entry } from '../../cache/entry.ts';
import type { WebhookConverter } from '../../registry/served.ts';
import type { ConvertObjects } from './webhook-conversion.ts';

/**
 * Maximum number of objects in one ConversionReview. A larger one would block the event loop while it is encoded and
 * parsed.
 */
const reviewObjects = 100;
const reviewBytes = 256 * 1024;

/** Converts the objects of a definition to one served version, with the conversion webhook. */
export class VersionConverter implements WebhookConverter {
  readonly #convert: ConvertObjects;
  readonly #resource: Resource;
  readonly #storage: Resource;
  readonly #encoding: StorageEncoding;
  /**
   * The converted entry for each cache entry. It is kept as long as the cache entry exists, so that each entry is
   * converted only once.
   */
  readonly #converted = new WeakMap<Entry, Entry>();
  readonly #underWay = new Map<Entry, Promise<void>>();

  /** @param encoding the encoding of objects in the served version */
  constructor(convert: ConvertObjects, resource: Resource, storage: Resource, encoding: StorageEncoding) {
    this.#convert = convert;
    this.#resource = resource;
    this.#storage = storage;
    this.#encoding = encoding;
  }

  async convertEntries(entries: readonly Entry[]): Promise<readonly Entry[]> {
    for (const batch of batchesOf(new Set(this.#missing(entries)))) {
      // All watches need the same event at the same time, so wait for conversions that have already started.
      const others = batch.flatMap((entry) => this.#underWay.get(entry) ?? []);
      if (others.length > 0) await Promise.allSettled(others);
      // Another object in the same request may have caused a failure, so convert the rest again.
      const left = this.#missing(batch);
      if (left.length > 0) await this.#convertAll(left);
    }
    return entries.map((entry) => this.#converted.get(entry) ?? entry);
  }

  async convert(object: KubeObject): Promise<KubeObject> {
    return this.#one(object, this.#resource);
  }

  async toStorage(object: KubeObject): Promise<KubeObject> {
    return this.#one(object, this.#storage);
  }

  async #one(object: KubeObject, to: Resource): Promise<KubeObject> {
    return object.apiVersion === apiVersionOf(to) ? object : (await this.#convert([object], to))[0]!;
  }

  #missing(entries: readonly Entry[]): Entry[] {
    const { apiVersion } = this.#encoding;
    return entries.filter((entry) => entry.encoding.apiVersion !== apiVersion && !this.#converted.has(entry));
  }

  async #convertAll(entries: readonly Entry[]): Promise<void> {
    const stored = entries.map(({ object }) => object);
    const work = this.#convert(stored, this.#resource).then((objects) => {
      for (const [i, entry] of entries.entries()) this.#converted.set(entry, this.#entryOf(entry, objects[i]!));
    });
    for (const entry of entries) this.#underWay.set(entry, work);
    try {
      await work;
    } finally {
      for (const entry of entries) this.#underWay.delete(entry);
    }
  }

  #entryOf({ key, revision }: Entry, object: KubeObject): Entry {
    const entry = entryFromStorage(key, revision, encodeForStorage(this.#encoding, object), this.#encoding);
    entry.keep();
    return entry;
  }
}

function* batchesOf(entries: Iterable<Entry>): Iterable<Entry[]> {
  let batch: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    if (batch.length === reviewObjects || (batch.length > 0 && bytes + entry.byteLength > reviewBytes)) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(entry);
    bytes += entry.byteLength;
  }
  if (batch.length > 0) yield batch;
}
