import type { KeyObject } from 'node:crypto';
import type { PodCertificateRequest } from '@wherry/api';
import { fieldInvalid, omittedValue, type FieldError, type KubeObject } from '@wherry/apimachinery';
import type { StubRequest } from '@wherry/pki/stub-request';
import type { Strategy } from '../strategy.ts';
import { issuedCertificateErrors } from './issued-certificate.ts';

const stubField = 'spec.stubPKCS10Request';

/** A request proves that the kubelet has a strong key, and an issued certificate must belong to that key. */
export const podCertificateRequestStrategy: Strategy = {
  hasStatus: true,
  keepsMetadataInStatusUpdates: true,
  async checkNew(object) {
    const stub = await readStub(object);
    if (stub === undefined) return [malformedStub()];
    const error = keyError(stub.publicKey);
    if (error !== undefined) return [error];
    return (await stub.hasValidSignature()) ? [] : [fieldInvalid(stubField, omittedValue, 'invalid signature')];
  },
  async checkUpdate(object, old, now) {
    if (isIssued(old) || !isIssued(object)) return [];
    const stub = await readStub(object);
    if (stub === undefined) return [malformedStub()];
    return issuedCertificateErrors(object as PodCertificateRequest, stub.publicKey, now);
  },
};

function isIssued(object: KubeObject): boolean {
  return (object as PodCertificateRequest).status?.conditions?.[0]?.type === 'Issued';
}

async function readStub(object: KubeObject): Promise<StubRequest | undefined> {
  // The X.509 library is large, so it is loaded on first use.
  const { readStubRequest } = await import('@wherry/pki/stub-request');
  return readStubRequest((object as PodCertificateRequest).spec.stubPKCS10Request);
}

function keyError({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject): FieldError | undefined {
  const { namedCurve = '', modulusLength = 0 } = asymmetricKeyDetails ?? {};
  if (asymmetricKeyType === 'ed25519') return undefined;
  if (asymmetricKeyType === 'ec') {
    if (['prime256v1', 'secp384r1', 'secp521r1'].includes(namedCurve)) return undefined;
    // Go parses only one other curve.
    if (namedCurve !== 'secp224r1') return malformedStub();
    return fieldInvalid(stubField, 'curve P-224', 'elliptic public keys must use curve P256, P384, or P521');
  }
  if (asymmetricKeyType === 'rsa') {
    const bits = Math.ceil(modulusLength / 8) * 8;
    if (bits === 3072 || bits === 4096) return undefined;
    return fieldInvalid(stubField, `${bits}-bit modulus`, 'RSA keys must have modulus size 3072 or 4096');
  }
  return fieldInvalid(stubField, omittedValue, 'unknown public key type; supported types are Ed25519, ECDSA, and RSA');
}

function malformedStub(): FieldError {
  return fieldInvalid(stubField, omittedValue, 'must be a valid PKCS#10 CSR');
}
