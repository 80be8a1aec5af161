import type { JSONSchemaProps } from '@wherry/api';
import { fieldInvalid, maxFieldErrors, type FieldError, type Steps } from '@wherry/apimachinery';
import { compilePattern } from '@wherry/cel/pattern';
import { itemSchemaOf } from '../structural-schema.ts';

/** Compiles the patterns of a schema, one in each step, and returns their errors. */
export function* patternErrors(props: JSONSchemaProps, path: string): Steps<FieldError[]> {
  const errors: FieldError[] = [];
  for (const { pattern, field } of patternsIn(props, path, [])) {
    yield;
    try {
      compilePattern(pattern);
    } catch (error) {
      const detail = `must be a valid regular expression, but isn't: ${(error as Error).message}`;
      if (errors.push(fieldInvalid(field, pattern, detail)) > maxFieldErrors) break;
    }
  }
  return errors;
}

interface Pattern {
  readonly pattern: string;
  readonly field: string;
}

function patternsIn(props: JSONSchemaProps | undefined, path: string, found: Pattern[]): Pattern[] {
  if (props === undefined) return found;
  const { pattern, properties, additionalProperties, not } = props;
  if (pattern) found.push({ pattern, field: `${path}.pattern` });
  patternsIn(itemSchemaOf(props), `${path}.items`, found);
  if (typeof additionalProperties === 'object') patternsIn(additionalProperties, `${path}.additionalProperties`, found);
  patternsIn(not, `${path}.not`, found);
  for (const junctor of ['allOf', 'anyOf', 'oneOf'] as const)
    for (const [i, inner] of (props[junctor] ?? []).entries()) patternsIn(inner, `${path}.${junctor}[${i}]`, found);
  for (const name in properties) patternsIn(properties[name], `${path}.properties[${name}]`, found);
  return found;
}
