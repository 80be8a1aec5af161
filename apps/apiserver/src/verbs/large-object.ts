import { customResourceDefinitions } from '@wherry/api';
import { applyDefaults } from '@wherry/api/defaults';
import {
  countFields,
  decode,
  fieldForbidden,
  invalid,
  isMap,
  maxFields,
  StatusError,
  type KubeObject,
} from '@wherry/apimachinery';
import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import { loadValidation } from '../registry/load-validation.ts';
import type { Served } from '../registry/served.ts';
import type { RequestContext } from '../request/context.ts';

const checkedItems = 100;
const shownErrors = 20;

/**
 * Returns the 422 response for an object that has too many fields and is also invalid. Upstream reports the errors of
 * such an object, not its size. Decoding all of it would take seconds, so only the beginning of its lists and maps is
 * validated. Returns undefined if that part is valid, or if the object was refused for another reason.
 */
export async function firstErrorsOfLargeObject(
  { info }: RequestContext,
  { resource }: Served,
  value: unknown,
  refusal: unknown,
): Promise<StatusError | undefined> {
  if (!(refusal instanceof StatusError) || refusal.code !== 413 || info.subresource !== '') return undefined;
  // The validation of definitions needs a preparation by their admission plugin.
  if (resource.kind === customResourceDefinitions.kind) return undefined;
  await pauseIfBlocking();
  const beginning = beginningOf(value);
  if (countFields(resource.schema, beginning) > maxFields) return undefined;
  const { object, errors: typeErrors } = decode<KubeObject>(resource.schema as never, beginning);
  if (typeErrors.length > 0) return undefined;
  applyDefaults(resource, object);
  const { metadata } = object;
  if (resource.namespaced) metadata.namespace = info.namespace;
  const { validateCreate } = await loadValidation();
  await pauseIfBlocking();
  // The name may still be generated, and an item that is not found may be in the part that was cut.
  const errors = validateCreate(resource, object).filter(
    ({ field, type }) => field !== 'metadata.name' && type !== 'FieldValueNotFound',
  );
  if (errors.length === 0) return undefined;
  const detail = `the object has more than ${maxFields} fields and list items, so only the first ${checkedItems} of each list and map were checked`;
  return invalid(resource, metadata.name ?? '', [...errors.slice(0, shownErrors), fieldForbidden('<nil>', detail)]);
}

function beginningOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.slice(0, checkedItems).map(beginningOf);
  if (!isMap(value)) return value;
  const keys = Object.keys(value).slice(0, checkedItems);
  return Object.fromEntries(keys.map((key) => [key, beginningOf(value[key])]));
}
