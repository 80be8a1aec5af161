import 'reflect-metadata';
import { KeyObject, webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';

export interface PodKey {
  /** The private key in PKCS #8, as PEM. */
  readonly key: string;
  /** A certificate request without any names, in DER and base64. It proves the possession of the key. */
  readonly request: string;
}

const rsa = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', publicExponent: new Uint8Array([1, 0, 1]) };
const algorithms = new Map(
  Object.entries({
    RSA3072: { ...rsa, modulusLength: 3072 },
    RSA4096: { ...rsa, modulusLength: 4096 },
    ECDSAP256: { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' },
    ECDSAP384: { name: 'ECDSA', namedCurve: 'P-384', hash: 'SHA-384' },
    ECDSAP521: { name: 'ECDSA', namedCurve: 'P-521', hash: 'SHA-512' },
    ED25519: { name: 'Ed25519' },
  }),
);

/** Creates a key for a PodCertificateRequest. An RSA key takes seconds, so the work is done in Node's thread pool. */
export async function createPodKey(keyType: string): Promise<PodKey> {
  const signingAlgorithm = algorithms.get(keyType);
  if (signingAlgorithm === undefined) throw new Error(`unknown key type ${JSON.stringify(keyType)}`);
  const keys = (await webcrypto.subtle.generateKey(signingAlgorithm, true, [
    'sign',
    'verify',
  ])) as webcrypto.CryptoKeyPair;
  const request = await x509.Pkcs10CertificateRequestGenerator.create({ keys, signingAlgorithm }, webcrypto);
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString();
  return { key, request: request.toString('base64') };
}
