import { stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { readTextFile, writeFileAtomically } from '@wherry/basics';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { type KeyPair, readKeyPair, renew, writeKeyPair } from '@wherry/pki';
import { parse, stringify } from 'yaml';
import { requestClientCertificate } from '../bootstrap/request-client-certificate.ts';
import type { ClusterPaths } from '../host/paths.ts';
import type { FoundCertificate } from './find-certificates.ts';
import { certificateAuthorities, type KnownCertificate } from './known-certificates.ts';

export type RenewalResult =
  | { readonly outcome: 'renewed' }
  | { readonly outcome: 'missing' }
  /** The certificate is renewed by the kubelet, or by the owner of the CA's private key. */
  | { readonly outcome: 'external'; readonly reason: string };

/**
 * Renews one certificate of this host, regardless of its expiration date. Workers do not have the CA's private key, so
 * they request the certificate of kube-proxy from the cluster, which approves such requests of nodes automatically.
 */
export async function renewCertificate(
  paths: ClusterPaths,
  { known, cert }: FoundCertificate,
  now: Date,
): Promise<RenewalResult> {
  if (known.storage.as === 'kubelet')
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
  await saveCertificate(paths, known, await requestAsNode(paths));
  return { outcome: 'renewed' };
}

async function requestAsNode(paths: ClusterPaths): Promise<KeyPair> {
  await using client = new RestClient(loadKubeconfig({ path: join(paths.config, 'kubelet.kubeconfig') }).config);
  const identity = { commonName: 'system:kube-proxy', signerName: 'kubernetes.io/kube-apiserver-client' };
  return await requestClientCertificate(client, identity);
}

async function saveCertificate(paths: ClusterPaths, { storage }: KnownCertificate, keyPair: KeyPair): Promise<void> {
  if (storage.as === 'pair') {
    const path = join(paths.pki, storage.path);
    return writeKeyPair(dirname(path), basename(path), keyPair);
  }
  if (storage.as !== 'kubeconfig') return;
  // The key pair is written first, because `up` creates the kubeconfig from it.
  if ((await readKeyPair(paths.pki, storage.pair)) !== undefined) await writeKeyPair(paths.pki, storage.pair, keyPair);
  await replaceEmbeddedCertificate(join(paths.config, storage.file), keyPair);
}

/** Replaces the certificate in a kubeconfig, and keeps the rest of the file. */
async function replaceEmbeddedCertificate(path: string, keyPair: KeyPair): Promise<void> {
  const text = await readTextFile(path);
  const file = parse(text) as { users: { user: Record<string, unknown> }[] };
  const [entry] = file.users;
  if (entry === undefined) throw new Error(`${path} has no user`);
  const base64 = (pem: string): string => Buffer.from(pem).toString('base64');
  entry.user['client-certificate-data'] = base64(keyPair.cert);
  entry.user['client-key-data'] = base64(keyPair.key);
  const written = text.startsWith('{') ? `${JSON.stringify(file, null, 2)}\n` : stringify(file, { lineWidth: 0 });
  const { mode } = await stat(path);
  await writeFileAtomically(path, written, { mode: mode & 0o777 });
}
