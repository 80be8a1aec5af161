import { retry } from '@wherry/basics';
import { isTemporaryFailure, requestCertificate, type RestClient, type CertificateWaitOptions } from '@wherry/client';
import type { KeyPair } from '@wherry/pki';
import { createCertificateRequest } from '@wherry/pki/certificate-request';

export interface ClientIdentity {
  readonly commonName: string;
  readonly organizations?: readonly string[] | undefined;
  /** Name of the signer, such as `kubernetes.io/kube-apiserver-client`. */
  readonly signerName: string;
  readonly expirationSeconds?: number;
  /** If set, the client approves its own request with this reason. */
  readonly approvalReason?: string;
}

export const kubeProxyIdentity: ClientIdentity = {
  commonName: 'system:kube-proxy',
  signerName: 'kubernetes.io/kube-apiserver-client',
};

export function kubeletIdentity(nodeName: string): ClientIdentity {
  const signerName = 'kubernetes.io/kube-apiserver-client-kubelet';
  return { commonName: `system:node:${nodeName}`, organizations: ['system:nodes'], signerName };
}

/** Time limit for the signature. Requests that are approved automatically take about a second. */
const timeoutMs = 120_000;

/** Creates a key, and returns it with a client certificate that the cluster has signed for it. */
export async function requestClientCertificate(
  client: RestClient,
  { commonName, organizations = [], ...spec }: ClientIdentity,
  timeouts: CertificateWaitOptions = {},
): Promise<KeyPair> {
  const { request, key } = await createCertificateRequest({ commonName, organizations });
  const usages = ['digital signature', 'client auth'];
  const limits = { timeoutMs: timeouts.timeoutMs ?? timeoutMs, signal: timeouts.signal };
  const attempt = () => requestCertificate(client, { ...spec, request, usages }, limits);
  const cert = await retry(attempt, { ...limits, intervalMs: 1_000, isTemporary: isTemporaryFailure });
  return { cert, key };
}
