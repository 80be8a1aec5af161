import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { keyPairProblems, pemContentProblem } from '@wherry/basics';
import { type IssueOptions, type KeyPair, createCa, isUsableCertificate, issue } from './certificate.ts';
import { describeLostKeys } from './cluster-keys.ts';
import { readKeyPair, writeKeyPair, writeSecretFile } from './files.ts';

export interface ClusterPkiOptions {
  /** Folder for the certificates and keys. The files have the same names as in kubeadm. */
  dir: string;
  /** DNS names of the apiserver. */
  dnsNames: string[];
  /** IP addresses of the apiserver. */
  ipAddresses: string[];
  now: Date;
}

export interface ClusterPki {
  ca: KeyPair;
}

/**
 * Creates the certificates and keys of a control plane. Existing files are kept unless a certificate has expired or
 * lacks one of the names, so this can run at each start. A CA is never replaced.
 */
export async function ensureClusterPki(options: ClusterPkiOptions): Promise<ClusterPki> {
  const { dir, now } = options;
  const ca = await ensureCa(dir, 'ca', 'kubernetes', now);
  const frontProxyCa = await ensureCa(dir, 'front-proxy-ca', 'front-proxy-ca', now);
  for (const [name, leaf] of Object.entries(clusterLeaves(options)))
    await ensureLeafCertificate(dir, name, name === 'front-proxy-client' ? frontProxyCa : ca, now, leaf);
  await ensureServiceAccountKey(dir);
  await ensureServiceAccountPublicKey(dir);
  return { ca };
}

/** Returns the certificates of the apiserver, by their file names. */
export function clusterLeaves({
  dnsNames,
  ipAddresses,
}: Omit<ClusterPkiOptions, 'dir' | 'now'>): Record<string, IssueOptions> {
  return {
    apiserver: { commonName: 'kube-apiserver', dnsNames, ipAddresses, usages: ['server'] },
    'apiserver-kubelet-client': {
      commonName: 'kube-apiserver-kubelet-client',
      organizations: ['system:masters'],
      usages: ['client'],
    },
    'front-proxy-client': { commonName: 'front-proxy-client', usages: ['client'] },
  };
}

/**
 * Returns the certificate and key in `<dir>/<name>.crt` and `.key`. Creates them if the certificate is missing or
 * damaged, has expired or lacks a name.
 */
export async function ensureLeafCertificate(
  dir: string,
  name: string,
  ca: KeyPair,
  now: Date,
  options: IssueOptions,
): Promise<KeyPair> {
  const isIntact = keyPairProblems(join(dir, `${name}.crt`), join(dir, `${name}.key`)).length === 0;
  const existing = isIntact ? await readKeyPair(dir, name) : undefined;
  if (existing && isUsableCertificate(existing, ca, options, now)) return existing;
  const certificate = await issue(ca, { ...options, now, replaces: existing?.cert });
  await writeKeyPair(dir, name, certificate);
  return certificate;
}

/** Returns the CA in `<dir>/<name>.crt` and `.key`, or creates it. */
export async function ensureCa(dir: string, name: string, commonName: string, now: Date): Promise<KeyPair> {
  // The key is written first, so a key without a certificate can be left by an interrupted first start.
  const certPath = join(dir, `${name}.crt`);
  const lost = existsSync(certPath) ? keyPairProblems(certPath, join(dir, `${name}.key`)) : [];
  if (lost.length > 0)
    throw new Error(`${describeLostKeys(lost)}; copy the file from where you got it, or from a backup`);
  const existing = await readKeyPair(dir, name);
  if (existing) return existing;
  const certificate = await createCa(commonName, { now });
  await writeKeyPair(dir, name, certificate);
  return certificate;
}

async function ensureServiceAccountKey(dir: string): Promise<void> {
  if (existsSync(join(dir, 'sa.key'))) return;
  const { privateKey, publicKey } = createServiceAccountKey();
  await writeSecretFile(join(dir, 'sa.key'), privateKey);
  await writeSecretFile(join(dir, 'sa.pub'), publicKey);
}

/** Creates a key for service account tokens. It is RSA as in kubeadm, because upstream's components expect that. */
export function createServiceAccountKey(): { privateKey: string; publicKey: string } {
  return generateKeyPairSync('rsa', {
    modulusLength: 2048,
    privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
}

/** Derives sa.pub from sa.key, unless it is intact. */
export async function ensureServiceAccountPublicKey(dir: string): Promise<void> {
  if (pemContentProblem(join(dir, 'sa.pub'), createPublicKey) === undefined) return;
  const publicKey = createPublicKey(readFileSync(join(dir, 'sa.key')));
  await writeSecretFile(join(dir, 'sa.pub'), publicKey.export({ type: 'spki', format: 'pem' }).toString());
}
