import type { JSONSchemaProps } from '@wherry/api';
import { getOwn, isMap, setOwn, type JsonMap } from '@wherry/apimachinery';
import { itemSchemaOf } from '../structural-schema.ts';
import { listMapKeyOf } from '../validator.ts';
import { identityText, markUnordered } from './language/values.ts';
import { parseDuration } from './libraries/conversions.ts';
import { celIdentifiersOf, withObjectProperties } from './schema-type.ts';

/**
 * Converts a JSON value to the value that CEL expressions use: integers become bigints, and times become Dates. Fields
 * that are not in the schema are kept, because they count when objects are compared.
 */
export function toCelValue(json: unknown, props: JSONSchemaProps, isRoot: boolean): unknown {
  if (Array.isArray(json)) return convertList(json, props);
  if (isMap(json)) return convertMap(json, props, isRoot);
  if (typeof json === 'bigint' && props.type === 'number') return Number(json);
  if (typeof json === 'number') {
    const isWhole = props.type === 'integer' || props['x-kubernetes-int-or-string'] || props.type === undefined;
    return isWhole && Number.isInteger(json) ? BigInt(json) : json;
  }
  return typeof json === 'string' ? convertText(json, props.format) : json;
}

function convertList(json: readonly unknown[], props: JSONSchemaProps): unknown[] {
  const items = itemSchemaOf(props) ?? {};
  const list = json.map((item) => toCelValue(item, items, items['x-kubernetes-embedded-resource'] === true));
  if (props['x-kubernetes-list-type'] === 'set') markUnordered(list, (item) => identityText(item) ?? '');
  if (props['x-kubernetes-list-type'] === 'map')
    markUnordered(
      list,
      listMapKeyOf((props['x-kubernetes-list-map-keys'] ?? []).map((key) => celIdentifiersOf(key)[0] ?? key)),
    );
  return list;
}

function convertText(text: string, format: string | undefined): unknown {
  if (format === 'byte') return Buffer.from(text, 'base64');
  if (format === 'duration') return parseDuration(text);
  if (format !== 'date-time' && format !== 'date') return text;
  const time = new Date(text);
  return Number.isNaN(time.getTime()) ? text : time;
}

function convertMap(json: JsonMap, props: JSONSchemaProps, isRoot: boolean): JsonMap {
  const result: JsonMap = {};
  const properties = isRoot ? withObjectProperties(props.properties) : props.properties;
  const others = typeof props.additionalProperties === 'object' ? props.additionalProperties : {};
  for (const [key, value] of Object.entries(json)) {
    const known = getOwn(properties, key);
    // A null in a field that the schema declares is the same as no field.
    if (value === undefined || (value === null && known !== undefined)) continue;
    const field = known ?? others;
    const converted = toCelValue(value, field, field['x-kubernetes-embedded-resource'] === true);
    const identifiers = known === undefined ? [] : celIdentifiersOf(key);
    for (const identifier of identifiers.length === 0 ? [key] : identifiers) setOwn(result, identifier, converted);
  }
  return result;
}
