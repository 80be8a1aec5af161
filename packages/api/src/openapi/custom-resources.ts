import type { Resource } from '../resource.ts';
import type { JSONSchemaProps } from '../types/apiextensions.ts';
import { schemaReference, type JsonObject, type OpenApiVersion } from './shared-schemas.ts';

/**
 * The OpenAPI definition of a custom resource: the schema of the CustomResourceDefinition, with apiVersion, kind and
 * metadata.
 */
export function customResourceSchema({ definition }: Resource, version: OpenApiVersion): JsonObject {
  // No properties at all, not even metadata: kubectl rejects fields that are missing in a list of properties.
  if (definition === undefined || (version === 'v2' && preservesUnknownFields(definition))) return { type: 'object' };
  const schema = toOpenApi(definition, version);
  return {
    ...schema,
    properties: { ...(schema['properties'] as JsonObject | undefined), ...objectProperties(version) },
  };
}

/**
 * The properties that every object has: apiVersion, kind and metadata. Upstream's conformance tests look for the first
 * words of these descriptions.
 */
function objectProperties(version: OpenApiVersion): JsonObject {
  const metadata = schemaReference('io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta', version);
  return {
    apiVersion: { type: 'string', description: 'APIVersion defines the API group and version of this object.' },
    kind: { type: 'string', description: 'Kind of this object.' },
    metadata: {
      description: "Standard object's metadata, such as name, labels and annotations.",
      ...(version === 'v2' ? metadata : { allOf: [metadata] }),
    },
  };
}

function preservesUnknownFields(props: JSONSchemaProps): boolean {
  return props['x-kubernetes-preserve-unknown-fields'] === true;
}

/** Keywords that OpenAPI v2 does not have. */
const onlyInV3 = new Set(['allOf', 'anyOf', 'oneOf', 'not', 'nullable']);

/**
 * Converts a schema of a CustomResourceDefinition to OpenAPI, like upstream. The v2 schema is less strict, so that no
 * version of kubectl rejects an object that the server accepts.
 */
function toOpenApi(props: JSONSchemaProps, version: OpenApiVersion): JsonObject {
  const isV2 = version === 'v2';
  const schema: JsonObject = {};
  for (const [key, value] of Object.entries(props)) {
    if (!(isV2 && onlyInV3.has(key)) && !isEmptyKeyword(key, value)) schema[key] = value;
  }
  if (!isV2) {
    for (const key of ['allOf', 'anyOf', 'oneOf'] as const)
      if (key in schema) schema[key] = props[key]?.map((inner) => toOpenApi(inner, version));
    if (props.not !== undefined) schema['not'] = toOpenApi(props.not, version);
  }
  // kubectl validates null and unknown fields against the v2 document, and rejects both if it finds a list of fields.
  const isOpen = isV2 && (props.nullable === true || preservesUnknownFields(props));
  // Old versions of kubectl reject the document if an array has no items. Upstream publishes such arrays.
  if (isV2 && (props.nullable === true || (isOpen && props.type === 'array'))) delete schema['type'];
  if (isOpen) {
    delete schema['items'];
    delete schema['properties'];
  } else {
    if (isSchema(props.items)) schema['items'] = toOpenApi(props.items, version);
    if ('properties' in schema) schema['properties'] = toOpenApiProperties(props.properties ?? {}, version);
  }
  if (isSchema(props.additionalProperties))
    schema['additionalProperties'] = toOpenApi(props.additionalProperties, version);
  if (!isV2 && props['x-kubernetes-int-or-string'] === true) addTypesOfIntOrString(schema);
  const isEmbedded = props['x-kubernetes-embedded-resource'] === true;
  if (isEmbedded && !(isV2 && preservesUnknownFields(props))) addObjectProperties(schema, version);
  return schema;
}

/** Keywords for which an empty value or false differs from no value. */
const keptIfEmpty = new Set(['default', 'example', 'additionalProperties', 'items', 'not']);

/** Whether a keyword has no effect. Go's OpenAPI types drop such a keyword when they write a document again. */
function isEmptyKeyword(key: string, value: unknown): boolean {
  if (keptIfEmpty.has(key)) return value === undefined;
  if (typeof value === 'object') return Object.keys(value ?? {}).length === 0;
  return value === undefined || value === false || value === '';
}

function isSchema(value: JSONSchemaProps['items'] | boolean): value is JSONSchemaProps {
  return typeof value === 'object' && !Array.isArray(value);
}

function toOpenApiProperties(
  properties: Readonly<Record<string, JSONSchemaProps>>,
  version: OpenApiVersion,
): JsonObject {
  return Object.fromEntries(Object.entries(properties).map(([name, inner]) => [name, toOpenApi(inner, version)]));
}

const integerOrString = [{ type: 'integer' }, { type: 'string' }];

/**
 * Adds the types integer and string to a field with x-kubernetes-int-or-string, for clients that do not know this
 * extension. Does nothing if the CustomResourceDefinition already lists both types.
 */
function addTypesOfIntOrString(schema: JsonObject): void {
  const isSpelledOut = (anyOf: unknown): boolean => JSON.stringify(anyOf) === JSON.stringify(integerOrString);
  const allOf = (schema['allOf'] ?? []) as JSONSchemaProps[];
  if (isSpelledOut(schema['anyOf']) || isSpelledOut(allOf[0]?.anyOf)) return;
  if (schema['anyOf'] === undefined) schema['anyOf'] = integerOrString;
  else schema['allOf'] = [{ anyOf: integerOrString }, ...allOf];
}

function addObjectProperties(schema: JsonObject, version: OpenApiVersion): void {
  schema['properties'] = { ...(schema['properties'] as JsonObject | undefined), ...objectProperties(version) };
  schema['required'] = [...new Set([...((schema['required'] ?? []) as string[]), 'kind', 'apiVersion'])];
}
