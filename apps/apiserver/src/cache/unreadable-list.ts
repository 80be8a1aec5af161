import { statusError, type StatusError } from '@wherry/apimachinery';

/** Maximum number of objects that the error names, as in upstream. */
const maxCauses = 100;

/**
 * Returns upstream's error for a list with objects that cannot be decrypted, or undefined if there are none.
 * @param keyPrefix has the form /registry/PLURAL[.GROUP]/
 * @param unreadable the key in the cache and the reason for each such object
 */
export function unreadableListError(
  keyPrefix: string,
  unreadable: IteratorObject<readonly [key: string, why: string]>,
): StatusError | undefined {
  const causes = Array.from(unreadable.take(maxCauses), ([key, why]) => ({
    reason: 'UnexpectedServerResponse',
    message: `StorageError: corrupt object, Code: 7, Key: ${keyPrefix}${key}, ResourceVersion: 0, AdditionalErrorMsg: data from the storage is not transformable revision=0: ${why}`,
    field: keyPrefix + key,
  }));
  const [first] = causes;
  if (first === undefined) return undefined;
  const [, , resource = ''] = keyPrefix.split('/');
  const [kind, ...group] = resource.split('.');
  const more = causes.length > 1 ? ` (and ${causes.length - 1} more)` : '';
  const message = `failed to read one or more ${resource} from the storage: ${first.message}${more}`;
  const truncated = { reason: 'FieldValueTooMany', message: 'too many errors, the list is truncated' };
  return statusError(500, 'StoreReadError', message, {
    name: 'list',
    group: group.join('.') || undefined,
    kind,
    causes: causes.length === maxCauses ? [...causes, truncated] : causes,
  });
}
