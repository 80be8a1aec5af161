import type { JSONSchemaProps } from '@wherry/api';
import {
  deepEqual,
  fieldDuplicate,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  fieldTooLong,
  fieldTooMany,
  getOwn,
  isDns1035Label,
  isMap,
  type FieldError,
  type JsonMap,
} from '@wherry/apimachinery';
import { stringFormat } from './formats.ts';
import { compilePattern } from './pattern.ts';
import { itemSchemaOf } from './structural-schema.ts';

/** The old value of a field that did not exist before the update. */
export const absent = Symbol('absent');

/**
 * Validates a value. A value that equals `old` is accepted, so that objects that were stored under an older schema can
 * still be updated.
 */
export type ValueCheck = (value: unknown, old: unknown, path: string, errors: FieldError[]) => void;

/** The maximum number of errors that are reported for one object. */
const MAX_ERRORS = 1_000;

/**
 * Compiles the keywords of a schema. The errors have upstream's messages.
 * @throws {Error} if a pattern is invalid
 */
export function compileValidator(props: JSONSchemaProps | undefined): ValueCheck {
  return props === undefined ? () => undefined : compile(props);
}

function compile(props: JSONSchemaProps): ValueCheck {
  const checks: ValueCheck[] = [];
  const type = typeCheck(props);
  for (const check of [junctors(props), text(props), amount(props), listCheck(props), objectCheck(props)])
    if (check !== undefined) checks.push(check);
  const nullable = props.nullable === true;
  const allowed = enumeration(props);
  return (value, old, path, errors) => {
    if (value === null && nullable) return;
    if (old !== absent && deepEqual(value, old)) return;
    if (errors.length >= MAX_ERRORS) return;
    type(value, path, errors);
    // The other keywords also apply to values of a wrong type, such as `minimum` to 0.5 instead of an integer.
    if (value !== null) for (const check of checks) check(value, old, path, errors);
    allowed?.(value, old, path, errors);
  };
}

export function jsonType(value: unknown): string {
  if (value === null || value === undefined) return 'null';
  if (Array.isArray(value)) return 'array';
  // The parser returns larger integers as bigints, so this is a number such as 1e30, which no int64 can hold.
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'integer' : 'number';
  return typeof value === 'bigint' ? 'integer' : typeof value;
}

/** The formats of Go's types for numbers, by their type in JSON. */
const goFormats: Readonly<Record<string, string>> = { integer: 'int64', number: 'float64' };

function typeError(path: string, wanted: string, value: unknown): FieldError {
  const detail = `${path} in body must be of type ${wanted}: ${JSON.stringify(value)}`;
  return { type: 'FieldValueTypeInvalid', field: fieldOf(path), badValue: value, detail };
}

function typeCheck(props: JSONSchemaProps): (value: unknown, path: string, errors: FieldError[]) => void {
  const wanted = props['x-kubernetes-int-or-string'] ? ['integer', 'string'] : props.type ? [props.type] : [];
  if (wanted.length === 0) return () => undefined;
  const format = stringFormat(props) && props.format;
  return (value, path, errors) => {
    const type = jsonType(value);
    if (wanted.includes(type) || (type === 'integer' && wanted.includes('number'))) return;
    if (format === undefined || typeof value === 'string' || value === null)
      errors.push(typeError(path, wanted.join(','), type));
    // As in upstream, the message names the format instead of the type, and lists are accepted for any format.
    else if (!Array.isArray(value)) errors.push(typeError(path, format, goFormats[type] ?? ''));
  };
}

/** Returns the name of a field for an error. The object itself has an empty path and the name `<nil>`. */
function fieldOf(path: string): string {
  return path === '' ? '<nil>' : path;
}

function junctors(props: JSONSchemaProps): ValueCheck | undefined {
  const [all, any, one] = [props.allOf, props.anyOf, props.oneOf].map((list) => (list ?? []).map(compile));
  const not = props.not && compile(props.not);
  if (all!.length + any!.length + one!.length === 0 && not === undefined) return undefined;
  return (value, _old, path, errors) => {
    const say = (what: string) => errors.push(fieldInvalid('<nil>', '', `"${path}" must ${what}`));
    const failures = (checks: ValueCheck[]) => checks.map((check) => failuresOf(check, value, path));
    if (any!.length > 0) {
      const found = failures(any!);
      if (found.every((list) => list.length > 0)) {
        say('validate at least one schema (anyOf)');
        errors.push(...fewest(found));
      }
    }
    if (one!.length > 0) {
      const found = failures(one!);
      const valid = found.filter((list) => list.length === 0).length;
      if (valid !== 1)
        say(
          `validate one and only one schema (oneOf). ${valid === 0 ? 'Found none valid' : `Found ${valid} valid alternatives`}`,
        );
      if (valid === 0) errors.push(...fewest(found));
    }
    const unmet = failures(all!).filter((list) => list.length > 0);
    if (unmet.length > 0) {
      errors.push(...unmet.flat());
      say(`validate all the schemas (allOf)${unmet.length === all!.length ? '. None validated' : ''}`);
    }
    if (not && failuresOf(not, value, path).length === 0) say('not validate the schema (not)');
  };
}

function failuresOf(check: ValueCheck, value: unknown, path: string): FieldError[] {
  const errors: FieldError[] = [];
  check(value, absent, path, errors);
  return errors;
}

function fewest(found: FieldError[][]): FieldError[] {
  return found.reduce((best, list) => (list.length < best.length ? list : best));
}

function text(props: JSONSchemaProps): ValueCheck | undefined {
  const { minLength, maxLength, pattern, format } = props;
  const matches = pattern === undefined ? undefined : lazyPattern(pattern);
  const fits = stringFormat(props);
  if (minLength === undefined && maxLength === undefined && !matches && !fits) return undefined;
  return (value, _old, path, errors) => {
    if (typeof value !== 'string') return;
    const length = minLength === undefined && maxLength === undefined ? 0 : characters(value);
    // As in upstream, only the first of these is reported.
    if (maxLength !== undefined && length > maxLength) errors.push(fieldTooLong(fieldOf(path), maxLength));
    else if (minLength !== undefined && length < minLength)
      errors.push(bodyError(path, value, `should be at least ${minLength} chars long`));
    else if (matches && !matches(value)) errors.push(bodyError(path, value, `should match '${pattern}'`));
    if (fits && !fits(value)) errors.push(typeError(path, format!, value));
  };
}

/**
 * Returns a function that tests a text with a pattern. The pattern is compiled on first use, because a definition can
 * have hundreds of patterns that no object needs.
 */
function lazyPattern(pattern: string): (value: string) => boolean {
  let compiled: ReturnType<typeof compilePattern> | undefined;
  return (value) => (compiled ??= compilePattern(pattern)).test(value);
}

/** Returns the number of Unicode code points, which is the length in Go. */
function characters(value: string): number {
  let count = 0;
  for (const _ of value) count++;
  return count;
}

/** @param value the invalid value, or its size if the size is invalid */
function bodyError(path: string, value: unknown, what: string): FieldError {
  return fieldInvalid(fieldOf(path), value, `${path} in body ${what}`);
}

const MAX_FLOAT = 3.4028234663852886e38;
/** The smallest and the largest values of numeric formats. All other numbers fit int64 or double. */
const numericLimits: Readonly<Record<string, { min: number; max: number }>> = {
  'integer int32': { min: -(2 ** 31), max: 2 ** 31 - 1 },
  'number float': { min: -MAX_FLOAT, max: MAX_FLOAT },
};

function amount(props: JSONSchemaProps): ValueCheck | undefined {
  const { minimum, maximum, multipleOf, type, format } = props;
  const limit = format === undefined ? undefined : getOwn(numericLimits, `${type} ${format}`);
  const above = props.exclusiveMinimum ? 'greater than' : 'greater than or equal to';
  const below = props.exclusiveMaximum ? 'less than' : 'less than or equal to';
  if (minimum === undefined && maximum === undefined && multipleOf === undefined && !limit) return undefined;
  return (value, _old, path, errors) => {
    if (typeof value !== 'number' && typeof value !== 'bigint') return;
    if (limit && (value < limit.min || value > limit.max)) {
      const detail = `Checked value must be of type ${type} with format ${format} in ${path}`;
      errors.push(fieldInvalid('<nil>', '', detail));
    }
    if (multipleOf !== undefined && !isMultiple(Number(value), Number(multipleOf)))
      errors.push(bodyError(path, value, `should be a multiple of ${multipleOf}`));
    if (maximum !== undefined && (props.exclusiveMaximum ? value >= maximum : value > maximum))
      errors.push(bodyError(path, value, `should be ${below} ${maximum}`));
    if (minimum !== undefined && (props.exclusiveMinimum ? value <= minimum : value < minimum))
      errors.push(bodyError(path, value, `should be ${above} ${minimum}`));
  };
}

/** Whether a value is a multiple, apart from rounding errors: 0.3 is a multiple of 0.1. */
function isMultiple(value: number, of: number): boolean {
  const times = value / of;
  return Math.abs(times - Math.round(times)) <= Number.EPSILON * Math.max(1, Math.abs(times));
}

function enumeration(props: JSONSchemaProps): ValueCheck | undefined {
  const allowed = props.enum;
  if (allowed === undefined || allowed.length === 0) return undefined;
  const simple = new Set(allowed.filter((value) => typeof value !== 'object'));
  const complex = allowed.filter((value) => typeof value === 'object');
  const supported = allowed.map((value) => (typeof value === 'string' ? value : JSON.stringify(value)));
  return (value, _old, path, errors) => {
    if (simple.has(value) || complex.some((candidate) => deepEqual(candidate, value))) return;
    errors.push(fieldNotSupported(fieldOf(path), value, supported));
  };
}

function listCheck(props: JSONSchemaProps): ValueCheck | undefined {
  const items = itemSchemaOf(props);
  const { minItems, maxItems } = props;
  const type = props['x-kubernetes-list-type'];
  const keys = props['x-kubernetes-list-map-keys'] ?? [];
  if (props.type !== 'array' && items === undefined && minItems === undefined && maxItems === undefined)
    return undefined;
  const item = items && compile(items);
  const identity = type === 'map' ? listMapKeyOf(keys) : type === 'set' ? canonical : undefined;
  const defaults = type === 'map' ? keyDefaults(items, keys) : {};
  return (value, old, path, errors) => {
    if (!Array.isArray(value)) return;
    const before = type === 'map' && Array.isArray(old) ? new Map(old.map((one) => [identity!(one), one])) : undefined;
    if (item) {
      for (const [i, element] of value.entries()) {
        item(element, before?.get(identity!(element)) ?? absent, `${path}[${i}]`, errors);
      }
    }
    if (maxItems !== undefined && value.length > maxItems)
      errors.push(fieldTooMany(fieldOf(path), value.length, maxItems));
    if (minItems !== undefined && value.length < minItems)
      errors.push(bodyError(path, value.length, `should have at least ${minItems} items`));
    if (identity) findDuplicates(value, identity, path, keys, errors);
  };

  function findDuplicates(
    value: unknown[],
    of: (v: unknown) => string,
    path: string,
    by: string[],
    errors: FieldError[],
  ) {
    const seen = new Set<string>();
    for (const [i, element] of value.entries()) {
      if (by.length > 0 && !isMap(element)) {
        if (element !== null)
          errors.push(fieldInvalid(`${path}[${i}]`, element, 'must be an object for an array of list-type map'));
        continue;
      }
      const id = of(isMap(element) ? { ...defaults, ...element } : element);
      if (!seen.has(id)) seen.add(id);
      else errors.push(fieldDuplicate(`${path}[${i}]`, by.length === 0 ? element : picked(element, by)));
    }
  }
}

function keyDefaults(items: JSONSchemaProps | undefined, keys: readonly string[]): JsonMap {
  const found: JsonMap = {};
  for (const key of keys) {
    const fallback = getOwn(items?.properties, key)?.default;
    if (fallback !== undefined) found[key] = fallback;
  }
  return found;
}

/** Returns a function that returns the key of an item in a list of type map, as text. */
export function listMapKeyOf(keys: readonly string[]): (element: unknown) => string {
  return (element) => JSON.stringify(keys.map((key) => (isMap(element) ? (getOwn(element, key) ?? null) : element)));
}

function picked(element: unknown, keys: readonly string[]): JsonMap {
  return Object.fromEntries(keys.map((key) => [key, isMap(element) ? getOwn(element, key) : undefined]));
}

function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join()}]`;
  if (!isMap(value)) return JSON.stringify(value);
  const keys = Object.keys(value).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${canonical(value[key])}`).join()}}`;
}

function objectCheck(props: JSONSchemaProps): ValueCheck | undefined {
  const { minProperties, maxProperties } = props;
  const required = props.required ?? [];
  const fields = Object.entries(props.properties ?? {}).map(([name, inner]) => [name, compile(inner)] as const);
  const known = new Set(fields.map(([name]) => name));
  const additional = typeof props.additionalProperties === 'object' ? compile(props.additionalProperties) : undefined;
  const embedded = props['x-kubernetes-embedded-resource'] === true;
  const counted = minProperties !== undefined || maxProperties !== undefined;
  if (!counted && required.length === 0 && fields.length === 0 && !additional && !embedded) return undefined;
  return (value, old, path, errors) => {
    if (!isMap(value)) return;
    const at = path === '' ? '' : `${path}.`;
    const before = isMap(old) ? old : undefined;
    const oldOf = (name: string): unknown =>
      before !== undefined && Object.hasOwn(before, name) ? before[name] : absent;
    if (counted) countProperties(value, path, errors);
    for (const name of required) if (!Object.hasOwn(value, name)) errors.push(fieldRequired(at + name));
    if (embedded) embeddedErrors(value, at, errors);
    for (const [name, check] of fields) {
      if (Object.hasOwn(value, name)) check(value[name], oldOf(name), at + name, errors);
    }
    if (additional) {
      for (const name of Object.keys(value)) {
        if (!known.has(name)) additional(value[name], oldOf(name), at + name, errors);
      }
    }
  };

  function countProperties(value: JsonMap, path: string, errors: FieldError[]): void {
    const count = Object.keys(value).length;
    if (maxProperties !== undefined && count > maxProperties)
      errors.push(fieldTooMany(fieldOf(path), count, maxProperties));
    if (minProperties !== undefined && count < minProperties)
      errors.push(bodyError(path, count, `should have at least ${minProperties} properties`));
  }
}

function embeddedErrors(value: JsonMap, at: string, errors: FieldError[]): void {
  const { apiVersion, kind } = value;
  if (apiVersion === undefined) errors.push(fieldRequired(`${at}apiVersion`));
  else if (apiVersion === '') errors.push(fieldInvalid(`${at}apiVersion`, '', 'must not be empty'));
  else if (typeof apiVersion === 'string' && apiVersion.split('/').length > 2)
    errors.push(fieldInvalid(`${at}apiVersion`, apiVersion, `unexpected GroupVersion string: ${apiVersion}`));
  if (kind === undefined) errors.push(fieldRequired(`${at}kind`));
  else if (kind === '') errors.push(fieldInvalid(`${at}kind`, '', 'must not be empty'));
  else if (typeof kind === 'string') {
    const why = isDns1035Label(kind.toLowerCase()).join();
    if (why !== '')
      errors.push(fieldInvalid(`${at}kind`, kind, `may have mixed case, but should otherwise match: ${why}`));
  }
}
