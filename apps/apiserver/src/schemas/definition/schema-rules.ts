import type { JSONSchemaProps } from '@wherry/api';
import {
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  firstFieldErrors,
  maxFieldErrors,
  runAtOnce,
  type FieldError,
} from '@wherry/apimachinery';
import { runWithPauses } from '../../event-loop/time-slices.ts';
import { validationRuleErrors } from './cel-rules.ts';
import { defaultErrors } from './default-rules.ts';
import { extensionErrors } from './extension-rules.ts';
import { structuralErrors } from './structural-rules.ts';

/**
 * The keywords that the root of a schema may have if the status subresource is enabled. The names are those in
 * upstream's error message.
 */
const allowedAtRoot = [
  'Description',
  'Type',
  'Format',
  'Title',
  'Maximum',
  'ExclusiveMaximum',
  'Minimum',
  'ExclusiveMinimum',
  'MaxLength',
  'MinLength',
  'Pattern',
  'MaxItems',
  'MinItems',
  'UniqueItems',
  'MultipleOf',
  'Required',
  'Items',
  'Properties',
  'ExternalDocs',
  'Example',
  'XPreserveUnknownFields',
  'XValidations',
];

/** A schema of a definition, with its field path for errors. */
export interface SchemaWithPath {
  readonly props: JSONSchemaProps;
  readonly path: string;
  readonly hasStatus: boolean;
  /**
   * Whether the schema is already stored. Errors of its CEL rules are then ignored, because an earlier release may have
   * accepted them.
   */
  readonly isStored: boolean;
}

interface Result {
  readonly path: string;
  readonly errors: readonly FieldError[];
  /** Errors of the x-kubernetes-validations. */
  readonly ruleErrors: readonly FieldError[];
}

const known = new WeakMap<JSONSchemaProps, Result>();

/** Validates the schema of one version. Returns errors with upstream's messages. */
export function schemaErrors(schema: SchemaWithPath): readonly FieldError[] {
  const found = known.get(schema.props);
  const { errors, ruleErrors: ofRules } = found?.path === schema.path ? found : runAtOnce(checkInSteps(schema));
  return schema.isStored ? errors : [...errors, ...ofRules];
}

/** Checks a schema in slices that yield to the event loop, and stores the result for `schemaErrors`. */
export async function precheckSchema(schema: SchemaWithPath): Promise<void> {
  known.set(schema.props, await runWithPauses(checkInSteps(schema)));
}

function* checkInSteps(schema: SchemaWithPath): Generator<undefined, Result> {
  const { props, path } = schema;
  const errors = yield* checkKeywords(schema);
  return { path, errors, ruleErrors: errors.length > 0 ? [] : yield* validationRuleErrors(props, path) };
}

function* checkKeywords({ props, path, hasStatus }: SchemaWithPath): Generator<undefined, FieldError[]> {
  const errors: FieldError[] = [];
  if (hasStatus && Object.keys(props).some((key) => !allowedAtRoot.includes(goName(key)))) {
    const detail = `only [${allowedAtRoot.join(' ')}] fields are allowed at the root of the schema if the status subresource is enabled`;
    errors.push(fieldInvalid(path, '', detail));
  }
  if (props.nullable === true) errors.push(fieldForbidden(`${path}.nullable`, 'nullable cannot be true at the root'));
  walk(props, path, true, errors);
  yield;
  errors.push(...(yield* structuralErrors(props, path)));
  if (errors.length > 0) return errors;
  return yield* defaultErrors(props, path);
}

/** Converts `x-kubernetes-map-type` to XMapType, the name in upstream's struct. */
function goName(key: string): string {
  const plain = key.replace(/^x-kubernetes-/, 'x-');
  return plain
    .split('-')
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('');
}

function walk(props: JSONSchemaProps, path: string, structural: boolean, errors: FieldError[]): void {
  if (errors.length > maxFieldErrors) return;
  errors.push(...firstFieldErrors(unsupported(props, path), structural ? extensionErrors(props, path) : []));
  const { additionalProperties: additional, properties, items } = props;
  if (typeof additional === 'object') walk(additional, `${path}.additionalProperties`, structural, errors);
  for (const [name, inner] of Object.entries(properties ?? {}))
    walk(inner, `${path}.properties[${name}]`, structural, errors);
  if (items !== undefined && !Array.isArray(items)) walk(items, `${path}.items`, structural, errors);
  if (props.not) walk(props.not, `${path}.not`, false, errors);
  for (const junctor of ['allOf', 'oneOf', 'anyOf'] as const) {
    for (const [i, inner] of (props[junctor] ?? []).entries()) walk(inner, `${path}.${junctor}[${i}]`, false, errors);
  }
}

const types = ['array', 'boolean', 'integer', 'number', 'object', 'string'];
const keywords = ['id', 'additionalItems', 'patternProperties', 'definitions', 'dependencies', '$ref'] as const;

function unsupported(props: JSONSchemaProps, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const keyword of keywords)
    if (props[keyword] !== undefined) errors.push(fieldForbidden(`${path}.${keyword}`, `${keyword} is not supported`));
  if (props.type === 'null')
    errors.push(fieldForbidden(`${path}.type`, 'type cannot be set to null, use nullable as an alternative'));
  else if (props.type !== undefined && !types.includes(props.type))
    errors.push(fieldNotSupported(`${path}.type`, props.type, types));
  if (Array.isArray(props.items))
    errors.push(fieldForbidden(`${path}.items`, 'items must be a schema object and not an array'));
  if (props.uniqueItems === true)
    errors.push(
      fieldForbidden(
        `${path}.uniqueItems`,
        'uniqueItems cannot be set to true since the runtime complexity becomes quadratic',
      ),
    );
  if (props.additionalProperties !== undefined && props.additionalProperties !== true && props.properties) {
    const detail = 'additionalProperties and properties are mutual exclusive';
    errors.push(fieldForbidden(`${path}.additionalProperties`, detail));
  }
  return errors;
}
