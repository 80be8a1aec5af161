/**
 * Rules become stricter over time, so a stored object can have errors. These functions keep such objects usable: an
 * update is refused only for errors that it adds, and objects that are made from a stored template inherit its errors.
 */
import { getOwn, isMap, type FieldError } from '@wherry/apimachinery';
import type { FieldErrors } from './rules.ts';

const followUps = new WeakSet<FieldError>();
const ofNewerRules = new WeakSet<FieldError>();
const subjects = new WeakMap<FieldError, string>();

/** Marks errors that only repeat another error of the object, such as the mount of an invalid volume. */
export function asFollowUp(errors: FieldErrors): FieldErrors {
  return marked(errors, followUps);
}

/**
 * Marks the errors of rules for pods and claims that a released version did not have. The first version did not
 * validate the templates of StatefulSets, so their pods and claims inherit only these errors. With any other error,
 * they have never been created.
 */
export function asNewerRule(errors: FieldErrors): FieldErrors {
  return marked(errors, ofNewerRules);
}

/** Sets what identifies an error, if its value depends on the order of a list. */
export function withSubject(error: FieldError, subject: string): FieldError {
  subjects.set(error, subject);
  return error;
}

export function* errorsOfNewerRules(errors: FieldErrors): FieldErrors {
  for (const error of errors) if (ofNewerRules.has(error)) yield error;
}

function* marked(errors: FieldErrors, marks: WeakSet<FieldError>): FieldErrors {
  for (const error of errors) {
    marks.add(error);
    yield error;
  }
}

/**
 * Returns the errors of `object` that `old` does not have. Each error of `old` excuses one equal error. `old` is only
 * validated if `object` has errors. A limit for the number of errors must apply to the result, not to the arguments.
 */
export function* addedErrors(
  errors: FieldErrors,
  object: unknown,
  errorsOfOld: () => FieldErrors,
  old: unknown,
): FieldErrors {
  let stored: Map<string, number> | undefined;
  for (const error of errors) {
    stored ??= countErrors(errorsOfOld(), old);
    if (stored.size === 0) yield error;
    else if (!followUps.has(error)) {
      const key = identify(error, object);
      const left = stored.get(key) ?? 0;
      if (left === 0) yield error;
      else stored.set(key, left - 1);
    }
  }
}

/** Validates `object`, and leaves out the errors that `validate` also finds in `old`. */
export function errorsAddedByUpdate<T>(validate: (object: T) => FieldErrors, object: T, old: T): FieldErrors {
  return addedErrors(validate(object), object, () => validate(old), old);
}

/**
 * Returns the errors of a new object that its template does not have. Paths are not compared, because the fields of a
 * template have other paths, and defaults copy values, such as limits to requests.
 */
export function* errorsNotInherited(errors: FieldErrors, errorsOfTemplate: () => FieldErrors): FieldErrors {
  let inherited: Set<string> | undefined;
  for (const error of errors) {
    inherited ??= new Set(Iterator.from(errorsOfTemplate()).map(describe));
    if (inherited.size === 0 || !(followUps.has(error) || inherited.has(describe(error)))) yield error;
  }
}

function countErrors(errors: FieldErrors, object: unknown): Map<string, number> {
  const counts = new Map<string, number>();
  for (const error of errors) {
    const key = identify(error, object);
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}

function identify(error: FieldError, object: unknown): string {
  return `${pathWithoutIndexes(error.field, object)}\n${describe(error)}`;
}

/**
 * Describes an error without its path. A list, its length or an object as the value is left out, because it also
 * changes with parts that are valid. An error without a value or a detail is described by the name of its field.
 */
function describe(error: FieldError): string {
  const { type, field, detail } = error;
  const badValue = subjects.get(error) ?? error.badValue;
  const isScalar = ['string', 'number', 'bigint', 'boolean'].includes(typeof badValue) && type !== 'FieldValueTooMany';
  let subject: string | undefined = '';
  if (isScalar) subject = String(badValue as string);
  else if (detail === '') subject = /\w*$/.exec(field.slice(-64))?.[0];
  return `${type}\n${detail}\n${subject}`;
}

const maxNameLength = 253;

/** Replaces the indexes in a path by the names of the list items, so that the path stays equal when items move. */
function pathWithoutIndexes(field: string, object: unknown): string {
  let value = object;
  return field.replaceAll(/\[(\d+)\]|[^.[\]]+/g, (step, index: string | undefined) => {
    if (index === undefined || (isMap(value) && Object.hasOwn(value, index))) {
      value = isMap(value) ? getOwn(value, index ?? step) : undefined;
      return step;
    }
    value = Array.isArray(value) ? (value[Number(index)] as unknown) : undefined;
    const name = isMap(value) ? value['name'] : undefined;
    return `[${typeof name === 'string' ? name.slice(0, maxNameLength) : ''}]`;
  });
}
