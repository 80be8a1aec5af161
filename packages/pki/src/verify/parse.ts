import type { X509Certificate } from 'node:crypto';
import { AsnConvert } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

/** The parts of a certificate that decide about a chain. Node's class has no access to most extensions. */
export interface ParsedCertificate {
  readonly native: X509Certificate;
  /** The encoded names, because Go compares them byte by byte. */
  readonly subject: string;
  readonly issuer: string;
  readonly hasStrongSignature: boolean;
  readonly hasUnhandledExtension: boolean;
  /** Certificates of version 1 have no extensions. They can sign only as a part of the bundle. */
  readonly canSign: boolean;
  readonly basicConstraints: x509.BasicConstraints | undefined;
  readonly extendedUsages: readonly string[];
  readonly names: readonly Name[];
  readonly permittedNames: readonly Name[];
  readonly excludedNames: readonly Name[];
  readonly policies: readonly string[];
  readonly policyMappings: readonly x509.PolicyMapping[];
  /** The number of certificates after which each rule for policies begins to apply. */
  readonly policyLimits: Readonly<Record<'explicit' | 'noMapping' | 'noAny', number>>;
}

export interface Name {
  readonly type: (typeof nameTypes)[keyof typeof nameTypes];
  readonly value: string;
}

const nameTypes = {
  dNSName: 'DNS name',
  iPAddress: 'IP address',
  rfc822Name: 'email address',
  uniformResourceIdentifier: 'URI',
} as const;
/** RSA and ECDSA with SHA-256, SHA-384 or SHA-512, and Ed25519. */
const strongAlgorithms = /^1\.(2\.840\.113549\.1\.1\.1[123]|2\.840\.10045\.4\.3\.[234]|3\.101\.112)$/;
const rsaPss = '1.2.840.113549.1.1.10';
/** The parameters of RSA-PSS begin with the identifier of its hash function. */
const strongPssParameters = /^30..a0..30..060960864801650304020[123]/;

/** @throws {Error} for a certificate that Go does not parse */
export function parseCertificate(native: X509Certificate): ParsedCertificate {
  const { tbsCertificate: content, signatureAlgorithm: signature } = AsnConvert.parse(native.raw, x509.Certificate);
  const unread = new Map([...(content.extensions ?? [])].map((extension) => [extension.extnID, extension]));
  if (unread.size < (content.extensions?.length ?? 0)) throw new Error('certificate contains duplicate extensions');
  if (native.serialNumber.startsWith('-')) throw new Error('negative serial number');
  const read = <T>(id: string, type: new () => T, isUnderstood: (value: T) => boolean = () => true): T | undefined => {
    const encoded = unread.get(id)?.extnValue;
    const value = encoded && AsnConvert.parse(encoded, type);
    if (value !== undefined && isUnderstood(value)) unread.delete(id);
    return value;
  };
  const basicConstraints = read(x509.id_ce_basicConstraints, x509.BasicConstraints);
  const usages = read(x509.id_ce_keyUsage, x509.KeyUsage)?.toJSON() ?? [];
  const constraints = read(x509.id_ce_nameConstraints, x509.NameConstraints, (all) =>
    [...(all.permittedSubtrees ?? []), ...(all.excludedSubtrees ?? [])].every(({ base }) => namesOf(base).length > 0),
  );
  const limits = read(x509.id_ce_policyConstraints, x509.PolicyConstraints);
  const policies = read(x509.id_ce_certificatePolicies, x509.CertificatePolicies) ?? [];
  unread.delete(x509.id_ce_cRLDistributionPoints);
  return {
    native,
    subject: hex(AsnConvert.serialize(content.subject)),
    issuer: hex(AsnConvert.serialize(content.issuer)),
    hasStrongSignature:
      signature.algorithm === rsaPss
        ? strongPssParameters.test(hex(signature.parameters))
        : strongAlgorithms.test(signature.algorithm),
    canSign:
      (basicConstraints?.cA ?? content.version !== x509.Version.v3) &&
      (usages.length === 0 || usages.includes('keyCertSign')),
    basicConstraints,
    extendedUsages: [...(read(x509.id_ce_extKeyUsage, x509.ExtendedKeyUsage) ?? [])],
    names: [...(read(x509.id_ce_subjectAltName, x509.SubjectAlternativeName) ?? [])].flatMap(namesOf),
    permittedNames: [...(constraints?.permittedSubtrees ?? [])].flatMap(({ base }) => namesOf(base)),
    excludedNames: [...(constraints?.excludedSubtrees ?? [])].flatMap(({ base }) => namesOf(base)),
    policies: [...policies].map(({ policyIdentifier }) => policyIdentifier),
    policyMappings: [...(read(x509.id_ce_policyMappings, x509.PolicyMappings) ?? [])],
    policyLimits: {
      explicit: limitOf(limits?.requireExplicitPolicy),
      noMapping: limitOf(limits?.inhibitPolicyMapping),
      noAny: limitOf(read(x509.id_ce_inhibitAnyPolicy, x509.InhibitAnyPolicy)?.value),
    },
    hasUnhandledExtension: unread.values().some(({ critical }) => critical),
  };
}

/** Returns nothing for types of names that Go does not know. */
function namesOf(name: x509.GeneralName): Name[] {
  return Object.entries(nameTypes).flatMap(([field, type]) => {
    const value = name[field as keyof typeof nameTypes];
    return value === undefined ? [] : [{ type, value }];
  });
}

const hex = (bytes: ArrayBuffer | null | undefined): string => (bytes ? Buffer.from(bytes).toString('hex') : '');
const limitOf = (bytes: ArrayBuffer | undefined): number => (bytes ? Number.parseInt(hex(bytes), 16) : Infinity);
