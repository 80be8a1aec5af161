import type { JSONSchemaProps } from '@wherry/api';
import {
  boolType,
  bytesType,
  doubleType,
  durationType,
  dynType,
  intType,
  listTypeOf,
  mapTypeOf,
  stringType,
  structType,
  timestampType,
  type CelType,
} from '@wherry/cel';

/**
 * The type of the values of a schema, with limits for cost estimates. As in upstream, the limits follow from maxLength,
 * maxItems and maxProperties, or from the largest request if they are not set.
 */
export interface SchemaType {
  readonly type: CelType;
  /** The size of the smallest value in JSON, in bytes. It limits how many values fit into a request. */
  readonly minBytes: number;
}

const maxRequestBytes = 3 * 1024 * 1024;

/** Returns how many values of a type fit into one request if each has the minimum size. */
export function maxCardinality({ minBytes }: SchemaType): number {
  return Math.floor(maxRequestBytes / (minBytes + 1));
}

const known = { plain: new WeakMap<JSONSchemaProps, Result>(), root: new WeakMap<JSONSchemaProps, Result>() };
type Result = { readonly found: SchemaType | undefined };

/**
 * Returns the type of the values of a schema, or undefined if expressions cannot use them, such as fields that preserve
 * unknown fields.
 * @param isRoot whether the schema is that of a whole object, which always has a name
 */
export function schemaType(props: JSONSchemaProps, isRoot = false): SchemaType | undefined {
  const results = isRoot ? known.root : known.plain;
  let result = results.get(props);
  if (result === undefined) {
    result = { found: createType(props, isRoot) };
    results.set(props, result);
  }
  return result.found;
}

function createType(props: JSONSchemaProps, isRoot: boolean): SchemaType | undefined {
  if (props['x-kubernetes-int-or-string'])
    return { type: { ...dynType, maxElements: stringLimit(props) }, minBytes: 1 };
  switch (props.type) {
    case 'array':
      return arrayType(props);
    case 'object':
      return typeof props.additionalProperties === 'object' && !isRoot ? mapType(props) : objectType(props, isRoot);
    case 'string':
      return textType(props);
    case 'boolean':
      return { type: boolType, minBytes: 4 };
    case 'number':
      return { type: doubleType, minBytes: 1 };
    case 'integer':
      return { type: intType, minBytes: 1 };
    default:
      return undefined;
  }
}

function inner(props: JSONSchemaProps): SchemaType | undefined {
  return schemaType(props, props['x-kubernetes-embedded-resource'] === true);
}

function arrayType({ items, maxItems }: JSONSchemaProps): SchemaType | undefined {
  const item = items === undefined || Array.isArray(items) ? undefined : inner(items);
  if (item === undefined) return undefined;
  const maxElements = limited(maxItems) ?? Math.floor((maxRequestBytes - 2) / (item.minBytes + 1));
  return { type: { ...listTypeOf(item.type), maxElements }, minBytes: 2 };
}

function mapType({ additionalProperties, maxProperties }: JSONSchemaProps): SchemaType | undefined {
  const value = typeof additionalProperties === 'object' ? inner(additionalProperties) : undefined;
  if (value === undefined) return undefined;
  const maxElements = limited(maxProperties) ?? Math.floor((maxRequestBytes - 2) / (value.minBytes + 6));
  return { type: { ...mapTypeOf(stringType, value.type), maxElements }, minBytes: 2 };
}

const maxNameLength = 253;

function nameSchema(declared: JSONSchemaProps | undefined, maxLength: number): JSONSchemaProps {
  return { type: 'string', maxLength: Math.min(limited(declared?.maxLength) ?? maxLength, maxLength) };
}

/**
 * Returns the properties of a whole object. It has apiVersion, kind and metadata even if the schema does not declare
 * them.
 */
export function withObjectProperties(properties: JSONSchemaProps['properties']): Record<string, JSONSchemaProps> {
  const known = properties?.['metadata']?.properties;
  const name = nameSchema(known?.['name'], maxNameLength);
  // A generated name has at least one more character.
  const generateName = nameSchema(known?.['generateName'], maxNameLength - 1);
  return {
    ...properties,
    apiVersion: { type: 'string' },
    kind: { type: 'string' },
    metadata: { type: 'object', properties: { ...known, name, generateName } },
  };
}

function objectType(props: JSONSchemaProps, isRoot: boolean): SchemaType {
  const properties = isRoot ? withObjectProperties(props.properties) : (props.properties ?? {});
  const fields = new Map<string, CelType>();
  const required = new Set(props.required);
  let minBytes = 2;
  for (const [name, field] of Object.entries(properties)) {
    const found = inner(field);
    if (found === undefined) continue;
    for (const identifier of celIdentifiersOf(name)) fields.set(identifier, found.type);
    if (required.has(name) && field.default === undefined) minBytes += name.length + found.minBytes + 4;
  }
  return { type: structType('object', (name) => fields.get(name)), minBytes };
}

/** Formats whose values are not strings in expressions, with their minimum and maximum sizes in JSON. */
const formats: Readonly<Record<string, readonly [type: CelType, minBytes: number, maxBytes: number]>> = {
  duration: [durationType, 3, 32],
  date: [timestampType, 12, 12],
  'date-time': [timestampType, 21, 32],
};

function textType(props: JSONSchemaProps): SchemaType {
  const format = formats[props.format ?? ''];
  if (format !== undefined) return { type: { ...format[0], maxElements: format[2] }, minBytes: format[1] };
  if (props.format === 'byte')
    return { type: { ...bytesType, maxElements: limited(props.maxLength) ?? maxRequestBytes - 2 }, minBytes: 2 };
  return { type: { ...stringType, maxElements: stringLimit(props) }, minBytes: 2 };
}

/** Returns the maximum size of a string in bytes. A character can have four. */
function stringLimit({ maxLength, enum: values }: JSONSchemaProps): number {
  if (maxLength !== undefined) return Math.max(0, Number(maxLength)) * 4;
  if (values === undefined || values.length === 0) return maxRequestBytes - 2;
  return values.reduce<number>(
    (max, value) => Math.max(max, typeof value === 'string' ? Buffer.byteLength(value) : 0),
    0,
  );
}

function limited(limit: number | undefined): number | undefined {
  return limit === undefined ? undefined : Math.max(0, Number(limit));
}

const reserved = new Set(
  'true false null in as break const continue else for function if import let loop package namespace return var void while'.split(
    ' ',
  ),
);
const symbols: Readonly<Record<string, string>> = {
  __: '__underscores__',
  '.': '__dot__',
  '-': '__dash__',
  '/': '__slash__',
};

/**
 * Returns the identifiers that expressions can use for a field. Fields with other characters in their names have none.
 */
export function celIdentifiersOf(name: string): readonly string[] {
  if (!/^[A-Za-z_./-][\w./-]*$/.test(name)) return [];
  if (reserved.has(name)) return [name, `__${name}__`];
  return [/__|[./-]/.test(name) ? name.replaceAll(/__|[./-]/g, (symbol) => symbols[symbol]!) : name];
}
