import { decodeProtobufMessage, decodeProtobufEnvelope, ProtobufReader } from '@wherry/api/protobuf';
import type { JsonMap } from '@wherry/apimachinery';
import { findProtobufSchema } from './find-schema.ts';
import { ListMeta } from './meta-schemas.ts';

/**
 * Decodes a protobuf response that contains an object or a list. Returns undefined for kinds without a protobuf
 * encoding.
 */
export function decodeProtobufBody(body: Buffer): JsonMap | undefined {
  const { apiVersion, kind, raw } = decodeProtobufEnvelope(body);
  const schema = findProtobufSchema(apiVersion, kind);
  if (schema !== undefined) return { kind, apiVersion, ...decodeProtobufMessage(schema, raw) };
  const itemSchema = kind.endsWith('List') ? findProtobufSchema(apiVersion, kind.slice(0, -'List'.length)) : undefined;
  if (itemSchema === undefined) return undefined;
  const items: JsonMap[] = [];
  let metadata: JsonMap = {};
  const reader = new ProtobufReader(raw);
  while (reader.next()) {
    if (reader.number === 1) metadata = decodeProtobufMessage(ListMeta, reader.bytes);
    else if (reader.number === 2) items.push(decodeProtobufMessage(itemSchema, reader.bytes));
  }
  return { kind, apiVersion, metadata, items };
}
