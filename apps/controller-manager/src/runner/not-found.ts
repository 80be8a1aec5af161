import { isNotFound, missingResourceOf } from '@wherry/apimachinery';
import type { Resource } from '@wherry/api';
import { isBuiltIn } from './cached-form.ts';

/**
 * Whether an error proves that the requested object does not exist. An older apiserver also answers 404 for a built-in
 * kind that it lacks, although the store has such objects. Custom resources are deleted with their definition.
 */
export function isObjectGone(error: unknown, resource: Resource): boolean {
  return isBuiltIn(resource) ? missingResourceOf(error) !== undefined : isNotFound(error);
}
