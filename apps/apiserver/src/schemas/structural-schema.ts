import type { JSONSchemaProps } from '@wherry/api';
import {
  any,
  boolean,
  getOwn,
  int64,
  intOrString,
  list,
  map,
  number,
  ObjectMeta,
  optional,
  setOwn,
  stored,
  string,
  time,
  type Field,
  type JsonMap,
  type ListOptions,
  type ObjectSchema,
  type Schema,
} from '@wherry/apimachinery';

/**
 * Converts the schema of a custom resource to the schema language of @wherry/apimachinery. The result determines
 * pruning, and how lists and maps are merged. Its properties are computed at their first use.
 * @param id the name of the schema in OpenAPI
 */
export function toObjectSchema(id: string, load: () => JSONSchemaProps | undefined): ObjectSchema {
  let made: ContentOfKind | undefined;
  const make = () => (made ??= contentOfKind(load()));
  return {
    type: 'object',
    id,
    get fields() {
      return make().fields;
    },
    get unknown() {
      return make().unknown;
    },
  };
}

type ContentOfKind = Required<Pick<ObjectSchema, 'fields' | 'unknown'>>;

function contentOfKind(props: JSONSchemaProps | undefined): ContentOfKind {
  const fields = fieldsOf(props);
  fields['apiVersion'] = optional(string);
  fields['kind'] = optional(string);
  fields['metadata'] = stored(ObjectMeta);
  return { fields, unknown: keepsUnknown(props) ? 'keep' : 'prune' };
}

/** Converts the schema of a part of an object to a field. */
export function toFieldSchema(props: JSONSchemaProps): Field {
  return { schema: schemaOf(props), presence: 'optional' };
}

/** The schema for the metadata of embedded objects, in which the name is optional. */
const embeddedMeta: ObjectSchema = { ...ObjectMeta, fields: { ...ObjectMeta.fields, name: optional(string) } };

/** The schemas of parts with a default. The default of each part is checked, so parts are needed more than once. */
const schemasWithDefault = new WeakMap<JSONSchemaProps, Schema>();

function schemaOf(props: JSONSchemaProps): Schema {
  if (props.default === undefined) return convert(props);
  if (!schemasWithDefault.has(props)) schemasWithDefault.set(props, convert(props));
  return schemasWithDefault.get(props)!;
}

function convert(props: JSONSchemaProps): Schema {
  if (props['x-kubernetes-int-or-string']) return intOrString;
  switch (props.type) {
    case 'array':
      return list(schemaOf(itemSchema(props)), listOptions(props));
    case 'string':
      // As in upstream, server-side apply accepts any scalar for text with a format. Validation checks it later.
      return props.format === undefined || props.format === 'byte' ? string : time;
    case 'integer':
      return int64;
    case 'number':
      return number;
    case 'boolean':
      return boolean;
    case 'object':
      return objectSchema(props);
    default:
      return props.properties === undefined ? any : objectSchema(props);
  }
}

/** Returns the schema of the items of a list. If the list preserves unknown fields, its items do so too. */
function itemSchema(props: JSONSchemaProps): JSONSchemaProps {
  const items = itemSchemaOf(props) ?? {};
  return keepsUnknown(props) ? { ...items, 'x-kubernetes-preserve-unknown-fields': true } : items;
}

function objectSchema(props: JSONSchemaProps): Schema {
  const atomic = props['x-kubernetes-map-type'] === 'atomic' ? ({ mapType: 'atomic' } as const) : {};
  const { additionalProperties: additional, properties } = props;
  const mapOf = (values: Schema): Schema => ({ ...map(values, atomic), keepsUnknown: keepsUnknown(props) });
  if (properties === undefined && additional !== undefined)
    return mapOf(typeof additional === 'boolean' ? any : schemaOf(additional));
  const embedded = props['x-kubernetes-embedded-resource'] === true;
  if (properties === undefined && keepsUnknown(props) && !embedded && !('mapType' in atomic)) return mapOf(any);
  const fields = fieldsOf(props);
  if (embedded) {
    fields['apiVersion'] = optional(string);
    fields['kind'] = optional(string);
    fields['metadata'] = optional(embeddedMeta);
  }
  const unknown = keepsUnknown(props) ? 'keep' : 'prune';
  return { type: 'object', id: '', fields, unknown, ...(embedded ? { isEmbeddedResource: true } : {}), ...atomic };
}

function fieldsOf(props: JSONSchemaProps | undefined): Record<string, Field> {
  const fields: Record<string, Field> = {};
  for (const [name, inner] of Object.entries(props?.properties ?? {})) {
    setOwn(fields, name, { schema: schemaOf(inner), doc: inner.description, presence: 'optional' });
  }
  return fields;
}

function keepsUnknown(props: JSONSchemaProps | undefined): boolean {
  return props === undefined || props['x-kubernetes-preserve-unknown-fields'] === true;
}

function listOptions(props: JSONSchemaProps): ListOptions {
  const type = props['x-kubernetes-list-type'];
  const keys = props['x-kubernetes-list-map-keys'];
  const mapKeyDefaults: JsonMap = {};
  for (const key of keys ?? []) {
    const value = getOwn(itemSchemaOf(props)?.properties, key)?.default;
    if (value !== undefined) setOwn(mapKeyDefaults, key, value);
  }
  return {
    ...(Object.keys(mapKeyDefaults).length > 0 ? { mapKeyDefaults } : {}),
    ...(type === 'set' || type === 'map' || type === 'atomic' ? { listType: type } : {}),
    ...(keys === undefined ? {} : { mapKeys: keys }),
  };
}

/** Returns the schema of all items. Definitions with a separate schema for each item are rejected. */
export function itemSchemaOf(props: JSONSchemaProps): JSONSchemaProps | undefined {
  return Array.isArray(props.items) ? undefined : props.items;
}
