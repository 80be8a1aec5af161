import { X509Certificate, createHash } from 'node:crypto';
import { join } from 'node:path';
import { certificateProblem, pemFileProblem } from '@wherry/basics';
import { parseKubeconfig } from '@wherry/client';
import { findSigner } from '@wherry/pki/cluster-keys';
import type { ClusterPaths } from '../host/paths.ts';
import { readFileIfExists } from '../host/processes/proc.ts';
import {
  certificateAuthorities,
  type CertificateAuthorityName,
  type KnownCertificate,
  knownCertificates,
} from './known-certificates.ts';

const dayMs = 86_400_000;
const yearMs = 365 * dayMs;
/** Share of its lifetime that a certificate has left when it is renewed. */
const dueShare = 1 / 3;
/** Hosts differ by up to this share, so that control planes do not restart their apiservers at the same time. */
const spreadShare = 0.05;
/** Certificates with less than this share left are renewed along with one that is due, which saves restarts. */
const nearlyDueShare = 2 / 3;

export interface FoundCertificate {
  readonly known: KnownCertificate;
  /** The certificate (PEM); undefined if it is missing. */
  readonly cert: string | undefined;
  readonly expires: Date | undefined;
  readonly problem?: string | undefined;
}
export interface FoundAuthority {
  readonly name: CertificateAuthorityName;
  /** The certificate (PEM); undefined if it is missing. */
  readonly cert: string | undefined;
  readonly expires: Date | undefined;
  /** Whether the private key of the CA is on this host, so that it can sign certificates. */
  readonly signs: boolean;
}
export interface HostCertificates {
  readonly certificates: readonly FoundCertificate[];
  readonly authorities: readonly FoundAuthority[];
}

/**
 * Reads the certificates that this host has, and those that it should have as a control plane or worker. Missing
 * certificates are included without a date.
 */
export function findCertificates(paths: ClusterPaths): HostCertificates {
  const found: FoundAuthority[] = [];
  for (const name of Object.keys(certificateAuthorities) as CertificateAuthorityName[])
    found.push(readAuthority(paths, name));
  const isControlPlane = found.some(({ signs }) => signs);
  const certificates: FoundCertificate[] = [];
  for (const known of knownCertificates) {
    const one = readCertificate(paths, known);
    const expected = known.optional !== true && (isControlPlane || !known.controlPlane);
    if (one.cert !== undefined || one.problem !== undefined || expected) certificates.push(one);
  }
  return {
    certificates,
    // A worker has only the CA certificate of the cluster, so the other CAs are left out there.
    authorities: found.filter(({ expires }) => isControlPlane || expires !== undefined),
  };
}

function readAuthority(paths: ClusterPaths, name: CertificateAuthorityName): FoundAuthority {
  const path = join(paths.pki, certificateAuthorities[name].path);
  // A damaged authority counts as missing. The check of the host's files reports it.
  const cert = certificateProblem(`${path}.crt`) === undefined ? readFileIfExists(`${path}.crt`) : undefined;
  return {
    name,
    cert,
    expires: cert === undefined ? undefined : expiryOf(cert),
    signs: cert !== undefined && pemFileProblem(`${path}.key`) === undefined,
  };
}

function readCertificate(paths: ClusterPaths, known: KnownCertificate): FoundCertificate {
  try {
    const cert = readPem(paths, known);
    return { known, cert, expires: cert === undefined ? undefined : expiryOf(cert) };
  } catch (error) {
    return { known, cert: undefined, expires: undefined, problem: (error as Error).message };
  }
}

function expiryOf(pem: string): Date {
  return new X509Certificate(pem).validToDate;
}

/** @returns undefined if the certificate is missing, or if a kubeconfig refers to other files */
function readPem(paths: ClusterPaths, known: KnownCertificate): string | undefined {
  const text = readFileIfExists(certificatePath(paths, known));
  if (text === undefined || known.storage.as !== 'kubeconfig') return text;
  const data = parseKubeconfig(text, paths.config).users?.[0]?.user['client-certificate-data'];
  return data === undefined || data === '' ? undefined : Buffer.from(data, 'base64').toString('utf8');
}

/** Returns the file that contains a certificate. */
export function certificatePath(paths: ClusterPaths, { storage }: KnownCertificate): string {
  if (storage.as === 'pair') return join(paths.pki, `${storage.path}.crt`);
  return join(storage.as === 'kubelet' ? join(paths.state, 'kubelet', 'pki') : paths.config, storage.file);
}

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
  return findSigner(cert, authority.cert) !== undefined;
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
