import type { KeyObject } from 'node:crypto';
import type { AlgorithmIdentifier, SubjectPublicKeyInfo } from '@peculiar/asn1-x509';
import { hex, tags } from './elements.ts';

export const rsaKey = '1.2.840.113549.1.1.1';
const ellipticKey = '1.2.840.10045.2.1';
/** The encoded identifiers of P-224, P-256, P-384 and P-521. */
const curves = ['06052b81040021', '06082a8648ce3d030107', '06052b81040022', '06052b81040023'];
const uncompressedPoint = 4;
/** RSA and ECDSA with SHA-256, SHA-384 or SHA-512, and Ed25519. */
const strongAlgorithms = /^1\.(2\.840\.113549\.1\.1\.1[123]|2\.840\.10045\.4\.3\.[234]|3\.101\.112)$/;
const rsaPss = '1.2.840.113549.1.1.10';
/** Go knows RSA-PSS only with one hash function for the message and the mask, and a salt as long as its result. */
const pssParameters = [
  { sha2: '01', saltBytes: 32 },
  { sha2: '02', saltBytes: 48 },
  { sha2: '03', saltBytes: 64 },
].map(({ sha2, saltBytes }) => {
  const hash = `30..06096086480165030402${sha2}(0500)?`;
  const mask = `30..06092a864886f70d010108${hash}`;
  const usualTrailer = 'a303020101';
  return new RegExp(`^30..a0..${hash}a1..${mask}a2030201${saltBytes.toString(16)}(${usualTrailer})?$`);
});

export function isStrongSignature({ algorithm, parameters }: AlgorithmIdentifier): boolean {
  if (algorithm === rsaPss) return pssParameters.some((pattern) => pattern.test(hex(parameters)));
  return strongAlgorithms.test(algorithm);
}

/** @throws {Error} for a key that OpenSSL parses and Go does not */
export function checkKeyEncoding({
  algorithm: { algorithm, parameters },
  subjectPublicKey,
}: SubjectPublicKeyInfo): void {
  if (algorithm === rsaKey && parameters !== null) throw new Error('RSA key missing NULL parameters');
  if (algorithm !== ellipticKey) return;
  if (!parameters || Buffer.from(parameters)[0] !== tags.identifier) throw new Error('invalid ECDSA parameters');
  if (!curves.includes(hex(parameters))) throw new Error('unsupported elliptic curve');
  if (Buffer.from(subjectPublicKey)[0] !== uncompressedPoint) throw new Error('invalid uncompressed public key');
}

/** Returns the reason if Go verifies no signature with a key. */
export function keyProblem({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): string | undefined {
  if (type === 'ec' || type === 'ed25519') return undefined;
  const { modulusLength = 0, publicExponent = 0n } = details ?? {};
  if (type !== 'rsa' || modulusLength < 1024 || publicExponent < 3n)
    return 'certificate has an insecure or unsupported key';
  return publicExponent < 2n ** 31n ? undefined : 'public exponent too large';
}
