import 'reflect-metadata';
import { createPrivateKey, webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import { parseIp } from '@wherry/basics';
import { type KeyPair, ipName, toPem, randomSerialNumber } from './certificate.ts';
import { distinguishedName, nameOf } from './names.ts';

/** Content of a PKCS #10 certificate request. */
export interface CertificateRequest {
  readonly commonName: string;
  readonly organizations: readonly string[];
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly emailAddresses: readonly string[];
  readonly uris: readonly string[];
}

export interface SignOptions {
  /** Key usages under their names in the Kubernetes API: `client auth`, `digital signature`, ... */
  readonly usages: readonly string[];
  readonly notBefore: Date;
  /** End of the validity. It is shortened if the CA certificate expires earlier. */
  readonly notAfter: Date;
  /** Replaces the subject and the names of the request. The requests of pods have none. */
  readonly identity?: Pick<CertificateRequest, 'commonName' | 'dnsNames' | 'uris'>;
}

/** Limit for the size of a request. Real requests are much smaller. */
const maxRequestBytes = 64 * 1024;
const wrongBlock = 'PEM block type must be CERTIFICATE REQUEST';
const subjectAlternativeNameOid = '2.5.29.17';
/** The attributes of a subject that upstream signs, in its order. The numbers are street and postal code. */
const repeatedAttributes = ['C', 'ST', 'L', '2.5.4.9', '2.5.4.17', 'O', 'OU'];
/** Only the last common name and the last serial number are signed. */
const singleAttributes = ['CN', '2.5.4.5'];
const signedNameTypes: readonly x509.GeneralNameType[] = ['dns', 'ip', 'email', 'url'];

const { KeyUsageFlags, ExtendedKeyUsage } = x509;
const keyUsages: Readonly<Record<string, number>> = {
  signing: KeyUsageFlags.digitalSignature,
  'digital signature': KeyUsageFlags.digitalSignature,
  'content commitment': KeyUsageFlags.nonRepudiation,
  'key encipherment': KeyUsageFlags.keyEncipherment,
  'key agreement': KeyUsageFlags.keyAgreement,
  'data encipherment': KeyUsageFlags.dataEncipherment,
  'cert sign': KeyUsageFlags.keyCertSign,
  'crl sign': KeyUsageFlags.cRLSign,
  'encipher only': KeyUsageFlags.encipherOnly,
  'decipher only': KeyUsageFlags.decipherOnly,
};
const extendedUsages: Readonly<Record<string, string>> = {
  any: '2.5.29.37.0',
  'server auth': ExtendedKeyUsage.serverAuth,
  'client auth': ExtendedKeyUsage.clientAuth,
  'code signing': ExtendedKeyUsage.codeSigning,
  'email protection': ExtendedKeyUsage.emailProtection,
  's/mime': ExtendedKeyUsage.emailProtection,
  'ipsec end system': '1.3.6.1.5.5.7.3.5',
  'ipsec tunnel': '1.3.6.1.5.5.7.3.6',
  'ipsec user': '1.3.6.1.5.5.7.3.7',
  timestamping: ExtendedKeyUsage.timeStamping,
  'ocsp signing': ExtendedKeyUsage.ocspSigning,
  'microsoft sgc': '1.3.6.1.4.1.311.10.3.3',
  'netscape sgc': '2.16.840.1.113730.4.1',
};

/**
 * Reads a certificate request and verifies its signature. @throws {Error} if the text is not a PEM certificate request,
 * or is not signed with the key that it contains
 */
export async function readCertificateRequest(text: string): Promise<CertificateRequest> {
  const request = await parseRequest(text);
  const attributes = subjectOf(request);
  const names = alternativeNames(request);
  const valuesOfType = (type: x509.GeneralNameType) =>
    names.filter((name) => name.type === type).map(({ value }) => value);
  return {
    commonName: attributes.getField('CN').at(-1) ?? '',
    organizations: attributes.getField('O'),
    dnsNames: valuesOfType('dns'),
    ipAddresses: valuesOfType('ip'),
    emailAddresses: valuesOfType('email'),
    uris: valuesOfType('url'),
  };
}

/** Returns a function that looks up an attribute in the subject of a request, by its short name or its OID. */
export async function readRequestSubject(text: string): Promise<(attribute: string) => string[]> {
  const subject = subjectOf(await parseRequest(text));
  return (attribute) => subject.getField(attribute);
}

/** Returns the reason why the API rejects a certificate request, or undefined if it is valid. */
export async function certificateRequestError(text: string): Promise<string | undefined> {
  if (/-----BEGIN ([A-Z ]+)-----/.exec(text)?.[1] !== 'CERTIFICATE REQUEST') return wrongBlock;
  try {
    await readCertificateRequest(text);
    return undefined;
  } catch (error) {
    return `x509: ${(error as Error).message}`;
  }
}

/**
 * Signs a certificate for the key of a request, with the identity that `readCertificateRequest` returns. Other kinds of
 * names and other extensions are ignored.
 * @returns PEM
 */
export async function signCertificateRequest(ca: KeyPair, text: string, options: SignOptions): Promise<string> {
  const request = await parseRequest(text);
  const authority = new x509.X509Certificate(ca.cert);
  const { signingKey, signingAlgorithm } = await importCaKey(ca.key);
  const flags = options.usages.reduce((all, usage) => all | (lookUp(keyUsages, usage) ?? 0), 0);
  const extended = options.usages.map((usage) => lookUp(extendedUsages, usage)).filter((usage) => usage !== undefined);
  const unknown = options.usages.find(
    (usage) => !Object.hasOwn(keyUsages, usage) && !Object.hasOwn(extendedUsages, usage),
  );
  if (unknown !== undefined) throw new Error(`unrecognized usage values: ${JSON.stringify([unknown])}`);
  const { identity } = options;
  const names = identity ? namesOfIdentity(identity) : alternativeNames(request);
  const certificate = await x509.X509CertificateGenerator.create(
    {
      serialNumber: randomSerialNumber(),
      subject: identity ? distinguishedName(identity.commonName) : subjectOf(request),
      issuer: authority.subjectName,
      publicKey: request.publicKey,
      signingKey,
      signingAlgorithm,
      notBefore: options.notBefore,
      notAfter: options.notAfter < authority.notAfter ? options.notAfter : authority.notAfter,
      extensions: [
        ...(flags === 0 ? [] : [new x509.KeyUsagesExtension(flags, true)]),
        ...(extended.length === 0 ? [] : [new x509.ExtendedKeyUsageExtension(extended)]),
        new x509.BasicConstraintsExtension(false, undefined, true),
        await x509.AuthorityKeyIdentifierExtension.create(authority.publicKey, false, webcrypto),
        ...(names.length === 0
          ? []
          : [new x509.SubjectAlternativeNameExtension(names.map(({ type, value }) => ({ type, value })))]),
      ],
    },
    webcrypto,
  );
  return toPem(certificate);
}

/** Creates a key and a certificate request for it, both PEM. */
export async function createCertificateRequest(
  subject: { commonName: string; organizations?: readonly string[] },
  names: { dnsNames?: readonly string[]; ipAddresses?: readonly string[] } = {},
): Promise<{ request: string; key: string }> {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256' };
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const alternative: x509.JsonGeneralName[] = [
    ...(names.dnsNames ?? []).map((value) => ({ type: 'dns' as const, value })),
    ...(names.ipAddresses ?? []).map(ipName),
  ];
  const request = await x509.Pkcs10CertificateRequestGenerator.create(
    {
      name: distinguishedName(subject.commonName, subject.organizations),
      keys,
      signingAlgorithm: { ...algorithm, hash: 'SHA-256' },
      extensions: alternative.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(alternative)],
    },
    webcrypto,
  );
  const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey));
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' }).export({ type: 'sec1', format: 'pem' });
  return { request: `${request.toString('pem')}\n`, key: key.toString() };
}

async function parseRequest(text: string): Promise<x509.Pkcs10CertificateRequest> {
  if (text.length > maxRequestBytes) throw new Error('the certificate request is too large');
  // Parsers skip different malformed blocks, so an approver could see another request than the signer.
  if (text.split(/BEGIN (?:NEW )?CERTIFICATE REQUEST/).length > 2)
    throw new Error('the text contains more than one certificate request');
  const block =
    /-----BEGIN (?:NEW )?CERTIFICATE REQUEST-----([A-Za-z0-9+/=\s]+)-----END (?:NEW )?CERTIFICATE REQUEST-----/.exec(
      text,
    );
  if (block === null) throw new Error(wrongBlock);
  const request = new x509.Pkcs10CertificateRequest(Buffer.from(block[1]!, 'base64'));
  if (!(await request.verify(webcrypto))) throw new Error('signature verification failure');
  return request;
}

/** Encodes the subject again from its decoded values, because another parser may read the original bytes differently. */
function subjectOf({ subjectName }: x509.Pkcs10CertificateRequest): x509.Name {
  const attributesOf = (type: string) => subjectName.getField(type).map((value) => [type, value] as const);
  return nameOf([
    ...repeatedAttributes.flatMap(attributesOf),
    ...singleAttributes.flatMap((type) => attributesOf(type).slice(-1)),
  ]);
}

function alternativeNames(request: x509.Pkcs10CertificateRequest): readonly x509.GeneralName[] {
  const extension = request.extensions.find(({ type }) => type === subjectAlternativeNameOid);
  if (!(extension instanceof x509.SubjectAlternativeNameExtension)) return [];
  const names = extension.names.items.filter(({ type }) => signedNameTypes.includes(type));
  for (const { type, value } of names) {
    const isValid = type === 'ip' ? parseIp(value) !== undefined : /^[ -~]*$/.test(value);
    if (!isValid) throw new Error(`subjectAltName ${JSON.stringify(value)} is malformed`);
  }
  return names;
}

function namesOfIdentity({ dnsNames, uris }: NonNullable<SignOptions['identity']>): x509.GeneralName[] {
  return [
    ...dnsNames.map((name) => new x509.GeneralName('dns', name)),
    ...uris.map((uri) => new x509.GeneralName('url', uri)),
  ];
}

function lookUp<T>(table: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(table, key) ? table[key] : undefined;
}

/**
 * Imports the private key of a CA. It is an RSA key if kubeadm created the CA, and an elliptic curve key if Wherry did.
 */
async function importCaKey(text: string) {
  const key = createPrivateKey(text);
  const der = key.export({ type: 'pkcs8', format: 'der' });
  const curve = { prime256v1: 'P-256', secp384r1: 'P-384', secp521r1: 'P-521' }[
    key.asymmetricKeyDetails?.namedCurve ?? ''
  ];
  const algorithm =
    curve === undefined
      ? { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' }
      : { name: 'ECDSA', namedCurve: curve, hash: 'SHA-256' };
  const signingKey = await webcrypto.subtle.importKey('pkcs8', der, algorithm, false, ['sign']);
  return { signingKey, signingAlgorithm: algorithm };
}
