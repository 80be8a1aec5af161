import { decode, fieldInvalid, object, optional, type Schema, type Typed } from '@wherry/apimachinery';
import type { FieldErrors } from './rules.ts';

/** Validates an annotation whose value is JSON of a schema. An empty annotation is valid. */
export function validateJsonAnnotation<T>(
  [key, text]: readonly [key: string, text: string | undefined],
  schema: Schema & Typed<T>,
  field: string,
  validate: (value: T, field: string) => FieldErrors,
): FieldErrors {
  if (!text) return [];
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return [fieldInvalid(field, key, 'must be valid JSON')];
  }
  const { object: decoded, errors } = decode(object('', { value: optional(schema) }), { value });
  if (errors[0] !== undefined) return [fieldInvalid(field, key, errors[0])];
  return decoded.value === undefined ? [] : validate(decoded.value as T, `${field}.${key}`);
}
