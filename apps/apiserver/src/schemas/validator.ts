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
  maxFieldErrors,
  shortenText,
  type FieldError,
  type JsonMap,
  type UnequalParts,
} from '@wherry/apimachinery';
import { checkCpuTime, limitCpuTime } from '@wherry/cel/cpu-limit';
import { matchesPattern } from '@wherry/cel/pattern';
import { stringFormat } from './formats.ts';
import { itemSchemaOf } from './structural-schema.ts';

/** The old value of a field that did not exist before the update. */
export const absent = Symbol('absent');

/**
 * Validates a value. A value that equals `old` is accepted, so that objects that were stored under an older schema can
 * still be updated.
 */
export type ValueCheck = (value: unknown, old: unknown, path: string, errors: FieldError[]) => void;

/** The list of errors is full if it has more than a response can contain. */
const isFull = (errors: readonly FieldError[]): boolean => errors.length > maxFieldErrors;

/** The parts of the object that differ from their old values. It is filled during one validation. */
const unequal: UnequalParts = new Map();

/**
 * Compiles the keywords of a schema. The errors have upstream's messages. With allOf, anyOf and oneOf, the work is the
 * size of the schema times that of the value, so a validation throws a CpuLimitError if it takes too long.
 */
export function compileValidator(props: JSONSchemaProps | undefined): ValueCheck {
  if (props === undefined) return () => undefined;
  const check = compile(props);
  return (value, old, path, errors) => {
    try {
      limitCpuTime('validating the object with its schema', () => check(value, old, path, errors));
    } finally {
      unequal.clear();
    }
  };
}

/** The checks of schemas with a default. The default of each part is validated, so parts are needed more than once. */
const checksWithDefault = new WeakMap<JSONSchemaProps, ValueCheck>();

function compile(props: JSONSchemaProps): ValueCheck {
  if (props.default === undefined) return compileKeywords(props);
  if (!checksWithDefault.has(props)) checksWithDefault.set(props, compileKeywords(props));
  return checksWithDefault.get(props)!;
}

function compileKeywords(props: JSONSchemaProps): ValueCheck {
  const checks: ValueCheck[] = [];
  const type = typeCheck(props);
  for (const check of [junctors(props), text(props), amount(props), listCheck(props), objectCheck(props)])
    if (check !== undefined) checks.push(check);
  const nullable = props.nullable === true;
  const allowed = enumeration(props);
  return (value, old, path, errors) => {
    if (value === null && nullable) return;
    checkCpuTime();
    if (isFull(errors) || (old !== absent && deepEqual(value, old, unequal))) return;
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

const maxShownLength = 1024;

function typeError(path: string, wanted: string, value: string): FieldError {
  const detail = `${path} in body must be of type ${wanted}: ${JSON.stringify(shortenText(value, maxShownLength))}`;
  return { type: 'FieldValueTypeInvalid', field: fieldOf(path), badValue: value, detail };
}

function typeCheck(props: JSONSchemaProps): (value: unknown, path: string, errors: FieldError[]) => void {
  const declared = props.type ? [props.type] : [];
  const wanted = props['x-kubernetes-int-or-string'] ? ['integer', 'string'] : declared;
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
    if (any!.length > 0) {
      const { valid, fewest } = tryAlternatives(any!, value, path, 1);
      if (valid === 0) {
        say('validate at least one schema (anyOf)');
        errors.push(...fewest);
      }
    }
    if (one!.length > 0) {
      const { valid, fewest } = tryAlternatives(one!, value, path, Infinity);
      if (valid !== 1)
        say(
          `validate one and only one schema (oneOf). ${valid === 0 ? 'Found none valid' : `Found ${valid} valid alternatives`}`,
        );
      if (valid === 0) errors.push(...fewest);
    }
    let unmet = 0;
    for (const check of all!) {
      const before = errors.length;
      check(value, absent, path, errors);
      if (errors.length > before) unmet++;
    }
    if (unmet > 0) say(`validate all the schemas (allOf)${unmet === all!.length ? '. None validated' : ''}`);
    if (not && failuresOf(not, value, path).length === 0) say('not validate the schema (not)');
  };
}

function failuresOf(check: ValueCheck, value: unknown, path: string): FieldError[] {
  const errors: FieldError[] = [];
  check(value, absent, path, errors);
  return errors;
}

/** Counts the schemas that accept a value, up to `enough`. `fewest` has the errors of the one that fits best. */
function tryAlternatives(checks: readonly ValueCheck[], value: unknown, path: string, enough: number) {
  let valid = 0;
  let fewest: FieldError[] | undefined;
  for (const check of checks) {
    const found = failuresOf(check, value, path);
    if (fewest === undefined || found.length < fewest.length) fewest = found;
    if (found.length === 0 && ++valid === enough) break;
  }
  return { valid, fewest: fewest ?? [] };
}

function text(props: JSONSchemaProps): ValueCheck | undefined {
  const { minLength, maxLength, pattern, format } = props;
  const fits = stringFormat(props);
  if (minLength === undefined && maxLength === undefined && pattern === undefined && !fits) return undefined;
  return (value, _old, path, errors) => {
    if (typeof value !== 'string') return;
    const length = minLength === undefined && maxLength === undefined ? 0 : characters(value);
    // As in upstream, only the first of these is reported.
    if (maxLength !== undefined && length > maxLength) errors.push(fieldTooLong(fieldOf(path), maxLength));
    else if (minLength !== undefined && length < minLength)
      errors.push(bodyError(path, value, `should be at least ${minLength} chars long`));
    else if (pattern !== undefined && !matchesPattern(pattern, value))
      errors.push(bodyError(path, value, `should match '${pattern}'`));
    if (fits && !fits(value)) errors.push(typeError(path, format!, value));
  };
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

const maxFloat = 3.4028234663852886e38;
/** The smallest and the largest values of numeric formats. All other numbers fit int64 or double. */
const numericLimits: Readonly<Record<string, { min: number; max: number }>> = {
  'integer int32': { min: -(2 ** 31), max: 2 ** 31 - 1 },
  'number float': { min: -maxFloat, max: maxFloat },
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
  const complex = new Set(allowed.filter((value) => typeof value === 'object').map(canonical));
  let refusal: FieldError | undefined;
  return (value, _old, path, errors) => {
    if (simple.has(value) || (typeof value === 'object' && complex.size > 0 && complex.has(canonical(value)))) return;
    refusal ??= fieldNotSupported(
      '',
      '',
      allowed.map((each) => (typeof each === 'string' ? each : JSON.stringify(each))),
    );
    errors.push({ ...refusal, field: fieldOf(path), badValue: value });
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
  const identity = itemIdentity(type, keys);
  const defaults = type === 'map' ? keyDefaults(items, keys) : {};
  return (value, old, path, errors) => {
    if (!Array.isArray(value)) return;
    const before = type === 'map' && Array.isArray(old) ? new Map(old.map((one) => [identity!(one), one])) : undefined;
    if (item) {
      for (const [i, element] of value.entries()) {
        if (isFull(errors)) return;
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
      if (isFull(errors)) return;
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
  return (element) => {
    checkCpuTime();
    return JSON.stringify(isMap(element) ? keys.map((key) => getOwn(element, key) ?? null) : element);
  };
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

/** Up to this number of properties, looking for each of them is faster than reading the keys of a value. */
const fewFields = 32;

function objectCheck(props: JSONSchemaProps): ValueCheck | undefined {
  const { minProperties, maxProperties } = props;
  const required = [...new Set(props.required)];
  const fields = Object.entries(props.properties ?? {}).map(([name, inner]) => [name, compile(inner)] as const);
  const known = new Map(fields.map(([name], index) => [name, index]));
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
    for (const name of required) {
      if (isFull(errors)) return;
      if (!Object.hasOwn(value, name)) errors.push(fieldRequired(at + name));
    }
    if (embedded) embeddedErrors(value, at, errors);
    for (const [name, check] of fields.length <= fewFields ? fields : fieldsIn(value)) {
      if (Object.hasOwn(value, name)) check(value[name], oldOf(name), at + name, errors);
    }
    if (additional) {
      for (const name of Object.keys(value)) {
        if (!known.has(name)) additional(value[name], oldOf(name), at + name, errors);
      }
    }
  };

  /** Returns the fields of the schema that a value has, in the order of the schema. */
  function fieldsIn(value: JsonMap): typeof fields {
    const indexes = Object.keys(value).flatMap((name) => known.get(name) ?? []);
    return indexes.sort((a, b) => a - b).map((index) => fields[index]!);
  }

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

/** Returns the function by which duplicates in a list are found, or undefined if the list may have duplicates. */
function itemIdentity(listType: string | undefined, mapKeys: readonly string[]) {
  if (listType === 'map') return listMapKeyOf(mapKeys);
  return listType === 'set' ? canonical : undefined;
}
