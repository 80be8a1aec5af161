import { ObjectMeta, type Field, type ObjectSchema, type Schema } from '@wherry/apimachinery';
import type { Resource } from '../resource.ts';
import { TokenRequest } from '../types/authentication.ts';
import { Scale } from '../types/autoscaling.ts';
import { Binding } from '../types/core/pod.ts';
import { disabledGateOf } from '../types/disabled-fields.ts';
import { Eviction } from '../types/policy.ts';
import { customResourceSchema } from './custom-resources.ts';
import { requiredFieldsOf } from './required-fields.ts';
import {
  listMetaSchema,
  schemaReference,
  sharedSchemas,
  type JsonObject,
  type OpenApiVersion,
} from './shared-schemas.ts';

interface SubresourceBody {
  group: string;
  version: string;
  kind: string;
  schema: ObjectSchema;
}

/** Subresources whose request body is not the object itself, but an object of another kind, such as Scale. */
export const subresourceBodies: Readonly<Record<string, SubresourceBody>> = {
  scale: { group: 'autoscaling', version: 'v1', kind: 'Scale', schema: Scale },
  binding: { group: '', version: 'v1', kind: 'Binding', schema: Binding },
  eviction: { group: 'policy', version: 'v1', kind: 'Eviction', schema: Eviction },
  token: { group: 'authentication.k8s.io', version: 'v1', kind: 'TokenRequest', schema: TokenRequest },
};

/** The definitions of all given resources and of the types that they use, sorted by name. */
export function componentSchemas(resources: readonly Resource[], version: OpenApiVersion = 'v3'): JsonObject {
  const definitions = new Map<string, JsonObject>(Object.entries(sharedSchemas(version)));
  const kinds = new Map<string, GroupVersionKind[]>();
  const bodies = new Map<string, GroupVersionKind>();
  for (const resource of resources) {
    kinds.set(resource.schema.id, [...(kinds.get(resource.schema.id) ?? []), resource]);
    if (resource.custom) {
      collectDefinitions(ObjectMeta, definitions, version);
      definitions.set(resource.schema.id, customResourceSchema(resource, version));
    } else {
      collectDefinitions(resource.schema, definitions, version);
    }
    for (const name of resource.subresources) {
      const body = subresourceBodies[name];
      if (body === undefined) continue;
      collectDefinitions(body.schema, definitions, version);
      bodies.set(body.schema.id, body);
    }
    if (isListable(resource)) definitions.set(`${resource.schema.id}List`, listDefinition(resource, version));
  }
  for (const [id, body] of bodies) if (!kinds.has(id)) kinds.set(id, [body]);
  for (const [id, served] of kinds) {
    const definition = definitions.get(id);
    if (definition !== undefined) definition['x-kubernetes-group-version-kind'] = served.map(groupVersionKind);
  }
  return Object.fromEntries([...definitions].toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function isListable(resource: Resource): boolean {
  return resource.verbs === undefined || resource.verbs.includes('list');
}

type GroupVersionKind = Pick<Resource, 'group' | 'version' | 'kind'>;

export function groupVersionKind({ group, version, kind }: GroupVersionKind): JsonObject {
  return { group, kind, version };
}

function collectDefinitions(schema: Schema, definitions: Map<string, JsonObject>, version: OpenApiVersion): void {
  if (schema.type === 'list') return collectDefinitions(schema.items, definitions, version);
  if (schema.type === 'map') return collectDefinitions(schema.values, definitions, version);
  if (schema.type === 'any' && schema.id !== undefined && !definitions.has(schema.id)) definitions.set(schema.id, {});
  if (schema.type !== 'object' || definitions.has(schema.id)) return;
  definitions.set(schema.id, {});
  definitions.set(schema.id, objectDefinition(schema, version));
  for (const field of Object.values(schema.fields)) collectDefinitions(field.schema, definitions, version);
}

function objectDefinition(schema: ObjectSchema, version: OpenApiVersion): JsonObject {
  const properties: JsonObject = {};
  const required = requiredFieldsOf(schema);
  for (const [name, field] of Object.entries(schema.fields)) {
    const property = propertySchema(field, version);
    const gate = disabledGateOf(schema, name);
    if (gate !== undefined)
      property['description'] = `${field.doc} The field is dropped, because the feature ${gate} is off.`;
    properties[name] = property;
  }
  return {
    ...(schema.doc === undefined ? {} : { description: schema.doc }),
    type: 'object',
    ...(required.length === 0 ? {} : { required }),
    ...(Object.keys(properties).length === 0 ? {} : { properties }),
    ...(schema.mapType === undefined ? {} : { 'x-kubernetes-map-type': schema.mapType }),
    ...unionExtension(schema),
  };
}

function unionExtension({ union }: ObjectSchema): JsonObject {
  if (union === undefined) return {};
  const { discriminator, fields } = union;
  const names = fields.map((field) => [field, field.charAt(0).toUpperCase() + field.slice(1)]);
  const discriminated = { 'fields-to-discriminateBy': Object.fromEntries(names) as JsonObject };
  return { 'x-kubernetes-unions': [discriminator === undefined ? discriminated : { discriminator, ...discriminated }] };
}

function propertySchema(field: Field, version: OpenApiVersion): JsonObject {
  const value = valueSchema(field.schema, version);
  const description = field.doc === undefined ? {} : { description: field.doc };
  const zeroValue = version === 'v3' && field.presence === 'required' ? zeroValueDefault(field.schema) : {};
  if (value['$ref'] === undefined) return { ...description, ...value, ...zeroValue };
  const mapType = field.mapType === undefined ? {} : { 'x-kubernetes-map-type': field.mapType };
  const strategy =
    field.schema.type === 'object' && field.schema.patchStrategy !== undefined
      ? { 'x-kubernetes-patch-strategy': field.schema.patchStrategy }
      : {};
  // OpenAPI v3 ignores attributes next to a $ref, so the reference is wrapped in allOf.
  if (version === 'v2') return { ...description, ...value, ...mapType, ...strategy };
  return { ...description, ...mapType, ...strategy, ...zeroValue, allOf: [value] };
}

/** Returns the default value of a required field for OpenAPI. Like upstream, it is the zero value of the Go type. */
function zeroValueDefault(schema: Schema): JsonObject {
  switch (schema.type) {
    case 'string':
      return schema.format === undefined ? { default: '' } : {};
    case 'integer':
    case 'number':
      return { default: 0 };
    case 'boolean':
      return { default: false };
    case 'object':
      return { default: {} };
    default:
      return {};
  }
}

function valueSchema(schema: Schema, version: OpenApiVersion): JsonObject {
  switch (schema.type) {
    case 'object':
      return schemaReference(schema.id, version);
    case 'list':
      return listSchema(schema, version);
    case 'map':
      return {
        type: 'object',
        additionalProperties: itemSchema(schema.values, version),
        ...(schema.mapType === undefined ? {} : { 'x-kubernetes-map-type': schema.mapType }),
      };
    case 'quantity':
      return schemaReference('io.k8s.apimachinery.pkg.api.resource.Quantity', version);
    case 'int-or-string':
      return schemaReference('io.k8s.apimachinery.pkg.util.intstr.IntOrString', version);
    case 'string':
      return {
        ...stringSchema(schema.format, version),
        ...(schema.enum === undefined ? {} : { enum: schema.enum }),
        ...listTypeExtension(schema),
      };
    case 'integer':
      return { type: 'integer', format: schema.format };
    case 'number':
      return schema.format === undefined ? { type: 'number' } : { type: 'number', format: schema.format };
    case 'any':
      return schema.id === undefined ? { type: 'object' } : schemaReference(schema.id, version);
    default:
      return { type: schema.type };
  }
}

function listTypeExtension({ listType }: { listType?: string }): JsonObject {
  return listType === undefined ? {} : { 'x-kubernetes-list-type': listType };
}

function stringSchema(format: 'byte' | 'date-time' | 'micro-time' | undefined, version: OpenApiVersion): JsonObject {
  switch (format) {
    case undefined:
      return { type: 'string' };
    case 'byte':
      return { type: 'string', format: 'byte' };
    case 'date-time':
      return schemaReference('io.k8s.apimachinery.pkg.apis.meta.v1.Time', version);
    case 'micro-time':
      return schemaReference('io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime', version);
  }
}

function listSchema(schema: Extract<Schema, { type: 'list' }>, version: OpenApiVersion): JsonObject {
  return {
    type: 'array',
    items: itemSchema(schema.items, version),
    ...(schema.mapKeys === undefined ? {} : { 'x-kubernetes-list-map-keys': schema.mapKeys }),
    ...(schema.listType === undefined ? {} : { 'x-kubernetes-list-type': schema.listType }),
    ...(schema.patchMergeKey === undefined ? {} : { 'x-kubernetes-patch-merge-key': schema.patchMergeKey }),
    ...(schema.patchStrategy === undefined ? {} : { 'x-kubernetes-patch-strategy': schema.patchStrategy }),
  };
}

function itemSchema(schema: Schema, version: OpenApiVersion): JsonObject {
  const value = valueSchema(schema, version);
  if (version === 'v2') return value;
  return { ...(value['$ref'] === undefined ? value : { allOf: [value] }), ...zeroValueDefault(schema) };
}

function listDefinition(resource: Resource, version: OpenApiVersion): JsonObject {
  return {
    description: `${resource.kind}List is a list of ${resource.kind} objects.`,
    type: 'object',
    required: ['items'],
    properties: {
      apiVersion: { type: 'string', description: 'API group and version of this object.' },
      items: { type: 'array', description: 'List of objects.', items: itemSchema(resource.schema, version) },
      kind: { type: 'string', description: 'Kind of this object.' },
      metadata: listMetaSchema(version),
    },
    'x-kubernetes-group-version-kind': [
      { group: resource.group, kind: resource.listKind ?? `${resource.kind}List`, version: resource.version },
    ],
  };
}
