import {
  deepEqual,
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  type FieldError,
} from '@wherry/apimachinery';
import { decodePem, type PemBlock } from '@wherry/basics/pem';
import type { CertificateSigningRequest, CertificateSigningRequestCondition } from '../../types/certificates.ts';
import { KeyUsage } from '../../types/enums.ts';
import { validateMetadataUpdate } from '../metadata.ts';
import type { FieldErrors } from '../rules.ts';
import { validateSignerName } from '../signers.ts';
import { errorsAddedByUpdate } from '../stored-errors.ts';
import { repeatedIndexes } from '../lookups.ts';

const approvalConditions = ['Approved', 'Denied'];
/** Conditions whose status can only be True. If they do not apply, they are absent. */
const permanentConditions = [...approvalConditions, 'Failed'];

/** The fields of the status that an update through a subresource may change. */
interface AllowedStatusChanges {
  approval?: boolean;
  certificate?: boolean;
}

export function* validateCertificateSigningRequest(object: CertificateSigningRequest): FieldErrors {
  const { spec } = object;
  if (pemBlocksOf(spec.request)[0]?.label !== 'CERTIFICATE REQUEST') {
    yield fieldInvalid('spec.request', spec.request, 'PEM block type must be CERTIFICATE REQUEST');
  }
  const requestedUsages = spec.usages ?? [];
  if (requestedUsages.length === 0) yield fieldRequired('spec.usages', 'usages must be provided');
  for (const [index, usage] of requestedUsages.entries()) {
    if (!KeyUsage.enum.includes(usage)) yield fieldNotSupported(`spec.usages[${index}]`, usage, KeyUsage.enum);
  }
  const repeated = repeatedIndexes(requestedUsages);
  for (const [index, usage] of requestedUsages.entries()) {
    if (repeated.has(index)) yield fieldDuplicate(`spec.usages[${index}]`, usage);
  }
  yield* validateCsrSignerName(spec.signerName, 'spec.signerName');
  if (spec.expirationSeconds !== undefined && spec.expirationSeconds < 600) {
    const detail = 'may not specify a duration less than 600 seconds (10 minutes)';
    yield fieldInvalid('spec.expirationSeconds', spec.expirationSeconds, detail);
  }
  yield* validateCsrConditions(object.status?.conditions ?? [], 'status.conditions');
  const certificateError = certificatePemError(object.status?.certificate ?? '');
  if (certificateError !== undefined) yield fieldInvalid('status.certificate', '<certificate data>', certificateError);
}

function* validateCsrConditions(list: readonly CertificateSigningRequestCondition[], field: string): FieldErrors {
  const seen = new Set<string>();
  for (const [index, { type, status }] of list.entries()) {
    const path = `${field}[${index}]`;
    if (type === '') yield fieldRequired(`${path}.type`);
    const values = permanentConditions.includes(type) ? ['True'] : ['False', 'True', 'Unknown'];
    if (status === '') yield fieldRequired(`${path}.status`);
    else if (!values.includes(status)) yield fieldNotSupported(`${path}.status`, status, values);
    if ((type === 'Approved' && seen.has('Denied')) || (type === 'Denied' && seen.has('Approved'))) {
      yield fieldInvalid(`${path}.type`, type, 'Approved and Denied conditions are mutually exclusive');
    }
    if (seen.has(type)) yield fieldDuplicate(`${path}.type`, type);
    seen.add(type);
  }
}

function validateCsrSignerName(name: string, field: string): FieldErrors {
  if (name === '') return [fieldRequired(field, 'signerName must be provided')];
  if (name === 'kubernetes.io/legacy-unknown')
    return [fieldInvalid(field, name, 'the legacy signerName is not allowed via this API version')];
  return validateSignerName(name, field);
}

/** Released versions accept the boundaries of a block anywhere in a line. */
function pemBlocksOf(base64: string): PemBlock[] {
  return decodePem(atob(base64).replaceAll(/-----(BEGIN|END) [A-Z0-9 ]+-----/g, '\n$&\n'));
}

function certificatePemError(certificate: string): string | undefined {
  if (certificate === '') return undefined;
  const blocks = pemBlocksOf(certificate);
  if (blocks.length === 0) return 'must contain at least one CERTIFICATE PEM block';
  const other = blocks.find((block) => block.label !== 'CERTIFICATE');
  if (other !== undefined) return `only CERTIFICATE PEM blocks are allowed, found ${JSON.stringify(other.label)}`;
  if (blocks.some((block) => block.hasHeaders)) return 'no PEM block headers are permitted';
  return undefined;
}

export function* validateCsrUpdate(
  next: CertificateSigningRequest,
  old: CertificateSigningRequest,
  allowed: AllowedStatusChanges = {},
): FieldErrors {
  yield* validateCertificateSigningRequest(next);
  const field = 'status.conditions';
  const conditionsOfType = (object: CertificateSigningRequest, type: string): CertificateSigningRequestCondition[] =>
    (object.status?.conditions ?? []).filter((condition) => condition.type === type);
  for (const type of permanentConditions) {
    const currentConditions = conditionsOfType(next, type);
    const before = conditionsOfType(old, type);
    const quoted = JSON.stringify(type);
    if (currentConditions.length < before.length) {
      yield fieldForbidden(field, `updates may not remove a condition of type ${quoted}`);
    } else if (allowed.approval || !approvalConditions.includes(type)) continue;
    else if (currentConditions.length > before.length) {
      yield fieldForbidden(field, `updates may not add a condition of type ${quoted}`);
    } else if (!deepEqual(currentConditions, before)) {
      yield fieldForbidden(field, `updates may not modify a condition of type ${quoted}`);
    }
  }
  const certificate = next.status?.certificate ?? '';
  const before = old.status?.certificate ?? '';
  if (certificate === before) return;
  const path = 'status.certificate';
  if (!allowed.certificate) yield fieldForbidden(path, 'updates may not set certificate content');
  else if (before !== '') yield fieldForbidden(path, 'updates may not modify existing certificate content');
}

/** Validates an update through the subresource approval. */
export function validateApproval(object: CertificateSigningRequest, old: CertificateSigningRequest): FieldError[] {
  const validate = function* (next: CertificateSigningRequest): FieldErrors {
    yield* validateMetadataUpdate(next.metadata, old.metadata);
    yield* validateCsrUpdate(next, old, { approval: true });
  };
  return [...errorsAddedByUpdate(validate, object, old)];
}

export function validateCsrStatusUpdate(
  object: CertificateSigningRequest,
  old: CertificateSigningRequest,
): FieldErrors {
  return validateCsrUpdate(object, old, { certificate: true });
}
