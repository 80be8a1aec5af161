import 'reflect-metadata';
import { type KeyObject, X509Certificate, createPrivateKey, webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import { formatIp, parseIp } from '@wherry/basics';
import { findSigner } from './cluster-keys.ts';
import { distinguishedName } from './names.ts';

/** A certificate and its private key, both PEM. */
export interface KeyPair {
  cert: string;
  key: string;
}

/** Validity of a new CA, as in kubeadm. */
const caValidityDays = 3650;
/** Validity of a certificate that a CA signs, as in kubeadm. */
const certificateValidityDays = 365;
const dayMs = 86_400_000;
/** The time by which certificates are backdated, so that hosts with a slow clock accept them. */
const backdatedMs = 5 * 60_000;

const signingAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

export interface IssueOptions {
  /** Common name of the subject, which is the user name for the apiserver. */
  commonName: string;
  /** Organizations of the subject, which are the user's groups for the apiserver. */
  organizations?: string[];
  dnsNames?: string[];
  ipAddresses?: string[];
  usages: ('client' | 'server')[];
  days?: number;
  now?: Date;
  /**
   * The certificate that the new one replaces (PEM). The new one is valid whenever the old one is, so it also works
   * after a wrong clock has been corrected.
   */
  replaces?: string | undefined;
}

/** Creates a self-signed certificate authority. */
export async function createCa(commonName: string, options: { days?: number; now?: Date } = {}): Promise<KeyPair> {
  const keys = await generateKeys();
  const cert = await x509.X509CertificateGenerator.createSelfSigned(
    {
      serialNumber: randomSerialNumber(),
      name: distinguishedName(commonName),
      keys,
      signingAlgorithm,
      ...validity(options.now, options.days ?? caValidityDays),
      extensions: [
        new x509.BasicConstraintsExtension(true, undefined, true),
        new x509.KeyUsagesExtension(
          x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment | x509.KeyUsageFlags.keyCertSign,
          true,
        ),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
        new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: commonName }]),
      ],
    },
    webcrypto,
  );
  return { cert: toPem(cert), key: await exportKey(keys.privateKey) };
}

/** Creates a key and a certificate signed by `ca`. The apiserver takes user and groups from its subject. */
export async function issue(ca: KeyPair, options: IssueOptions): Promise<KeyPair> {
  const authority = new x509.X509Certificate(ca.cert);
  const signingKey = await importSigningKey(createPrivateKey(ca.key));
  const keys = await generateKeys();
  const names: x509.JsonGeneralName[] = [
    ...(options.dnsNames ?? []).map((value) => ({ type: 'dns' as const, value })),
    ...(options.ipAddresses ?? []).map(ipName),
  ];
  const usages = options.usages.map((usage) => x509.ExtendedKeyUsage[usage === 'client' ? 'clientAuth' : 'serverAuth']);
  const cert = await x509.X509CertificateGenerator.create(
    {
      serialNumber: randomSerialNumber(),
      subject: distinguishedName(options.commonName, options.organizations),
      issuer: authority.subjectName,
      publicKey: keys.publicKey,
      signingKey,
      signingAlgorithm,
      ...validity(options.now, options.days ?? certificateValidityDays, options.replaces),
      extensions: [
        new x509.BasicConstraintsExtension(false, undefined, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment, true),
        new x509.ExtendedKeyUsageExtension(usages),
        await x509.AuthorityKeyIdentifierExtension.create(authority.publicKey, false, webcrypto),
        ...(names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : []),
      ],
    },
    webcrypto,
  );
  return { cert: toPem(cert), key: await exportKey(keys.privateKey) };
}

/**
 * Creates a certificate with the subject, names and usages of an old one, a new key and a longer validity period. Other
 * extensions are not copied, because certificates created by Wherry have none.
 */
export async function renew(old: string, ca: KeyPair, now: Date): Promise<KeyPair> {
  const certificate = new x509.X509Certificate(old);
  const names = certificate.getExtension(x509.SubjectAlternativeNameExtension)?.names.items ?? [];
  const valuesOfType = (type: x509.GeneralNameType): string[] =>
    names.filter((name) => name.type === type).map(({ value }) => value);
  const extendedUsages = certificate.getExtension(x509.ExtendedKeyUsageExtension)?.usages ?? [];
  const usages = (
    [
      ['server', x509.ExtendedKeyUsage.serverAuth],
      ['client', x509.ExtendedKeyUsage.clientAuth],
    ] as const
  ).flatMap(([usage, oid]) => (extendedUsages.includes(oid) ? [usage] : []));
  return issue(ca, {
    commonName: certificate.subjectName.getField('CN').at(-1) ?? '',
    organizations: certificate.subjectName.getField('O'),
    dnsNames: valuesOfType('dns'),
    ipAddresses: valuesOfType('ip'),
    usages,
    now,
    replaces: old,
  });
}

/** Whether the certificate is signed by `ca`, not expired, and valid for everything in `names`. */
export function isUsableCertificate(
  pair: KeyPair,
  ca: KeyPair,
  names: { dnsNames?: string[]; ipAddresses?: string[] },
  now: Date,
) {
  const cert = new X509Certificate(pair.cert);
  return (
    findSigner(pair.cert, ca.cert) !== undefined &&
    cert.checkPrivateKey(createPrivateKey(pair.key)) &&
    cert.validToDate.getTime() > now.getTime() &&
    (names.dnsNames ?? []).every((name) => cert.checkHost(name, { subject: 'never' }) !== undefined) &&
    (names.ipAddresses ?? []).every((ip) => cert.checkIP(ip) !== undefined)
  );
}

/** The library encodes an IPv6 address wrongly if it ends in dotted form, so it gets the canonical form. */
export function ipName(address: string): { type: 'ip'; value: string } {
  const ip = parseIp(address);
  return { type: 'ip', value: ip === undefined ? address : formatIp(ip) };
}

async function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, ['sign', 'verify']);
}

async function importSigningKey(key: KeyObject): Promise<webcrypto.CryptoKey> {
  const der = key.export({ type: 'pkcs8', format: 'der' });
  return webcrypto.subtle.importKey('pkcs8', der, { name: 'ECDSA', namedCurve: 'P-256' }, false, ['sign']);
}

async function exportKey(key: webcrypto.CryptoKey): Promise<string> {
  const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', key));
  return createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })
    .export({ type: 'sec1', format: 'pem' })
    .toString();
}

/** Creates a random serial number. RFC 5280 requires a positive number of at most 20 octets. */
export function randomSerialNumber(): string {
  const octets = webcrypto.getRandomValues(new Uint8Array(16));
  octets[0] = (octets[0]! & 0x7f) | 0x40;
  return Buffer.from(octets).toString('hex');
}

function validity(now: Date | undefined, days: number, replaces?: string): { notBefore: Date; notAfter: Date } {
  const from = (now ?? new Date()).getTime();
  const old = replaces === undefined ? undefined : new X509Certificate(replaces);
  return {
    notBefore: new Date(Math.min(from - backdatedMs, old?.validFromDate.getTime() ?? Infinity)),
    notAfter: new Date(Math.max(from + days * dayMs, old?.validToDate.getTime() ?? 0)),
  };
}

export function toPem(cert: { toString(format: 'pem'): string }): string {
  return `${cert.toString('pem')}\n`;
}
