import type { JSONSchemaProps } from '@wherry/api';
import {
  decode,
  deepEqual,
  fieldForbidden,
  fieldInvalid,
  maxFieldErrors,
  type FieldError,
  type Steps,
} from '@wherry/apimachinery';
import { itemSchemaOf, toFieldSchema } from '../structural-schema.ts';
import { absent, compileValidator } from '../validator.ts';

/** Validates the defaults in a schema. They must match their part of the schema and have no unknown fields. */
export function* defaultErrors(props: JSONSchemaProps, path: string): Steps<FieldError[]> {
  const errors: FieldError[] = [];
  for (const name of ['apiVersion', 'kind', 'metadata']) {
    const inner = props.properties?.[name];
    if (inner && hasDefault(inner))
      errors.push(fieldForbidden(`${path}.properties[${name}].default`, `must not be set in top-level ${name}`));
  }
  for (const [part, at] of partsWithDefault(props, path, [])) {
    yield;
    if (errors.push(...oneDefault(part, at)) > maxFieldErrors) break;
  }
  return errors;
}

function hasDefault(props: JSONSchemaProps): boolean {
  return props.default !== undefined || Object.values(props.properties ?? {}).some(hasDefault);
}

type Part = readonly [props: JSONSchemaProps, path: string];

function partsWithDefault(props: JSONSchemaProps, path: string, found: Part[]): Part[] {
  if (props.default !== undefined) found.push([props, `${path}.default`]);
  const items = itemSchemaOf(props);
  if (items) partsWithDefault(items, `${path}.items`, found);
  for (const [name, inner] of Object.entries(props.properties ?? {}))
    partsWithDefault(inner, `${path}.properties[${name}]`, found);
  return found;
}

function oneDefault(props: JSONSchemaProps, path: string): FieldError[] {
  const pruned = decode(
    { type: 'object', id: '', unknown: 'keep', fields: { value: toFieldSchema(props) } },
    {
      value: props.default,
    },
  ).object as { value: unknown };
  if (!deepEqual(pruned.value, props.default))
    return [fieldInvalid(path, props.default, 'must not have unknown fields')];
  const found: FieldError[] = [];
  compileValidator(props)(props.default, absent, '', found);
  return found.map((error) => ({ ...error, field: error.field === '<nil>' ? path : `${path}.${error.field}` }));
}
