import { podCertificateRequests, type PodCertificateRequest, type PodCertificateRequestStatus } from '@wherry/api';
import { formatTime, Informer, keyOf, runWorkers, systemClock, WorkQueue, type RestClient } from '@wherry/client';
import type { KeyPair } from '@wherry/pki';
import { signCertificateRequest } from '@wherry/pki/certificate-request';
import { openAuthority, publishAuthority } from './authority.ts';

export const signerName = 'example.com/pods';
const maxLifetimeSeconds = 86_400;
/** Peers whose clock is a little slow must accept a new certificate too. */
const backdatedMs = 60_000;

/** Answers the requests for this signer until the signal aborts. */
export async function runSigner(client: RestClient, signal: AbortSignal, clock = systemClock): Promise<void> {
  const ca = await openAuthority(client);
  await publishAuthority(client, signerName, ca);
  const requests = new Informer(client, podCertificateRequests, {
    fieldSelector: `spec.signerName=${signerName}`,
    onError: (error) => console.warn(String(error)),
  });
  const queue = new WorkQueue({ clock });
  requests.addHandler({ onAdd: (request) => queue.add(keyOf(request)) });
  const reconcile = async (key: string): Promise<void> => {
    const request = requests.store.get(key);
    if (request === undefined || request.status?.conditions?.length) return;
    const status = await answer(request, ca, clock.epochMs());
    await client.resource(podCertificateRequests).updateStatus({ ...request, status });
  };
  const warn = (key: string, error: unknown): void => console.warn(`${key}: ${String(error)}`);
  await Promise.all([requests.run(signal), runWorkers(queue, 1, reconcile, signal, warn)]);
  queue.shutDown();
}

async function answer(
  { metadata, spec }: PodCertificateRequest,
  ca: KeyPair,
  nowMs: number,
): Promise<PodCertificateRequestStatus> {
  const condition = { status: 'True', lastTransitionTime: formatTime(nowMs) } as const;
  // The apiserver has verified the pod, its account and its node. The pod's author has chosen the annotations.
  const { 'example.com/instance': instance = '', ...unknown } = spec.unverifiedUserAnnotations ?? {};
  if (Object.keys(unknown).length > 0 || !/^[a-z\d]{0,63}$/.test(instance)) {
    const message = 'only example.com/instance is allowed, with lower-case letters and digits';
    return { conditions: [{ ...condition, type: 'Denied', reason: 'InvalidUnverifiedUserAnnotations', message }] };
  }
  const uri = `spiffe://example.com/ns/${metadata.namespace}/sa/${spec.serviceAccountName}`;
  const identity = {
    commonName: spec.serviceAccountName,
    dnsNames: [`${spec.serviceAccountName}.${metadata.namespace}.svc`],
    uris: [instance ? `${uri}/${instance}` : uri],
  };

  const startMs = nowMs - backdatedMs;
  const lifetimeMs = Math.min(spec.maxExpirationSeconds ?? Infinity, maxLifetimeSeconds) * 1000;
  const notBefore = formatTime(startMs);
  const notAfter = formatTime(startMs + lifetimeMs);
  const pem = `-----BEGIN CERTIFICATE REQUEST-----\n${spec.stubPKCS10Request}\n-----END CERTIFICATE REQUEST-----`;
  const certificateChain = await signCertificateRequest(ca, pem, {
    identity,
    usages: ['digital signature', 'client auth', 'server auth'],
    notBefore: new Date(notBefore),
    notAfter: new Date(notAfter),
  });
  const conditions = [{ ...condition, type: 'Issued', reason: 'Signed', message: '' }];
  return { conditions, certificateChain, notBefore, notAfter, beginRefreshAt: formatTime(startMs + lifetimeMs / 2) };
}
