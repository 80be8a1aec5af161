import type { KeyObject, X509Certificate } from 'node:crypto';
import type { PodCertificateRequest, PodCertificateRequestStatus } from '@wherry/api';
import { fieldInvalid, fieldRequired, firstFieldErrors, type FieldError } from '@wherry/apimachinery';
import { decodePem } from '@wherry/basics/pem';
import { readCertificate, type CertificateContent } from '@wherry/pki/read-certificate';

const chainField = 'status.certificateChain';
const minuteMs = 60_000;

/** Checks the certificate chain and the times with which a signer answers a PodCertificateRequest. */
export function issuedCertificateErrors(
  request: PodCertificateRequest,
  requestedKey: KeyObject,
  now: Date,
): FieldError[] {
  const { status = {} } = request;
  const { certificateChain = '' } = status;
  const invalidChain = (detail: string) => [fieldInvalid(chainField, certificateChain, detail)];
  const blocks = decodePem(certificateChain);
  const [first, ...intermediates] = blocks;
  if (first === undefined) return invalidChain('issued certificate chain must contain at least one certificate');
  if (blocks.some(({ label }) => label !== 'CERTIFICATE'))
    return invalidChain('issued certificate chain must consist entirely of CERTIFICATE PEM blocks');
  const leaf = readCertificate(first.base64);
  if (leaf === undefined) return invalidChain('leaf certificate does not parse as valid X.509');
  if (!isSameKey(leaf.publicKey, requestedKey))
    return invalidChain('leaf certificate was not issued to the requested public key');
  const errors = firstFieldErrors(nameErrors(leaf), missingTimes(status));
  if (errors.length > 0) return errors;
  const error = timeError(request, leaf.native, now);
  if (error !== undefined) return [error];
  if (intermediates.some(({ base64 }) => readCertificate(base64) === undefined))
    return invalidChain('intermediate certificate does not parse as valid X.509');
  return [];
}

function isSameKey(key: KeyObject | undefined, other: KeyObject): boolean {
  const encoding = { type: 'spki', format: 'der' } as const;
  return key?.export(encoding).equals(other.export(encoding)) ?? false;
}

function* nameErrors({ names }: CertificateContent): Iterable<FieldError> {
  for (const { type, value, key } of names) {
    const invalid = (detail: string) => fieldInvalid(chainField, value, detail);
    if (type === 'email address' && (key === undefined || value.endsWith('@')))
      yield invalid('leaf certificate should not contain invalid EmailAddress');
    if (type !== 'DNS name') continue;
    if (value === '') yield invalid('leaf certificate should not contain empty DNSName');
    if (value.includes('..')) yield invalid("leaf certificate's DNSName should not contain '..'");
    if (value.startsWith('.') || value.endsWith('.'))
      yield invalid("leaf certificate's DNSName should not start or end with '.'");
  }
}

function* missingTimes(status: PodCertificateRequestStatus): Iterable<FieldError> {
  for (const name of ['notBefore', 'notAfter'] as const) {
    if (!status[name])
      yield fieldRequired(`status.${name}`, 'must be present and consistent with the issued certificate');
  }
  if (!status.beginRefreshAt)
    yield fieldRequired('status.beginRefreshAt', 'must be present and in the range [notbefore+10min, notafter-10min]');
}

function timeError(
  { spec, status = {} }: PodCertificateRequest,
  leaf: X509Certificate,
  now: Date,
): FieldError | undefined {
  const invalid = (name: keyof PodCertificateRequestStatus, detail: string) =>
    fieldInvalid(`status.${name}`, status[name], detail);
  const startMs = Date.parse(status.notBefore ?? '');
  const endMs = Date.parse(status.notAfter ?? '');
  if (startMs !== leaf.validFromDate.getTime())
    return invalid('notBefore', 'must be set to the NotBefore time encoded in the leaf certificate');
  if (Math.abs(startMs - now.getTime()) >= 5 * minuteMs)
    return invalid('notBefore', "must be set to within 5 minutes of kube-apiserver's current time");
  if (endMs !== leaf.validToDate.getTime())
    return invalid('notAfter', 'must be set to the NotAfter time encoded in the leaf certificate');

  const { maxExpirationSeconds = 0 } = spec;
  const lifetimeMs = endMs - startMs;
  const lifetimeNs = lifetimeMs * 1e6;
  if (lifetimeMs < 60 * minuteMs)
    return fieldInvalid(chainField, lifetimeNs, 'leaf certificate lifetime must be >= 1 hour');
  if (lifetimeMs > maxExpirationSeconds * 1000)
    return fieldInvalid(
      chainField,
      lifetimeNs,
      `leaf certificate lifetime must be <= spec.maxExpirationSeconds (${maxExpirationSeconds})`,
    );

  const refreshMs = Date.parse(status.beginRefreshAt ?? '');
  if (refreshMs < startMs + 10 * minuteMs)
    return invalid('beginRefreshAt', 'must be at least 10 minutes after status.notBefore');
  if (refreshMs > endMs - 10 * minuteMs)
    return invalid('beginRefreshAt', 'must be at least 10 minutes before status.notAfter');
  return undefined;
}
