import type { DeleteOptions } from '@wherry/api';
import {
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldTooLong,
  invalid,
  type FieldError,
} from '@wherry/apimachinery';
import { booleanParameter } from '../request/query-values.ts';

const maxManagerBytes = 128;
const fieldValidations = ['', 'Ignore', 'Strict', 'Warn'];
const policies = ['Foreground', 'Background', 'Orphan'];

type Kind = 'ListOptions' | 'CreateOptions' | 'UpdateOptions' | 'PatchOptions' | 'DeleteOptions';

/**
 * Throws the errors of query parameters or DeleteOptions, if there are any. As in upstream, these options are validated
 * like API objects, so the status is 422.
 */
function check(kind: Kind, errors: readonly FieldError[]): void {
  if (errors.length > 0) throw invalid({ group: 'meta.k8s.io', kind }, '', errors);
}

/**
 * Checks the query parameters dryRun, fieldManager, fieldValidation and force.
 * @throws {StatusError} 422 if one is invalid
 */
export function checkWriteOptions(kind: Kind, query: URLSearchParams, isApply = false): void {
  // Most writes of controllers have no options.
  if (query.size === 0 && !isApply) return;
  const errors = dryRunErrors(query.getAll('dryRun'));
  const manager = query.get('fieldManager') ?? '';
  if (isApply && manager === '')
    errors.unshift({ type: 'FieldValueRequired', field: 'fieldManager', detail: 'is required for apply patch' });
  else if (kind === 'PatchOptions' && !isApply && query.get('force') !== null)
    errors.unshift(fieldForbidden('force', 'may not be specified for non-apply patch'));
  if (Buffer.byteLength(manager) > maxManagerBytes) errors.push(fieldTooLong('fieldManager', maxManagerBytes));
  if (/[\p{Cc}\p{Cf}]/u.test(manager))
    errors.push(fieldInvalid('fieldManager', manager, 'should only contain printable characters'));
  const validation = query.get('fieldValidation') ?? '';
  if (!fieldValidations.includes(validation))
    errors.push(fieldNotSupported('fieldValidation', validation, fieldValidations));
  check(kind, errors);
}

/** The option that deletes an object whose stored value cannot be read. */
export const unsafeDeletion = 'ignoreStoreReadErrorWithClusterBreakingPotential';

/**
 * Checks the options of a deletion.
 * @throws {StatusError} 422 if one is invalid
 */
export function checkDeleteOptions(options: DeleteOptions, isCollection = false): void {
  const { propagationPolicy: policy, orphanDependents } = options;
  const errors: FieldError[] = [];
  if (policy !== undefined && orphanDependents !== undefined)
    errors.push(
      fieldInvalid('propagationPolicy', policy, 'orphanDependents and deletionPropagation cannot be both set'),
    );
  if (policy !== undefined && !policies.includes(policy))
    errors.push(fieldNotSupported('propagationPolicy', policy, [...policies, 'nil']));
  if (options[unsafeDeletion]) errors.push(...unsafeDeletionErrors(options, isCollection));
  check('DeleteOptions', [...errors, ...dryRunErrors(options.dryRun ?? [])]);
}

function unsafeDeletionErrors(options: DeleteOptions, isCollection: boolean): FieldError[] {
  const details = (['propagationPolicy', 'orphanDependents', 'gracePeriodSeconds', 'preconditions'] as const)
    .filter((name) => options[name] !== undefined)
    .map((name) => `cannot be set together with .${name}`);
  if (isCollection) details.push('is not allowed with DELETECOLLECTION, try again after removing the option');
  return details.map((detail) => fieldInvalid(unsafeDeletion, true, detail));
}

function dryRunErrors(values: readonly string[]): FieldError[] {
  return values.some((value) => value !== 'All') ? [fieldNotSupported('dryRun', values, ['All'])] : [];
}

const matchForbidden = (detail: string) => fieldForbidden('resourceVersionMatch', detail);

/**
 * Checks the query parameters of a list.
 * @throws {StatusError} 422 if one is invalid
 */
export function checkListOptions(query: URLSearchParams): void {
  const match = query.get('resourceVersionMatch') ?? '';
  const revision = query.get('resourceVersion') ?? '';
  const errors: FieldError[] = [];
  if (match !== '') {
    if (revision === '')
      errors.push(matchForbidden('resourceVersionMatch is forbidden unless resourceVersion is provided'));
    if ((query.get('continue') ?? '') !== '')
      errors.push(matchForbidden('resourceVersionMatch is forbidden when continue is provided'));
    if (match !== 'Exact' && match !== 'NotOlderThan')
      errors.push(fieldNotSupported('resourceVersionMatch', match, ['Exact', 'NotOlderThan', '']));
    if (match === 'Exact' && revision === '0')
      errors.push(matchForbidden('resourceVersionMatch "exact" is forbidden for resourceVersion "0"'));
  }
  if (query.has('sendInitialEvents'))
    errors.push(fieldForbidden('sendInitialEvents', 'sendInitialEvents is forbidden for list'));
  check('ListOptions', errors);
}

/**
 * Checks the query parameters of a watch.
 * @throws {StatusError} 422 if one is invalid
 */
export function checkWatchOptions(query: URLSearchParams): void {
  const match = query.get('resourceVersionMatch') ?? '';
  const initialEvents = booleanParameter(query, 'sendInitialEvents');
  const errors: FieldError[] = [];
  if (initialEvents !== undefined && match !== 'NotOlderThan')
    errors.push(matchForbidden('sendInitialEvents requires setting resourceVersionMatch to NotOlderThan'));
  if (match !== '') {
    if (initialEvents === undefined)
      errors.push(matchForbidden('resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided'));
    if (match !== 'NotOlderThan') errors.push(fieldNotSupported('resourceVersionMatch', match, ['NotOlderThan']));
    if ((query.get('continue') ?? '') !== '')
      errors.push(matchForbidden('resourceVersionMatch is forbidden when continue is provided'));
  }
  check('ListOptions', errors);
}
