/** Rules that the kinds of dynamic resource allocation share. */
import {
  fieldDuplicate,
  fieldInvalid,
  fieldRequired,
  fieldTooLong,
  fieldTooMany,
  isCIdentifier,
  isMap,
} from '@wherry/apimachinery';
import { byteLength } from '../metadata.ts';
import {
  invalidIf,
  invalidWithMessages,
  validateDns1123Subdomain,
  validateQualifiedName,
  type FieldErrors,
} from '../rules.ts';
import { validateCsiDriverName } from '../storage/csi.ts';

export const maxDeviceListItems = 32;
const maxPoolNameLength = 253;
const maxJsonBytes = 10 * 1024;
const maxIdentifierLength = 32;
const maxBindingConditions = 4;

/**
 * Validates the length and the items of a list.
 * @param keyOf returns the value that must be unique, and its field in the item
 */
export function* validateItems<T>(
  list: readonly T[] | undefined,
  max: number,
  field: string,
  validateItem: (item: T, field: string) => FieldErrors,
  keyOf?: (item: T) => readonly [value: string, field: string],
): FieldErrors {
  const items = list ?? [];
  if (items.length > max) yield fieldTooMany(field, items.length, max);
  const seen = new Set<string>();
  for (const [index, item] of items.entries()) {
    yield* validateItem(item, `${field}[${index}]`);
    if (keyOf === undefined) continue;
    const [key, keyField] = keyOf(item);
    if (seen.has(key)) yield fieldDuplicate(`${field}[${index}]${keyField}`, key);
    seen.add(key);
  }
}

export const byName = ({ name }: { name: string }): readonly [string, string] => [name, '.name'];
export const byValue = (value: string): readonly [string, string] => [value, ''];

export function* validatePoolName(name: string, field: string): FieldErrors {
  if (name === '') yield fieldRequired(field);
  if (name.length > maxPoolNameLength) yield fieldTooLong(field, maxPoolNameLength);
  if (name !== '') for (const part of name.split('/')) yield* validateDns1123Subdomain(part, field);
}

/** Validates the name of an attribute or a capacity: an identifier, with an optional domain before a slash. */
export function* validateAttributeName(name: string, field: string): FieldErrors {
  const parts = name.split('/');
  if (parts.length > 2) yield fieldInvalid(field, name, 'must not contain more than one slash');
  const [identifier = '', domain] = parts.toReversed();
  if (domain !== undefined) yield* validateCsiDriverName(domain, field);
  if (identifier === '') yield fieldRequired(field, 'name required');
  else yield* invalidWithMessages(isCIdentifier(identifier), identifier, field);
  if (identifier.length > maxIdentifierLength) yield fieldTooLong(field, maxIdentifierLength);
}

export function* validateDeviceConfiguration(
  { opaque }: { opaque?: { driver: string; parameters?: unknown } | undefined },
  field: string,
): FieldErrors {
  if (opaque === undefined) {
    yield fieldRequired(`${field}.opaque`);
    return;
  }
  yield* validateCsiDriverName(opaque.driver, `${field}.opaque.driver`);
  if (opaque.parameters === undefined || opaque.parameters === null) yield fieldRequired(`${field}.opaque.parameters`);
  else yield* validateJsonObject(opaque.parameters, `${field}.opaque.parameters`);
}

export function* validateJsonObject(value: unknown, field: string): FieldErrors {
  if (byteLength(JSON.stringify(value)) > maxJsonBytes) yield fieldTooLong(field, maxJsonBytes);
  else yield* invalidIf(!isMap(value), field, value, 'must be a valid JSON object');
}

export function* validateBindingConditions(
  device: { bindingConditions?: string[] | undefined; bindingFailureConditions?: string[] | undefined },
  field: string,
): FieldErrors {
  const { bindingConditions: conditions = [], bindingFailureConditions: failures = [] } = device;
  const path = `${field}.bindingConditions`;
  const failuresPath = `${field}.bindingFailureConditions`;
  yield* validateItems(conditions, maxBindingConditions, path, validateQualifiedName, byValue);
  yield* validateItems(failures, maxBindingConditions, failuresPath, validateQualifiedName, byValue);
  const types = new Set(conditions);
  for (const [index, type] of failures.entries()) {
    const detail = 'bindingFailureConditions must not overlap with bindingConditions';
    yield* invalidIf(types.has(type), `${failuresPath}[${index}]`, type, detail);
  }
  if (conditions.length === 0 && failures.length > 0) {
    yield fieldInvalid(path, conditions, 'bindingConditions are required to use bindingFailureConditions');
  } else if (failures.length === 0 && conditions.length > 0) {
    yield fieldInvalid(failuresPath, failures, 'bindingFailureConditions are required to use bindingConditions');
  }
}
