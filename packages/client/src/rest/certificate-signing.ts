import { setTimeout as sleep } from 'node:timers/promises';
import { certificateSigningRequests, type CertificateSigningRequest } from '@wherry/api';
import { StatusError } from '@wherry/apimachinery';
import type { RestClient } from './rest-client.ts';
import { ConnectionError } from '../transport/transport.ts';

export interface CertificateSigningSpec {
  /** PKCS #10 certificate request (PEM). */
  readonly request: string;
  /** Name of the signer, for example `kubernetes.io/kube-apiserver-client-kubelet`. */
  readonly signerName: string;
  /** Key usages under their names in the Kubernetes API: `client auth`, `digital signature`, ... */
  readonly usages: readonly string[];
  readonly expirationSeconds?: number | undefined;
  /** If set, the client approves its own request with this reason. */
  readonly approvalReason?: string | undefined;
}
export interface CertificateWaitOptions {
  /** Time limit for approval and signing. Default: 15 minutes, as in upstream's kubelet. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

const firstRetryDelayMs = 100;
const maxRetryDelayMs = 5_000;

/**
 * Creates a CertificateSigningRequest and waits until it is signed. @returns the certificate, PEM
 * @throws {Error} if the request is denied, fails, or is not signed in time; {StatusError}
 */
export async function requestCertificate(
  client: RestClient,
  spec: CertificateSigningSpec,
  { timeoutMs = 900_000, signal }: CertificateWaitOptions = {},
): Promise<string> {
  const requests = client.resource(certificateSigningRequests);
  const { signerName, usages, expirationSeconds } = spec;
  const request = Buffer.from(spec.request).toString('base64');
  const object = {
    metadata: { generateName: 'csr-' },
    spec: { signerName, request, usages: [...usages], expirationSeconds },
  } as CertificateSigningRequest;
  const deadline = performance.now() + timeoutMs;
  const { metadata } = await requests.create(object, { signal });
  if (spec.approvalReason !== undefined) {
    const status = { conditions: [{ type: 'Approved', status: 'True', reason: spec.approvalReason }] };
    await requests.patch(metadata.name, { status }, { type: 'merge', subresource: 'approval', signal });
  }
  for (let delayMs = firstRetryDelayMs; ; delayMs = Math.min(2 * delayMs, maxRetryDelayMs)) {
    const found = await getIfReachable(() => requests.get(metadata.name, { signal }));
    const certificate = found && issuedCertificate(found);
    if (certificate !== undefined) return certificate;
    if (performance.now() + delayMs > deadline) {
      const description = `certificate signing request ${JSON.stringify(metadata.name)} (${signerName})`;
      throw new Error(`timed out waiting for ${description} to be approved and signed`);
    }
    await sleep(delayMs, undefined, { signal });
  }
}

/** Returns whether a request may succeed later: the connection failed, or the apiserver is busy or starting. */
export function isTemporaryFailure(error: unknown): boolean {
  if (!(error instanceof StatusError)) return error instanceof ConnectionError;
  return [429, 500, 502, 503, 504].includes(error.status.code ?? 0);
}

/** Returns the result of `get`, or undefined after a temporary failure. The caller then tries again later. */
async function getIfReachable<T>(get: () => Promise<T>): Promise<T | undefined> {
  try {
    return await get();
  } catch (error) {
    if (isTemporaryFailure(error)) return undefined;
    throw error;
  }
}

/**
 * Returns the issued certificate (PEM), or undefined while the request is pending. @throws {Error} if it was denied or
 * failed
 */
function issuedCertificate({ metadata, status }: CertificateSigningRequest): string | undefined {
  const rejection = status?.conditions?.find(({ type }) => type === 'Denied' || type === 'Failed');
  if (rejection !== undefined) {
    const outcome = rejection.type === 'Denied' ? 'is not approved' : 'failed';
    const details = `reason: ${JSON.stringify(rejection.reason ?? '')}, message: ${JSON.stringify(rejection.message ?? '')}`;
    throw new Error(`certificate signing request ${JSON.stringify(metadata.name)} ${outcome}, ${details}`);
  }
  const certificate = status?.certificate ?? '';
  return certificate === '' ? undefined : Buffer.from(certificate, 'base64').toString('utf8');
}
