import type { X509Certificate } from 'node:crypto';
import { AsnConvert } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import { checkKeyEncoding, isStrongSignature, rsaKey } from './algorithms.ts';
import { childrenOf, contentOf, type Element, firstElement, hex, tags } from './elements.ts';
import { type NameConstraints, parseNameConstraints } from './name-constraints.ts';
import { type Name, parseName } from './names.ts';

/** The parts of a certificate that decide about a chain. Node's class has no access to most extensions. */
export interface ParsedCertificate {
  readonly native: X509Certificate;
  /** The encoded names, because Go compares them byte by byte. */
  readonly subject: string;
  readonly issuer: string;
  /** The size of an RSA key, or 0 for another type. */
  readonly rsaBits: number;
  readonly hasStrongSignature: boolean;
  readonly hasUnhandledExtension: boolean;
  /** Certificates of version 1 have no extensions. They can sign only as a part of the bundle. */
  readonly canSign: boolean;
  readonly basicConstraints: x509.BasicConstraints | undefined;
  readonly extendedUsages: readonly string[];
  readonly names: readonly Name[];
  readonly nameConstraints: NameConstraints | undefined;
  /** The encoded identifiers of the policies, in hexadecimal. */
  readonly policies: readonly string[];
  readonly policyMappings: readonly Readonly<Record<'issuerDomainPolicy' | 'subjectDomainPolicy', string>>[];
  /** The number of certificates after which each rule for policies begins to apply. */
  readonly policyLimits: Readonly<Record<'explicit' | 'noMapping' | 'noAny', number>>;
}

type Extensions = ReadonlyMap<string, x509.Extension>;

/** These may always be critical. Names and their constraints may be if Go knows their types. */
const handledExtensions = [
  x509.id_ce_basicConstraints,
  x509.id_ce_keyUsage,
  x509.id_ce_extKeyUsage,
  x509.id_ce_cRLDistributionPoints,
  x509.id_ce_certificatePolicies,
  x509.id_ce_policyMappings,
  x509.id_ce_policyConstraints,
  x509.id_ce_inhibitAnyPolicy,
];

/** @throws {Error} for a certificate that Go does not parse */
export function parseCertificate(native: X509Certificate): ParsedCertificate {
  const { tbsCertificate: content, signatureAlgorithm } = AsnConvert.parse(native.raw, x509.Certificate);
  if (x509.Version[content.version] === undefined) throw new Error('invalid version');
  if (native.serialNumber.startsWith('-')) throw new Error('negative serial number');
  checkKeyEncoding(content.subjectPublicKeyInfo);
  const isRsa = content.subjectPublicKeyInfo.algorithm.algorithm === rsaKey;
  const isVersion3 = content.version === x509.Version.v3;
  const listed = isVersion3 ? [...(content.extensions ?? [])] : [];
  const extensions = new Map(listed.map((extension) => [extension.extnID, extension]));
  if (extensions.size < listed.length) throw new Error('certificate contains duplicate extensions');
  checkUnusedExtensions(extensions);
  const basicConstraints = decode(extensions, x509.id_ce_basicConstraints, x509.BasicConstraints);
  if ((basicConstraints?.pathLenConstraint ?? 0) < 0) throw new Error('invalid basic constraints');
  const usages = decode(extensions, x509.id_ce_keyUsage, x509.KeyUsage)?.toJSON() ?? [];
  const names = itemsOf(extensions, x509.id_ce_subjectAltName, 'subject alternative names').flatMap(parseName);
  const nameConstraints = extensions.has(x509.id_ce_nameConstraints)
    ? parseNameConstraints(itemsOf(extensions, x509.id_ce_nameConstraints, 'NameConstraints extension'))
    : undefined;
  const handled = new Set<string>(handledExtensions);
  if (names.length > 0) handled.add(x509.id_ce_subjectAltName);
  if (!nameConstraints?.hasUnknownType) handled.add(x509.id_ce_nameConstraints);
  return {
    native,
    subject: hex(AsnConvert.serialize(content.subject)),
    issuer: hex(AsnConvert.serialize(content.issuer)),
    rsaBits: isRsa ? (native.publicKey.asymmetricKeyDetails?.modulusLength ?? 0) : 0,
    hasStrongSignature: isStrongSignature(signatureAlgorithm),
    hasUnhandledExtension: listed.some(({ extnID, critical }) => critical && !handled.has(extnID)),
    canSign: (basicConstraints?.cA ?? !isVersion3) && (usages.length === 0 || usages.includes('keyCertSign')),
    basicConstraints,
    extendedUsages: [...(decode(extensions, x509.id_ce_extKeyUsage, x509.ExtendedKeyUsage) ?? [])],
    names,
    nameConstraints,
    ...parsePolicies(extensions),
  };
}

function parsePolicies(
  extensions: Extensions,
): Pick<ParsedCertificate, 'policies' | 'policyMappings' | 'policyLimits'> {
  const part = 'certificate policies';
  const policyAt = (item: Element, index: number): string =>
    contentOf(childrenOf(item, part)[index], part, tags.identifier).toString('hex');
  const policies = itemsOf(extensions, x509.id_ce_certificatePolicies, part).map((item) => policyAt(item, 0));
  if (new Set(policies).size < policies.length) throw new Error(`invalid ${part}`);
  const limits = decode(extensions, x509.id_ce_policyConstraints, x509.PolicyConstraints);
  return {
    policies,
    policyMappings: itemsOf(extensions, x509.id_ce_policyMappings, part).map((item) => ({
      issuerDomainPolicy: policyAt(item, 0),
      subjectDomainPolicy: policyAt(item, 1),
    })),
    policyLimits: {
      explicit: limitOf(limits?.requireExplicitPolicy),
      noMapping: limitOf(limits?.inhibitPolicyMapping),
      noAny: limitOf(decode(extensions, x509.id_ce_inhibitAnyPolicy, x509.InhibitAnyPolicy)?.value),
    },
  };
}

/** These extensions do not decide about a chain, but Go rejects a certificate in which they are malformed. */
function checkUnusedExtensions(extensions: Extensions): void {
  for (const { id, part, tag } of [
    { id: x509.id_ce_subjectKeyIdentifier, part: 'subject key identifier', tag: tags.octets },
    { id: x509.id_ce_authorityKeyIdentifier, part: 'authority key identifier', tag: tags.sequence },
    { id: x509.id_pe_authorityInfoAccess, part: 'authority info access', tag: tags.sequence },
  ]) {
    const extension = extensions.get(id);
    if (extension?.critical) throw new Error(`${part} incorrectly marked critical`);
    if (extension !== undefined) contentOf(elementOf(extension, part), part, tag);
  }
  const access = 'authority info access';
  for (const item of itemsOf(extensions, x509.id_pe_authorityInfoAccess, access))
    contentOf(childrenOf(item, access)[0], access, tags.identifier);
  const point = 'CRL distribution point';
  for (const item of itemsOf(extensions, x509.id_ce_cRLDistributionPoints, point)) {
    const [name] = childrenOf(item, point);
    if (name?.tag === tags.firstField) contentOf(firstElement(name.content, point), point, tags.firstField);
  }
}

function decode<T>(extensions: Extensions, id: string, type: new () => T): T | undefined {
  const encoded = extensions.get(id)?.extnValue;
  return encoded && AsnConvert.parse(encoded, type);
}

/** Returns the items of an extension that is a sequence, without decoding them. */
function itemsOf(extensions: Extensions, id: string, part: string): Element[] {
  const extension = extensions.get(id);
  return extension === undefined ? [] : childrenOf(elementOf(extension, part), part);
}

function elementOf({ extnValue }: x509.Extension, part: string): Element {
  return firstElement(Buffer.from(extnValue.buffer), part);
}

const limitOf = (bytes: ArrayBuffer | undefined): number => (bytes ? Number.parseInt(hex(bytes), 16) : Infinity);
