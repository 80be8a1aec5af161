import { X509Certificate, createPrivateKey } from 'node:crypto';
import { isIP } from 'node:net';

/** A certificate and its private key (PEM), with the properties that decide when it must be replaced. */
export interface CertificateWithKey {
  readonly cert: string;
  readonly key: string;
  readonly commonName: string;
  /** Start of the validity period, in milliseconds since the epoch. */
  readonly notBeforeMs: number;
  /** End of the validity period, in milliseconds since the epoch. */
  readonly notAfterMs: number;
  /** Whether the certificate is valid for this DNS name or IP address. */
  covers(nameOrAddress: string): boolean;
}

/** @throws {Error} if the certificate or the key is invalid, or if they do not belong together */
export function parseCertificate(pair: { readonly cert: string; readonly key: string }): CertificateWithKey {
  const certificate = new X509Certificate(pair.cert);
  if (!certificate.checkPrivateKey(createPrivateKey(pair.key)))
    throw new Error('the private key does not match the certificate');
  return {
    cert: pair.cert,
    key: pair.key,
    commonName: /^CN=(.*)$/m.exec(certificate.subject)?.[1] ?? '',
    notBeforeMs: certificate.validFromDate.getTime(),
    notAfterMs: certificate.validToDate.getTime(),
    covers: (text) =>
      (isIP(text) === 0 ? certificate.checkHost(text, { subject: 'never' }) : certificate.checkIP(text)) !== undefined,
  };
}

/**
 * Returns the time at which to request the next certificate: after 70 to 90 % of the lifetime of the current one. The
 * random part prevents nodes that joined together from renewing at the same time.
 * @param random a number from 0 (inclusive) to 1 (exclusive)
 * @param sinceMs time at which the certificate was issued, which is a little later than its notBefore
 */
export function certificateRenewalTime(
  { notBeforeMs, notAfterMs }: Pick<CertificateWithKey, 'notBeforeMs' | 'notAfterMs'>,
  random: number,
  sinceMs: number = notBeforeMs,
): number {
  const start = Math.min(Math.max(notBeforeMs, sinceMs), notAfterMs);
  return start + (notAfterMs - start) * (0.7 + 0.2 * random);
}

/** Time by which the clock of this host may be behind that of the signer. */
const clockToleranceMs = 3_600_000;

export function isValidAt({ notBeforeMs, notAfterMs }: CertificateWithKey, nowMs: number): boolean {
  return nowMs >= notBeforeMs - clockToleranceMs && nowMs < notAfterMs;
}

/** @throws {Error} if a certificate that was just signed is not valid by the clock of this host */
export function checkValidAt(certificate: CertificateWithKey, nowMs: number): void {
  if (isValidAt(certificate, nowMs)) return;
  const [from, to] = [certificate.notBeforeMs, certificate.notAfterMs].map((ms) => new Date(ms).toISOString());
  throw new Error(
    `the new certificate is valid from ${from} to ${to}: compare the clocks of this host and the control planes`,
  );
}
