import { createHash, X509Certificate } from 'node:crypto';
import type { FoundAuthority, FoundCertificate, HostCertificates } from './find-certificates.ts';

const dayMs = 86_400_000;
const yearMs = 365 * dayMs;
/** Share of its lifetime that a certificate has left when it is renewed. */
const dueShare = 1 / 3;
/** Hosts differ by up to this share, so that control planes do not restart their apiservers at the same time. */
const spreadShare = 0.05;
/** Certificates with less than this share left are renewed along with one that is due, which saves restarts. */
const nearlyDueShare = 2 / 3;

/** Returns the certificates that this host must renew now. */
export function dueCertificates(found: HostCertificates, nodeName: string, now: Date): FoundCertificate[] {
  const spread = (createHash('sha256').update(nodeName).digest().readUInt8() / 255) * spreadShare;
  const renewable = found.certificates.flatMap((one) => {
    const authority = found.authorities.find(({ name }) => name === one.known.authority);
    const share = authority === undefined ? undefined : remainingShare(one, authority, now);
    return share === undefined ? [] : [{ one, share }];
  });
  if (!renewable.some(({ share }) => share < dueShare + spread)) return [];
  return renewable.filter(({ share }) => share < nearlyDueShare).map(({ one }) => one);
}

/** Whether the certificate is one that Wherry issues: it has a P-256 key, and this authority has signed it. */
export function isOwnCertificate(cert: string, authority: FoundAuthority | undefined): boolean {
  const certificate = new X509Certificate(cert);
  if (authority?.cert === undefined || certificate.publicKey.asymmetricKeyDetails?.namedCurve !== 'prime256v1')
    return false;
  return certificate.verify(new X509Certificate(authority.cert).publicKey);
}

export function isValidAt(cert: string, now: Date): boolean {
  const { validFromDate, validToDate } = new X509Certificate(cert);
  return validFromDate <= now && now < validToDate;
}

/** Returns the share of its lifetime that a certificate has left, or undefined if this host must not renew it. */
function remainingShare({ known, cert }: FoundCertificate, authority: FoundAuthority, now: Date): number | undefined {
  if (cert === undefined || authority.cert === undefined || !isOwnCertificate(cert, authority)) return undefined;
  if (!authority.signs && known.name !== 'kube-proxy.kubeconfig') return undefined;
  // Either the clock is wrong or the authority has expired. A new certificate helps in neither case.
  if (!isValidAt(authority.cert, now)) return undefined;
  // The kubelet renews its certificates itself, as long as it has a valid client certificate.
  if (known.storage.as === 'kubelet')
    return known.name === 'kubelet-client-current' && !isValidAt(cert, now) ? 0 : undefined;
  const { validFromDate: from, validToDate: to } = new X509Certificate(cert);
  // A certificate that the cluster signs ends with the authority at the latest.
  if (to >= new X509Certificate(authority.cert).validToDate) return undefined;
  // A renewed certificate keeps its start, so its period can be longer than a year.
  return (to.getTime() - now.getTime()) / Math.min(yearMs, to.getTime() - from.getTime());
}
