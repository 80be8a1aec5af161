import type { ObjectSchema, Schema } from '../schema.ts';
import { shortenText } from '../shorten.ts';

/** Maximum number of reported errors, and of unknown fields, as in upstream. */
export const maxReportedErrors = 100;

/** Maximum length of the path of a field in a message. */
const maxPathLength = 1024;

/** The errors that were found so far: `errors` for values of the wrong type, `strict` for unknown fields. */
export interface DecodeErrors {
  errors: string[];
  strict: string[];
}

/**
 * The position of a value in the object, as a linked list that leads from the value up to the object. It is converted
 * to text only for error messages.
 */
export interface FieldPath {
  readonly parent: FieldPath | undefined;
  /** The name of the Go struct that has the field. Undefined for keys of maps and indexes of lists. */
  readonly struct: string | undefined;
  readonly step: string | number;
}

/**
 * Returns the message of the 400 response, such as `Pod in version "v1" cannot be handled as a Pod: json: cannot
 * unmarshal ...`
 */
export function decodeFailureMessage(kind: string, version: string, errors: readonly string[]): string {
  return `${kind} in version "${version}" cannot be handled as a ${kind}: ${errors[0] ?? ''}`;
}

/** Returns the message of the 400 response for unknown or duplicate fields with `fieldValidation=Strict`. */
export function strictFailureMessage(kind: string, version: string, strict: readonly string[]): string {
  return `${kind} in version "${version}" cannot be handled as a ${kind}: strict decoding error: ${strict.join(', ')}`;
}

/** Reports a value of the wrong type, with the message of Go's JSON decoder. */
export function reportTypeMismatch(
  schema: Schema,
  value: unknown,
  fieldPath: FieldPath | undefined,
  findings: DecodeErrors,
): undefined {
  if (findings.errors.length >= maxReportedErrors) return undefined;
  const where = formatGoField(fieldPath);
  reportError(
    findings,
    `json: cannot unmarshal ${describeJsonType(schema, value)} into ${where} of type ${goType(schema)}`,
  );
  return undefined;
}

export function reportError(findings: DecodeErrors, message: string): void {
  if (findings.errors.length < maxReportedErrors) findings.errors.push(message);
}

function describeJsonType(schema: Schema, value: unknown): string {
  if (Array.isArray(value)) return 'array';
  switch (typeof value) {
    case 'object':
      return 'object';
    case 'boolean':
      return 'bool';
    case 'number':
    case 'bigint':
      return schema.type === 'integer' || schema.type === 'int-or-string' ? `number ${value}` : 'number';
    default:
      return typeof value;
  }
}

function goType(schema: Schema): string {
  switch (schema.type) {
    case 'object':
      return `v1.${goStructName(schema)}`;
    case 'list':
      return `[]${goType(schema.items)}`;
    case 'map':
      return `map[string]${goType(schema.values)}`;
    case 'integer':
      return schema.format;
    case 'number':
      return 'float64';
    case 'boolean':
      return 'bool';
    case 'int-or-string':
      return 'intstr.IntOrString';
    case 'string':
      return schema.format === 'byte' ? '[]uint8' : 'string';
    default:
      return schema.type;
  }
}

/** Returns the name of the Go struct of a schema, such as `PodSpec`. */
export function goStructName(schema: ObjectSchema): string {
  return schema.id.slice(schema.id.lastIndexOf('.') + 1);
}

/**
 * Formats a path like Go's JSON decoder: with the innermost struct and all field names, but without indexes and map
 * keys.
 */
function formatGoField(fieldPath: FieldPath | undefined): string {
  const names: (string | number)[] = [];
  let struct: string | undefined;
  for (let element = fieldPath; element !== undefined; element = element.parent) {
    if (element.struct === undefined) continue;
    struct ??= element.struct;
    names.unshift(element.step);
  }
  return struct === undefined ? 'Go value' : `Go struct field ${struct}.${names.join('.')}`;
}

/** Formats the full path of a field, such as `spec.containers[0].image`. */
export function formatFieldPath(fieldPath: FieldPath | undefined, key: string): string {
  const steps: (string | number)[] = [key];
  for (let element = fieldPath; element !== undefined; element = element.parent) steps.push(element.step);
  return formatSteps(steps.reverse());
}

/** Formats a path from the names of fields and the indexes of lists. A long path is cut. */
export function formatSteps(steps: readonly (string | number)[]): string {
  let path = '';
  for (const step of steps) {
    if (path.length > maxPathLength) break;
    if (typeof step === 'number') path += `[${step}]`;
    else path += path === '' ? step : `.${step}`;
  }
  return shortenText(path, maxPathLength);
}
