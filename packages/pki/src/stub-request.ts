import 'reflect-metadata';
import { createPublicKey, webcrypto, type KeyObject } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import { firstElement, tags } from './verify/elements.ts';

/** The PKCS #10 request of a PodCertificateRequest. It only proves that its sender has the private key. */
export interface StubRequest {
  readonly publicKey: KeyObject;
  /** Check the size of the key first, because the time grows with it. An unknown algorithm gives false. */
  hasValidSignature(): Promise<boolean>;
}

/** Reads a request in DER format. Returns undefined if it is malformed. */
export function readStubRequest(base64: string): StubRequest | undefined {
  const der = Buffer.from(base64, 'base64');
  try {
    // The library also accepts text formats and trailing bytes, which signers could not read.
    const { tag, end } = firstElement(der, 'certificate request');
    if (tag !== tags.sequence || end !== der.length) return undefined;
    const request = new x509.Pkcs10CertificateRequest(der);
    return {
      publicKey: createPublicKey({ key: Buffer.from(request.publicKey.rawData), format: 'der', type: 'spki' }),
      hasValidSignature: () => request.verify(webcrypto).catch(() => false),
    };
  } catch {
    return undefined;
  }
}
