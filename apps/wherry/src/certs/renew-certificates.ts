import { mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';
import { RestClient } from '@wherry/client';
import { loadHostKubeconfig } from '@wherry/client/host-kubeconfig';
import { type KeyPair, readKeyPair, renew, writeKeyPair } from '@wherry/pki';
import { kubeconfigPath } from '../daemons/components.ts';
import { requireApi } from '../host/kubeconfigs/api-problem.ts';
import { certificateUser, editKubeconfig } from '../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { kubeProxyIdentity, requestClientCertificate } from './bootstrap/request-client-certificate.ts';
import { certificatePath, type FoundCertificate, isValidAt } from './find-certificates.ts';
import { certificateAuthorities, type KnownCertificate } from './known-certificates.ts';

export type RenewalResult =
  | { readonly outcome: 'renewed' }
  | { readonly outcome: 'missing' }
  /** The certificate is renewed by the kubelet, or by the owner of the CA's private key. */
  | { readonly outcome: 'external'; readonly reason: string };

/**
 * Renews one certificate of this host, regardless of its expiration date. Workers do not have the CA's private key, so
 * they request the certificate of kube-proxy from the cluster, which approves such requests of nodes automatically. The
 * kubelet's own certificates are renewed here only if they are not valid, because the kubelet then cannot do it.
 */
export async function renewCertificate(
  paths: ClusterPaths,
  { known, cert }: FoundCertificate,
  now: Date,
): Promise<RenewalResult> {
  if (known.storage.as === 'kubelet' && (cert === undefined || isValidAt(cert, now)))
    return { outcome: 'external', reason: 'the kubelet renews it automatically, after 70 to 90 % of its lifetime' };
  if (cert === undefined) return { outcome: 'missing' };
  const authority = certificateAuthorities[known.authority];
  const folder = join(paths.pki, dirname(authority.path));
  const ca = await readKeyPair(folder, basename(authority.path));
  if (ca !== undefined) {
    await saveCertificate(paths, known, await renew(cert, ca, now));
    return { outcome: 'renewed' };
  }
  if (known.name !== 'kube-proxy.kubeconfig')
    return { outcome: 'external', reason: `the private key of ${known.authority} is not on this host` };
  const requested = await requestAsNode(paths);
  if (isValidAt(cert, now) && !isValidAt(requested.cert, new Date()))
    throw new Error('the new certificate is not valid now: compare the clocks of this host and the control planes');
  await saveCertificate(paths, known, requested);
  return { outcome: 'renewed' };
}

export async function saveCertificate(paths: ClusterPaths, known: KnownCertificate, keyPair: KeyPair): Promise<void> {
  const { storage } = known;
  const path = certificatePath(paths, known);
  if (storage.as === 'pair') return writeKeyPair(dirname(path), basename(storage.path), keyPair);
  if (storage.as === 'kubelet') {
    await mkdir(dirname(path), { recursive: true, mode: 0o750 });
    return writeFileAtomically(path, `${keyPair.cert.trimEnd()}\n${keyPair.key}`);
  }
  // The key pair is written first, because `up` creates the kubeconfig from it.
  if ((await readKeyPair(paths.pki, storage.pair)) !== undefined) await writeKeyPair(paths.pki, storage.pair, keyPair);
  editKubeconfig(path, ({ users }) => {
    const [entry] = users ?? [];
    if (entry === undefined) throw new Error(`${path} has no user`);
    entry['user'] = { ...(entry['user'] as object), ...certificateUser(keyPair) };
  });
}

/** Requests the certificate of kube-proxy with the credentials of the kubelet. */
export async function requestAsNode(paths: ClusterPaths): Promise<KeyPair> {
  await using client = new RestClient(loadHostKubeconfig({ path: kubeconfigPath(paths, 'kubelet') }));
  await requireApi(client);
  return await requestClientCertificate(client, kubeProxyIdentity);
}
