import { apiVersionOf } from '@wherry/api';
import {
  encodeProtobufEnvelope,
  encodeProtobufMessage,
  encodeEnvelopeHeader,
  envelopeTrailer,
  encodeFieldHeader,
} from '@wherry/api/protobuf';
import type { ListMeta, ObjectSchema, Status } from '@wherry/apimachinery';
import type { Entry } from '../../cache/entry.ts';
import { MemoryLimit, type ReleasableObject } from '../../cache/memory-limit.ts';
import { isTimeSliceOver, nextTimeSlice } from '../../event-loop/time-slices.ts';
import type { WatchEventType } from '../../cache/watcher.ts';
import { servedObject, type Served } from '../../registry/served.ts';
import { findProtobufSchema } from '../protobuf/find-schema.ts';
import { ListMeta as ListMetaSchema, PartialObjectMetadata } from '../protobuf/meta-schemas.ts';
import { bookmarkObject } from './json-form.ts';
import type { ListBody, ObjectView } from './json-view.ts';

/** Limits the memory of encoded objects, for all kinds together. */
export const encodedObjects: MemoryLimit = new MemoryLimit(32 * 1024 * 1024);
const stepEntries = 16;

/** Creates the view for complete objects in protobuf. Encoded objects are cached while they are in use. */
export function createProtobufView(served: Served): ObjectView {
  const { kind, schema } = served.resource;
  return createView(kind, `${kind}List`, apiVersionOf(served.resource), schema, (entry) => servedObject(served, entry));
}

/** Creates the view for PartialObjectMetadata in protobuf. */
export function createPartialMetadataProtobufView(version: string): ObjectView {
  const apiVersion = `meta.k8s.io/${version}`;
  return createView(
    'PartialObjectMetadata',
    'PartialObjectMetadataList',
    apiVersion,
    PartialObjectMetadata,
    (entry) => ({
      metadata: JSON.parse(entry.metadata.toString()) as unknown,
    }),
  );
}

function createView(
  kind: string,
  listKind: string,
  apiVersion: string,
  schema: ObjectSchema,
  objectOf: (entry: Entry) => object,
): ObjectView {
  const known = new WeakMap<Entry, Message>();
  const messageOf = (entry: Entry): Buffer => {
    let message = known.get(entry);
    if (message === undefined) known.set(entry, (message = new Message()));
    return message.bytesOr(() => encodeProtobufMessage(schema, objectOf(entry)));
  };
  const envelope = (entry: Entry): Buffer => encodeProtobufEnvelope(apiVersion, kind, messageOf(entry));
  return {
    name: `protobuf ${apiVersion} ${kind}`,
    contentType: 'application/vnd.kubernetes.protobuf',
    watchContentType: 'application/vnd.kubernetes.protobuf;stream=watch',
    one: envelope,
    async list(entries, meta) {
      const messages: Buffer[] = [];
      for (const entry of entries) {
        messages.push(messageOf(entry));
        if (messages.length % stepEntries === 0 && isTimeSliceOver()) await nextTimeSlice();
      }
      return listOf(listKind, apiVersion, messages, meta);
    },
    frame: (type: WatchEventType, entry: Entry) => frameOf(type, envelope(entry)),
    bookmark: (revision, annotations) => {
      const object = bookmarkObject(kind, apiVersion, revision, annotations);
      return frameOf('BOOKMARK', encodeProtobufEnvelope(apiVersion, kind, encodeProtobufMessage(schema, object)));
    },
    failure: (status) => frameOf('ERROR', encodeStatus(status)),
  };
}

/** An encoded object. Its bytes can be released and created again. */
class Message implements ReleasableObject {
  used = false;
  #bytes: Buffer | undefined;

  get size(): number {
    return this.#bytes?.length ?? 0;
  }

  bytesOr(make: () => Buffer): Buffer {
    this.used = true;
    if (this.#bytes === undefined) {
      this.#bytes = make();
      encodedObjects.add(this);
    }
    return this.#bytes;
  }

  release(): void {
    this.#bytes = undefined;
  }
}

function listOf(kind: string, apiVersion: string, messages: readonly Buffer[], meta: ListMeta): ListBody {
  const metadata = encodeProtobufMessage(ListMetaSchema, meta);
  const metadataHead = encodeFieldHeader(1, metadata.length);
  let length = metadataHead.length + metadata.length;
  for (const message of messages) length += encodeFieldHeader(2, message.length).length + message.length;
  const head = encodeEnvelopeHeader(apiVersion, kind, length);
  const body = (function* () {
    yield head;
    yield metadataHead;
    yield metadata;
    for (const message of messages) {
      yield encodeFieldHeader(2, message.length);
      yield message;
    }
    yield envelopeTrailer;
  })();
  return { body, length: head.length + length + envelopeTrailer.length };
}

/** Encodes a watch event: four bytes with the length, and then a metav1.WatchEvent with the encoded object. */
function frameOf(type: string, object: Buffer): Buffer {
  const name = Buffer.from(type);
  // The object is wrapped in a RawExtension.
  const raw = Buffer.concat([encodeFieldHeader(1, object.length), object]);
  const event = Buffer.concat([encodeFieldHeader(1, name.length), name, encodeFieldHeader(2, raw.length), raw]);
  const frame = Buffer.allocUnsafeSlow(4 + event.length);
  frame.writeUInt32BE(event.length);
  event.copy(frame, 4);
  return frame;
}

export function encodeStatus(status: Status): Buffer {
  return encodeProtobufEnvelope('v1', 'Status', encodeProtobufMessage(findProtobufSchema('v1', 'Status')!, status));
}
