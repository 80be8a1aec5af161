import { apiVersionOf } from '@wherry/api';
import type { KubeObject, ListMeta } from '@wherry/apimachinery';
import { unpooled } from '@wherry/basics';
import type { Entry } from '../../cache/entry.ts';
import type { BodyPiece } from '../../cache/body-piece.ts';
import type { Served } from '../../registry/served.ts';

/**
 * Converts cached objects to JSON in one of these forms: complete objects, only metadata, or table rows. The result is
 * a list of pieces to concatenate.
 */
export interface JsonForm {
  /** The name of the form. Watches whose forms have the same name can share encoded events. */
  readonly name: string;
  /** Returns the beginning of a list, up to its first item. The caller adds `]}` after the last item. */
  head(meta: ListMeta): string;
  item(entry: Entry): readonly BodyPiece[];
  /** Returns the response for a single object. */
  one(entry: Entry): readonly BodyPiece[];
  /** Returns the object of a watch event. */
  event(entry: Entry): readonly BodyPiece[];
  bookmark(revision: number, annotations: Record<string, string> | undefined): object;
  /** Returns the size of an item in bytes. Absent if the size is only known after encoding. */
  size?(entry: Entry): number;
}

/** Returns the object of a bookmark event, which only contains a resourceVersion and annotations. */
export function bookmarkObject(
  kind: string,
  apiVersion: string,
  revision: number,
  annotations?: Record<string, string>,
): KubeObject {
  const metadata = {
    resourceVersion: String(revision),
    creationTimestamp: null,
    ...(annotations ? { annotations } : {}),
  };
  return { kind, apiVersion, metadata } as unknown as KubeObject;
}

const open = Buffer.from('{');

/**
 * Creates the form for complete objects. It uses the cached JSON unless the API version differs from the stored one. As
 * in upstream, the items of a list have kind and apiVersion only if they are custom resources.
 */
export function createObjectForm(served: Served): JsonForm {
  const { resource, conversion } = served;
  const apiVersion = apiVersionOf(resource);
  const converted = new WeakMap<Entry, Buffer>();
  const bytesOf = (entry: Entry): Entry | Buffer => {
    if (!conversion) return entry;
    let bytes = converted.get(entry);
    if (!bytes) {
      bytes = unpooled(JSON.stringify({ kind: resource.kind, apiVersion, ...conversion.fromStorage(entry.object) }));
      converted.set(entry, bytes);
    }
    return bytes;
  };
  const one = (entry: Entry) => [bytesOf(entry)];
  // The JSON of every object begins with these two fields.
  const typeBytes = `{"kind":"${resource.kind}","apiVersion":"${apiVersion}",`.length;
  const withoutType = (entry: Entry) => {
    const bytes = bytesOf(entry);
    return [open, Buffer.isBuffer(bytes) ? bytes.subarray(typeBytes) : bytes.skip(typeBytes)];
  };
  const omittedBytes = resource.custom ? 0 : typeBytes - open.length;
  return {
    name: `object ${apiVersion}`,
    head: (meta) =>
      `{"kind":"${resource.listKind ?? `${resource.kind}List`}","apiVersion":"${apiVersion}","metadata":${JSON.stringify(meta)},"items":[`,
    item: resource.custom ? one : withoutType,
    one,
    event: one,
    bookmark: (revision, annotations) => bookmarkObject(resource.kind, apiVersion, revision, annotations),
    ...(conversion ? {} : { size: (entry: Entry) => entry.byteLength - omittedBytes }),
  };
}

const tail = Buffer.from('}');

/**
 * Creates the form for PartialObjectMetadata, which the garbage collector and others request. The metadata is copied
 * from the cached JSON without parsing it.
 */
export function createPartialMetadataForm(version: string): JsonForm {
  const apiVersion = `meta.k8s.io/${version}`;
  const head = unpooled(`{"kind":"PartialObjectMetadata","apiVersion":"${apiVersion}","metadata":`);
  const item = (entry: Entry) => [head, entry.metadata, tail];
  return {
    name: `partial ${version}`,
    head: (meta) =>
      `{"kind":"PartialObjectMetadataList","apiVersion":"${apiVersion}","metadata":${JSON.stringify(meta)},"items":[`,
    item,
    one: item,
    event: item,
    bookmark: (revision, annotations) => bookmarkObject('PartialObjectMetadata', apiVersion, revision, annotations),
  };
}
