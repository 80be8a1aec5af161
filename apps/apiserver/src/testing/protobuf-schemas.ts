import { Binding, Eviction, resources, Scale, TokenRequest } from '@wherry/api';
import type { ObjectSchema, Schema } from '@wherry/apimachinery';
import { metaSchemas } from '../encoding/protobuf/meta-schemas.ts';

/** The schemas of all objects with a protobuf encoding and of their parts, by ID. */
export const protobufSchemas = new Map<string, ObjectSchema>();
for (const { schema } of resources) collect(schema);
for (const schema of [...metaSchemas, Binding, Eviction, Scale, TokenRequest]) collect(schema);

function collect(schema: Schema): void {
  if (schema.type === 'list') collect(schema.items);
  else if (schema.type === 'map') collect(schema.values);
  else if (schema.type === 'any') for (const choice of schema.oneOf?.() ?? []) collect(choice);
  else if (schema.type === 'object' && !protobufSchemas.has(schema.id)) {
    protobufSchemas.set(schema.id, schema);
    for (const field of Object.values(schema.fields)) collect(field.schema);
  }
}
