import {
  deepEqual,
  fieldInvalid,
  fieldNotSupported,
  fieldTooLong,
  firstFieldErrors,
  omittedValue,
  type Condition,
} from '@wherry/apimachinery';
import type { PodCertificateRequest } from '../../types/pod-certificate-request.ts';
import { byteLength, validateConditions, validateImmutable } from '../metadata.ts';
import { validateDns1123Subdomain, type FieldErrors } from '../rules.ts';
import { lifetimeLimits, validateSignerName, validateUserAnnotations } from '../signers.ts';

const maxUidBytes = 128;
const maxStubBytes = 10 * 1024;
const maxChainBytes = 100 * 1024;
const answers = ['Issued', 'Denied', 'Failed'];

/** Validates a request, except its key and signature. The apiserver's strategy checks those. */
export function* validatePodCertificateRequest({ spec }: PodCertificateRequest): FieldErrors {
  yield* validateSignerName(spec.signerName, 'spec.signerName');
  yield* validateUserAnnotations(spec.unverifiedUserAnnotations, 'spec.unverifiedUserAnnotations');
  for (const object of ['pod', 'serviceAccount', 'node'] as const) {
    yield* validateDns1123Subdomain(spec[`${object}Name`], `spec.${object}Name`);
    const uid = spec[`${object}UID`];
    if (uid === '') yield fieldInvalid(`spec.${object}UID`, uid, 'must not be empty');
    if (byteLength(uid) > maxUidBytes) yield fieldTooLong(`spec.${object}UID`, maxUidBytes);
  }
  const { minSeconds, maxSeconds } = lifetimeLimits(spec.signerName);
  const seconds = spec.maxExpirationSeconds ?? 0;
  if (seconds < minSeconds || seconds > maxSeconds)
    yield fieldInvalid('spec.maxExpirationSeconds', seconds, `must be in the range [${minSeconds}, ${maxSeconds}]`);
  if (!spec.stubPKCS10Request) {
    // Upstream's message also names the fields of v1beta1.
    yield fieldInvalid(
      'spec',
      omittedValue,
      'exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set',
    );
  } else if (atob(spec.stubPKCS10Request).length > maxStubBytes) {
    yield fieldTooLong('spec.stubPKCS10Request', maxStubBytes);
  }
}

export function validatePodCertificateRequestUpdate(
  request: PodCertificateRequest,
  old: PodCertificateRequest,
): FieldErrors {
  return validateImmutable(request.spec, old.spec, 'spec');
}

/** A signer answers a request once. The apiserver's strategy checks an issued certificate and its times. */
export function* validatePodCertificateRequestStatus(
  { status = {} }: PodCertificateRequest,
  { status: old = {} }: PodCertificateRequest,
): FieldErrors {
  const { conditions = [], ...certificate } = status;
  const errors = firstFieldErrors(validateAnswer(conditions), validateConditions(conditions, 'status.conditions'));
  yield* errors;
  if (errors.length > 0 || deepEqual(status, old)) return;
  const answer = conditions[0]?.type;
  if (old.conditions?.[0] !== undefined) {
    yield fieldInvalid('status', omittedValue, 'immutable after PodCertificateRequest is issued, denied, or failed');
  } else if (answer === 'Issued') {
    if (byteLength(status.certificateChain ?? '') > maxChainBytes)
      yield fieldTooLong('status.certificateChain', maxChainBytes);
  } else if (Object.values(certificate).some(Boolean)) {
    const detail =
      answer === undefined
        ? 'status is immutable unless transitioning to "Issued", "Denied", or "Failed"'
        : 'non-condition status fields must be empty when denying or failing the PodCertificateRequest';
    yield fieldInvalid('status', omittedValue, detail);
  }
}

function* validateAnswer(conditions: readonly Condition[]): FieldErrors {
  let isAnswered = false;
  for (const [index, { type, status }] of conditions.entries()) {
    // Upstream's path has a dot before the index.
    const path = `status.conditions.[${index}]`;
    if (!answers.includes(type)) {
      yield fieldNotSupported(`${path}.type`, type, answers);
      continue;
    }
    if (isAnswered)
      yield fieldInvalid(
        `${path}.type`,
        type,
        'There may be at most one condition with type "Issued", "Denied", or "Failed"',
      );
    if (status !== 'True') yield fieldNotSupported(`${path}.status`, status, ['True']);
    isAnswered = true;
  }
}
