import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { certificateProblem, pemFileProblem } from '@wherry/basics';
import { parseKubeconfig } from '@wherry/client';
import type { ClusterPaths } from '../host/paths.ts';
import { readFileIfExists } from '../host/processes/proc.ts';
import {
  certificateAuthorities,
  type CertificateAuthorityName,
  type KnownCertificate,
  knownCertificates,
} from './known-certificates.ts';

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
