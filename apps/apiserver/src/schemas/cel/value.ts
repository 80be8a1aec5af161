import type { JSONSchemaProps } from '@wherry/api';
import { getOwn, isMap, setOwn, type JsonMap } from '@wherry/apimachinery';
import { identityText, markUnordered, parseDuration, Timestamp } from '@wherry/cel';
import { itemSchemaOf } from '../structural-schema.ts';
import { listMapKeyOf } from '../validator.ts';
import { celIdentifiersOf, withObjectProperties } from './schema-type.ts';

/** The converted lists and maps of an object that have rules of their own, and are therefore needed again. */
export type ConvertedParts = Map<object, { readonly isRoot: boolean; readonly value: unknown }>;

/**
 * Converts a JSON value to the value that CEL expressions use: integers become bigints, and times become timestamps. Fields
 * that are not in the schema are kept, because they count when objects are compared.
 */
export function toCelValue(json: unknown, props: JSONSchemaProps, isRoot: boolean, known?: ConvertedParts): unknown {
  if (typeof json === 'object' && json !== null) {
    const before = known?.get(json);
    if (before !== undefined && before.isRoot === isRoot) return before.value;
    const value = isMap(json) ? convertMap(json, props, isRoot, known) : convertList(json as unknown[], props, known);
    if (props['x-kubernetes-validations'] !== undefined) known?.set(json, { isRoot, value });
    return value;
  }
  if (typeof json === 'bigint' && props.type === 'number') return Number(json);
  if (typeof json === 'number') {
    const isWhole = props.type === 'integer' || props['x-kubernetes-int-or-string'] || props.type === undefined;
    return isWhole && Number.isInteger(json) ? BigInt(json) : json;
  }
  return typeof json === 'string' ? convertText(json, props.format) : json;
}

function convertList(json: readonly unknown[], props: JSONSchemaProps, known: ConvertedParts | undefined): unknown[] {
  const items = itemSchemaOf(props) ?? {};
  const list = json.map((item) => toCelValue(item, items, items['x-kubernetes-embedded-resource'] === true, known));
  if (props['x-kubernetes-list-type'] === 'set') markUnordered(list, (item) => identityText(item) ?? '');
  if (props['x-kubernetes-list-type'] === 'map') {
    const keys = () => (props['x-kubernetes-list-map-keys'] ?? []).map((key) => celIdentifiersOf(key)[0] ?? key);
    let identity: ((item: unknown) => string) | undefined;
    markUnordered(list, (item) => (identity ??= listMapKeyOf(keys()))(item));
  }
  return list;
}

function convertText(text: string, format: string | undefined): unknown {
  if (format === 'byte') return Buffer.from(text, 'base64');
  if (format === 'duration') return parseDuration(text);
  return format === 'date-time' || format === 'date' ? (Timestamp.parse(text) ?? text) : text;
}

function convertMap(
  json: JsonMap,
  props: JSONSchemaProps,
  isRoot: boolean,
  parts: ConvertedParts | undefined,
): JsonMap {
  const result: JsonMap = {};
  const common = isRoot ? withObjectProperties(undefined) : undefined;
  const others = typeof props.additionalProperties === 'object' ? props.additionalProperties : {};
  for (const [key, value] of Object.entries(json)) {
    const known = getOwn(common, key) ?? getOwn(props.properties, key);
    // A null in a field that the schema declares is the same as no field.
    if (value === undefined || (value === null && known !== undefined)) continue;
    const field = known ?? others;
    const converted = toCelValue(value, field, field['x-kubernetes-embedded-resource'] === true, parts);
    const identifiers = known === undefined ? [] : celIdentifiersOf(key);
    for (const identifier of identifiers.length === 0 ? [key] : identifiers) setOwn(result, identifier, converted);
  }
  return result;
}
