import type { PodCertificateRequestSpec, PodCertificateRequestStatus } from '@wherry/api';
import type { Condition } from '@wherry/apimachinery';
import { decodePem } from '@wherry/basics/pem';
import { createCa, type KeyPair } from '@wherry/pki';
import { createCertificateRequest, signCertificateRequest } from '@wherry/pki/certificate-request';
import { formatMetaTime } from '../registry/object-meta.ts';

export const signerCa: KeyPair = await createCa('signer');
export const requestSpec: PodCertificateRequestSpec = await createRequestSpec();

/** Returns a valid spec with a new key. */
export async function createRequestSpec(dnsNames: string[] = []): Promise<PodCertificateRequestSpec> {
  const { request } = await createCertificateRequest({ commonName: 'web' }, { dnsNames });
  return {
    signerName: 'example.com/pods',
    podName: 'web',
    podUID: '1',
    serviceAccountName: 'default',
    serviceAccountUID: '2',
    nodeName: 'n1',
    nodeUID: '3',
    stubPKCS10Request: decodePem(request)[0]!.base64,
  };
}

export function answer(type: string): Condition {
  return { type, status: 'True', reason: 'Test', message: 'by a test', lastTransitionTime: '2026-01-01T00:00:00Z' };
}

/** Returns the status with a certificate for a request. The times are minutes from now. */
export async function issuedStatus(
  spec: PodCertificateRequestSpec,
  { start = 0, refresh = 30, end = 60 } = {},
): Promise<PodCertificateRequestStatus> {
  const nowSeconds = Math.floor(Date.now() / 1000);
  const at = (minutes: number) => new Date((nowSeconds + minutes * 60) * 1000);
  const request = `-----BEGIN CERTIFICATE REQUEST-----\n${spec.stubPKCS10Request}\n-----END CERTIFICATE REQUEST-----`;
  return {
    conditions: [answer('Issued')],
    certificateChain: await signCertificateRequest(signerCa, request, {
      usages: [],
      notBefore: at(start),
      notAfter: at(end),
    }),
    notBefore: formatMetaTime(at(start)),
    beginRefreshAt: formatMetaTime(at(refresh)),
    notAfter: formatMetaTime(at(end)),
  };
}
