import { shortenText, shortenValue } from './shorten.ts';

/** A validation error for one field. The types are the reasons of metav1.StatusCause. */
export interface FieldError {
  type:
    | 'FieldValueRequired'
    | 'FieldValueInvalid'
    | 'FieldValueNotSupported'
    | 'FieldValueDuplicate'
    | 'FieldValueForbidden'
    | 'FieldValueTooLong'
    | 'FieldValueTooMany'
    | 'FieldValueTypeInvalid'
    | 'FieldValueNotFound'
    | 'InternalError';
  field: string;
  detail: string;
  badValue?: unknown;
}

/** Maximum number of errors in one response. */
export const maxFieldErrors = 100;
/** Maximum lengths of the parts of one message. Longer parts are cut. */
const maxValueLength = 4 * 1024;
const maxDetailLength = 8 * 1024;

/**
 * Collects the errors of validators. It stops them after one error more than a response can contain, so that
 * `invalid()` can report that there are more.
 */
export function firstFieldErrors(...validators: Iterable<FieldError>[]): FieldError[] {
  const errors: FieldError[] = [];
  for (const validator of validators) {
    for (const error of validator) if (errors.push(error) > maxFieldErrors) return errors;
  }
  return errors;
}

const errorTitles: Readonly<Record<FieldError['type'], string>> = {
  FieldValueRequired: 'Required value',
  FieldValueInvalid: 'Invalid value',
  FieldValueNotSupported: 'Unsupported value',
  FieldValueDuplicate: 'Duplicate value',
  FieldValueForbidden: 'Forbidden',
  FieldValueTooLong: 'Too long',
  FieldValueTooMany: 'Too many',
  FieldValueTypeInvalid: 'Invalid value',
  FieldValueNotFound: 'Not found',
  InternalError: 'Internal error',
};
const typesWithoutValue: ReadonlySet<FieldError['type']> = new Set<FieldError['type']>([
  'FieldValueRequired',
  'FieldValueForbidden',
  'FieldValueTooLong',
  'InternalError',
]);

export function fieldRequired(field: string, detail = ''): FieldError {
  return { type: 'FieldValueRequired', field, detail };
}
export function fieldInvalid(field: string, badValue: unknown, detail: string): FieldError {
  return { type: 'FieldValueInvalid', field, badValue, detail };
}
export function fieldNotSupported(field: string, badValue: unknown, supported: readonly string[]): FieldError {
  const detail = `supported values: ${supported.map((value) => JSON.stringify(value)).join(', ')}`;
  return { type: 'FieldValueNotSupported', field, badValue, detail };
}
export function fieldDuplicate(field: string, badValue: unknown): FieldError {
  return { type: 'FieldValueDuplicate', field, badValue, detail: '' };
}
export function fieldForbidden(field: string, detail: string): FieldError {
  return { type: 'FieldValueForbidden', field, detail };
}
export function fieldTooLong(field: string, maxBytes: number): FieldError {
  return { type: 'FieldValueTooLong', field, detail: `may not be more than ${maxBytes} bytes` };
}
export function fieldTooMany(field: string, actual: number, max: number): FieldError {
  const detail = `must have at most ${max} item${max === 1 ? '' : 's'}`;
  return { type: 'FieldValueTooMany', field, badValue: actual, detail };
}
export function fieldNotFound(field: string, badValue: unknown): FieldError {
  return { type: 'FieldValueNotFound', field, badValue, detail: '' };
}

/** The `badValue` of an error whose message should not contain the value. */
export const omittedValue = Symbol('omitted');

/** Formats the full message, such as `spec.x: Invalid value: "y": detail`. */
export function formatFieldError(error: FieldError): string {
  return `${formatErrorPath(error)}: ${formatFieldErrorBody(error)}`;
}

export function formatErrorPath({ field }: FieldError): string {
  return shortenText(field, maxValueLength);
}

/** Formats the message without the field path, as in the causes of a Status. */
export function formatFieldErrorBody(error: FieldError): string {
  let text = errorTitles[error.type];
  if (!typesWithoutValue.has(error.type) && error.badValue !== omittedValue)
    text += `: ${formatBadValue(error.badValue)}`;
  return error.detail === '' ? text : `${text}: ${shortenText(error.detail, maxDetailLength)}`;
}

function formatBadValue(value: unknown): string {
  if (value === undefined || value === null) return 'null';
  const text = shortenText(JSON.stringify(shortenValue(value, maxValueLength), sortMap), maxValueLength);
  return typeof value === 'object' ? escapeLikeGo(text) : text;
}

/** Escapes the characters that are special in HTML, like Go's JSON encoder. */
function escapeLikeGo(json: string): string {
  return json.replaceAll(/[<>&]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`);
}

/** Sorts the keys of maps, such as labels, like Go. An object is regarded as a map if all its values are strings. */
function sortMap(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const entries = Object.entries(value);
  // A bigint arrives here as an object with the single key rawJSON, and a copy would not be written as a number.
  if (entries.length < 2 || !entries.every(([, inner]) => typeof inner === 'string')) return value;
  return Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/**
 * Formats several errors as one message, like upstream: `[a, b]`, without duplicates. A single error has no brackets.
 */
export function formatFieldErrors(errors: readonly FieldError[]): string {
  const texts = [...new Set(errors.map(formatFieldError))];
  return texts.length === 1 ? (texts[0] ?? '') : `[${texts.join(', ')}]`;
}
